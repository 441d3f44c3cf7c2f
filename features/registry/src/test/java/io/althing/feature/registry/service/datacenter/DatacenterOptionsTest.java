package io.althing.feature.registry.service.datacenter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatacenterOptionsTest {
    @TempDir
    private Path folder;

    private static DatacenterOptions of(String followed) {
        return new DatacenterOptions("a", DatacenterOptions.parseFollowed(followed));
    }

    private String file(String content) throws IOException {
        return Files.writeString(folder.resolve("datacenters.yaml"), content).toString();
    }

    @Test
    void addressesOfSeveralMembersBelongToOneDatacenter() {
        var options = of("b=http://h1:1,b=h2,c=https://h3:3");
        assertThat(options.followed()).extracting(FollowedDatacenter::name).containsExactly("b", "c");
        assertThat(options.followed().getFirst().endpoints())
                .containsExactly(URI.create("http://h1:1"), URI.create("http://h2:2379"));
    }

    @Test
    void aFileHasUsersAndTls() throws Exception {
        Path authorities = Files.createFile(folder.resolve("ca.pem"));
        var options =
                of(file("b:\n  endpoints: [https://h1:1, https://h2:2]\n  user: ann\n  password: secret\n  ca-file: "
                        + authorities + "\n  consul-url: https://h1\n"));
        var followed = options.followed().getFirst();
        assertThat(followed.endpoints()).hasSize(2);
        assertThat(followed.authorities()).isEqualTo(authorities);
        assertThat(followed.consulUrl()).isEqualTo(URI.create("https://h1:8500"));
        assertThat(followed.toString()).contains("ann").doesNotContain("secret");
        assertThat(options.forProtocols().others()).containsOnlyKeys("b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        b=ftp://h | where host:port, http://host:port or https://host:port is expected
        B=h:1 | the name of a data centre is 1 to 63 lower-case letters
        missing.yaml | there is no file missing.yaml
        """)
    void errorsNameTheMistake(String followed, String error) {
        assertThatThrownBy(() -> of(followed))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(error);
    }

    @Test
    void errorsInAFileNameTheDatacenter() throws Exception {
        String unknown = file("b:\n  endpoint: h:1\n");
        assertThatThrownBy(() -> of(unknown))
                .hasMessageContaining("datacenters.yaml: b has the unknown setting endpoint");
        String unencrypted = file("b:\n  endpoints: http://h:1\n  user: ann\n  password: secret\n");
        assertThatThrownBy(() -> of(unencrypted).check(false))
                .hasMessageContaining("the password would be sent unencrypted to http://h:1")
                .hasMessageNotContaining("secret");
        of(unencrypted).check(true);
    }

    @Test
    void anErrorOfYamlDoesNotQuoteThePassword() throws Exception {
        String broken = file("b:\n  password: secret: x\n");
        assertThatThrownBy(() -> of(broken))
                .hasMessageEndingWith("is not valid YAML in line 2")
                .hasMessageNotContaining("secret");
    }

    @Test
    void theNameOfTheClusterIsValidAndItsOwn() {
        assertThatThrownBy(() -> DatacenterOptions.parseName("A"))
                .hasMessageContaining("must be 1 to 63 lower-case letters");
        assertThatThrownBy(() -> of("a=h:1").check(false))
                .hasMessageContaining("--follow-datacenters has a, the name of this cluster");
    }
}
