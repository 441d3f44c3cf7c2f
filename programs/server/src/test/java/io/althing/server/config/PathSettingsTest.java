package io.althing.server.config;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.secret.MasterKeys;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings whose values cannot be paths. Which letters are valid depends on the locale, so these
/// tests use NUL, which is never valid. In the cases, `%` stands for such a path.
class PathSettingsTest {
    private static final String INVALID = "a\0b";

    /// @param flags the first flag has the invalid path
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--name=%",
                "--data-dir=%",
                "--wal-dir=%",
                "--config-file=%",
                "--log-outputs=stderr,%",
                "--listen-client-urls=unix://%",
                "--initial-cluster=default=unix://%",
                "--cert-file=% --key-file=a",
                "--peer-key-file=% --peer-cert-file=a",
                "--trusted-ca-file=%",
                "--client-crl-file=% --trusted-ca-file=a",
                "--auth-token=jwt,sign-method=HS256,priv-key=%",
                "--auth-token=jwt,sign-method=RS256,priv-key=%",
                "--auth-token=jwt,sign-method=RS256,pub-key=%",
                "--discovery-cacert=% --discovery-endpoints=https://a:1 --discovery-token=a",
                "--discovery-cert=% --discovery-key=a --discovery-endpoints=https://a:1 --discovery-token=a",
                "--discovery-key=% --discovery-cert=a --discovery-endpoints=https://a:1 --discovery-token=a",
                "--backup-to=%",
                "--standby-of=%",
                "--standby-trusted-ca-file=% --standby-of=https://a:1",
                "--follow-datacenters=%",
                "--oidc-ca-file=%",
                "--oidc-client-secret-file=%",
                "--zookeeper-sasl-users=% --protocols=zookeeper"
            })
    void anInvalidPathIsRefusedWithItsFlagAndTheNextStep(String flags) {
        List<String> arguments = List.of(flags.replace("%", INVALID).split(" ", -1));

        assertThatThrownBy(() -> ServerConfig.of(arguments))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith(flags.substring(0, flags.indexOf('=')) + " leads to the path")
                .hasMessageContaining("correct the value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:%", "pkcs12:%,a", "pkcs12:a,%"})
    void anInvalidPathOfMasterKeysIsRefused(String setting) {
        assertThatIOException()
                .isThrownBy(() -> MasterKeys.open(setting.replace("%", INVALID)))
                .withMessageStartingWith("--secret-keys leads to the path");
    }
}
