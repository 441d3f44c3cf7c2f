package io.althing.cli.migrate.etcd;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The options with which commands connect to a running etcd.
public final class EtcdConnector extends SourceSystem {
    private final Argument<String> user = option(
            "--from-user", "NAME", "user of etcd with the role root; the password is read from $ALTHING_FROM_PASSWORD");
    private final Argument<Path> authorities =
            option("--from-cacert", "FILE", "certificate authorities of etcd", Path.class);
    private final Argument<Path> certificate = option("--from-cert", "FILE", "client certificate for etcd", Path.class);
    private final Argument<Path> key = option("--from-key", "FILE", "its key, in PKCS#8", Path.class);

    public EtcdConnector() {
        super("etcd", "URL,...");
    }

    private static String hostAndPort(String address) {
        return address.replaceFirst("^\\w+://", "").replaceFirst("^localhost:", "127.0.0.1:");
    }

    /// Connects to the members of etcd, whose addresses are separated by commas.
    public Althing connect(String addresses, CommonOptions common) throws IOException {
        if (certificate.isPresent() != key.isPresent()) {
            throw CommandFailure.misused("--from-cert and --from-key need each other: use both");
        }
        List<String> members = List.of(addresses.split(",", -1));
        for (String member : members) {
            if (common.addresses().stream().anyMatch(each -> hostAndPort(each).equals(hostAndPort(member)))) {
                throw new IOException("the source and the cluster are both at " + member + ": give --endpoints");
            }
        }
        AlthingOptions options = options(common);
        return Althing.connect(
                members,
                user.get().isEmpty()
                        ? options
                        : options.login(user.get(), common.terminal().variable("ALTHING_FROM_PASSWORD")));
    }

    private AlthingOptions options(CommonOptions common) {
        Tls trust = !authorities.isPresent() ? Tls.system() : Tls.trusting(authorities.get());
        return AlthingOptions.defaults()
                .tls(
                        !certificate.isPresent() || !key.isPresent()
                                ? trust
                                : trust.withCertificate(certificate.get(), key.get()))
                .timeout(common.timeout())
                .answerBytesMax(EtcdSource.RESPONSE_BYTES_MAX)
                .lazily();
    }

    @Override
    public MigrationSource open(Location location, CommonOptions options) throws IOException {
        return new EtcdSource(
                () -> connect(location.address(), options),
                location,
                () -> hasAuthentication(location.address(), options));
    }

    /// etcd 3.4 has no call that reports this. So the test is whether it refuses a client without a
    /// user. With a client certificate that test is not possible, and the call of 3.5 is used.
    private boolean hasAuthentication(String addresses, CommonOptions common) {
        try (Althing anonymous = Althing.connect(List.of(addresses.split(",", -1)), options(common))) {
            anonymous.kv().get(MigrationSource.OWN_NAME).await();
            return certificate.isPresent()
                    && anonymous.access().status().await().isEnabled();
        } catch (AuthenticationException | AccessDeniedException _) {
            return true;
        } catch (RefusedException _) {
            return false;
        }
    }
}
