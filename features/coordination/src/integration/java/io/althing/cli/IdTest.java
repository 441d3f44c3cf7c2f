package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.util.HashSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@AlthingTest
class IdTest {
    private CliRunner cliRunner;

    @BeforeEach
    void open(TestCluster cluster) {
        cliRunner = CliRunner.of(cluster);
    }

    @Test
    void idsAreUniqueSortedAndCanBeDecoded() {
        Ran made = cliRunner.run("id", "snowflake", "-n", "100");
        assertThat(made.lines()).hasSize(100).isSorted();
        assertThat(new HashSet<>(made.lines())).hasSize(100);
        assertThat(cliRunner.run("id", "decode", made.lines().getFirst()).out())
                .matches("made 20\\d\\d-.*Z by worker \\d+, number \\d+\n");
        assertThat(cliRunner.run("id", "snowflake", "--worker").out()).matches("\\d+\n");
        Ran uuids = cliRunner.run("id", "uuid", "-n", "3");
        assertThat(uuids.lines()).hasSize(3).isSorted().allMatch(each -> each.charAt(14) == '7');
        assertThat(cliRunner.run("id", "decode", uuids.lines().getFirst()).out())
                .startsWith("made 20");
        assertThat(cliRunner.run("id", "ulid").out()).matches("[0-9A-HJKMNP-TV-Z]{26}\n");
    }

    @Test
    void aSequenceHasNoGapsAndSegmentsDoNotOverlap() {
        assertThat(cliRunner.run("id", "sequence", "invoices", "-n", "3").lines())
                .containsExactly("1", "2", "3");
        assertThat(cliRunner.run("id", "sequence", "invoices", "-o", "json").out())
                .isEqualTo("{\"id\":\"4\"}\n");
        assertThat(cliRunner.run("id", "segment", "orders", "100").out()).isEqualTo("1 100\n");
        assertThat(cliRunner.run("id", "segment", "orders", "10", "-o", "json").out())
                .isEqualTo("{\"name\":\"orders\",\"first\":101,\"last\":110}\n");
    }

    @Test
    void uuidsNeedNoClusterAndInvalidIdsAreRefused() {
        CliRunner alone = new CliRunner().with("ALTHING_ENDPOINTS", "127.0.0.1:1");
        assertThat(alone.run("id", "uuid").code()).isZero();
        assertThat(alone.run("id", "ulid").code()).isZero();
        assertThat(cliRunner.run("id", "uuid", "-n", "0").code()).isEqualTo(2);
        assertThat(cliRunner.run("id", "segment", "orders", "0").code()).isEqualTo(2);
        Ran nonsense = cliRunner.run("id", "decode", "nonsense");
        assertThat(nonsense.code()).isEqualTo(2);
        assertThat(nonsense.err()).contains("neither a Snowflake id nor a UUID");
    }
}
