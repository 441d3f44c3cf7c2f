package io.althing.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.load.LoadKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChaosOptionsTest {
    @Test
    void allOptionsAreParsed() {
        ChaosOptions chaosOptions = ChaosOptions.parse(List.of(
                "--load",
                "unfenced-locks",
                "--minutes",
                "0.5",
                "--faults",
                "kill-leader, pause",
                "--members",
                "5",
                "--seed",
                "9",
                "--report",
                "r.html"));
        assertThat(chaosOptions.load()).isEqualTo(LoadKind.UNFENCED_LOCKS);
        assertThat(chaosOptions.minutes()).isEqualTo(0.5);
        assertThat(chaosOptions.kinds()).containsExactly(FaultKind.KILL_LEADER, FaultKind.PAUSE);
        assertThat(chaosOptions.members()).isEqualTo(5);
        assertThat(chaosOptions.seed()).isEqualTo(9);
        assertThat(chaosOptions.report()).isEqualTo(Path.of("r.html").toAbsolutePath());
        assertThat(chaosOptions.command()).startsWith("./althing chaos --load unfenced-locks --minutes 0.5");
    }

    @Test
    void onlyAJudgeRunsUntilANumberOfOperations() {
        ChaosOptions options = ChaosOptions.parse(List.of("--load", "redis", "--operations", "900", "--plant", "x"));
        assertThat(options.operations()).isEqualTo(900);
        assertThat(options.plant()).contains("x");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--operations", "900")))
                .hasMessageContaining("--operations needs --load etcd");
    }

    @Test
    void aSoakTestHasOptionsOfItsOwn() {
        assertThat(SoakOptions.parse(List.of("--soak")).duration()).hasHours(2);
        assertThat(SoakOptions.parse(List.of("--minutes", "2", "--soak")).duration())
                .hasMinutes(2);
        assertThatThrownBy(() -> SoakOptions.parse(List.of("--soak", "--members", "5")))
                .hasMessageContaining("unknown flag --members; known flags: --minutes --report");
    }

    @Test
    void allFaultsAreTheDefault() {
        assertThat(ChaosOptions.parse(List.of()).kinds()).containsExactly(FaultKind.values());
    }

    @Test
    void wrongArgumentsAreNamed() {
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--faults", "meteor")))
                .hasMessageContaining("unknown fault meteor")
                .hasMessageContaining("kill-leader");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--load", "bricks")))
                .hasMessageContaining("unknown load bricks")
                .hasMessageContaining("keys, locks");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--members", "2"))).hasMessageContaining("from 3 to 7");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--minutes", "soon")))
                .hasMessageContaining("not soon");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--seed"))).hasMessageContaining("needs a value");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--report", "no/such/folder/r.html")))
                .hasMessageContaining("existing, writable folder");
        assertThatThrownBy(() -> ChaosOptions.parse(List.of("--speed", "1")))
                .hasMessageContaining("unknown flag --speed");
    }
}
