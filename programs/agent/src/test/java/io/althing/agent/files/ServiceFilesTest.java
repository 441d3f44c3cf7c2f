package io.althing.agent.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An agent must not start with a file that asks for a protection which the agent would ignore.
class ServiceFilesTest {
    @TempDir
    Path directory;

    private ServiceFiles read(String text) throws IOException {
        Files.writeString(directory.resolve("consul.hcl"), text);
        return ServiceFiles.read(directory);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            verify_incoming                   | verify_incoming = true
            verify_outgoing                   | {"verify_outgoing": true}
            tls.defaults.verify_incoming      | tls { defaults { verify_incoming = true } }
            tls.https.verify_incoming         | {"tls": [{"https": [{"verify_incoming": true}]}]}
            encrypt                           | encrypt = "c2VjcmV0"
            acl.default_policy                | acl { enabled = true, default_policy = "deny" }
            acl_default_policy                | acl_default_policy = "deny"
            acl.enable_key_list_policy        | acl = { enable_key_list_policy = true }
            http_config.block_endpoints       | http_config { block_endpoints = ["/v1/kv"] }
            http_config.allow_write_http_from | http_config { allow_write_http_from = ["127.0.0.0/8"] }
            dns_config.only_passing           | dns_config { only_passing = true }
            """)
    void aProtectionIsRefused(String setting, String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("consul.hcl: the agent cannot enforce " + setting + ": ")
                .hasMessageNotContaining("c2VjcmV0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "datacenter = \"dc1\"",
                "encrypt = \"\"",
                "tls { defaults { verify_incoming = false } }",
                "acl { default_policy = \"allow\" }",
                "http_config { block_endpoints = [] }",
                "node_meta { encrypt = \"yes\" }"
            })
    void otherSettingsAreOnlyListed(String text) throws IOException {
        assertThat(read(text).ignored()).hasSize(1);
    }
}
