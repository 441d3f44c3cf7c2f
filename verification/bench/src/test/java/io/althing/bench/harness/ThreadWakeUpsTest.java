package io.althing.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadWakeUpsTest {
    @TempDir
    Path process;

    private void thread(int id, String name, long wakeUps, long cpuNanos) throws IOException {
        Path folder = Files.createDirectories(process.resolve("task/" + id));
        Files.writeString(folder.resolve("comm"), name + "\n");
        Files.writeString(folder.resolve("schedstat"), cpuNanos + " 5 7\n");
        Files.writeString(
                folder.resolve("status"),
                "voluntary_ctxt_switches:\t" + wakeUps + "\nnonvoluntary_ctxt_switches:\t9\n");
    }

    @Test
    void threadsOfOneKindAreSummedOverThePeriod() throws IOException {
        thread(1, "journal-m0", 100, 1_000);
        ThreadWakeUps before = ThreadWakeUps.of(List.of(process));
        thread(1, "journal-m0", 130, 21_000);
        thread(2, "journal-m1", 10, 10_000);
        thread(3, "peer-c8e07a19f3", 20, 0);
        thread(4, "journal-end-m0", 1, 0);
        var figures = new Figures();

        ThreadWakeUps.of(List.of(process)).since(before).addTo(figures, 10, 2);

        assertThat(figures.all())
                .map(figure -> figure.name() + " " + figure.value())
                .containsExactly(
                        "wake-ups/request 6.1",
                        "journal: wake-ups/request 4.0",
                        "journal: CPU us/request 3.0",
                        "peer: wake-ups/request 2.0",
                        "peer: CPU us/request 0.0");
    }
}
