package io.althing.compatibility.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ApolloRestartTest {
    /// Applications read from the client's memory, which cannot fail. So a request of this test is a
    /// release, and it fails if it does not reach the client.
    @Test
    void everyReleaseReachesTheClientInARollingRestart(@TempDir Path folder) throws Exception {
        try (var members = new RestartingCluster(RestartingCluster.startAdvertising(
                        TestCluster.inJvm(RestartingCluster.MEMBERS).withProtocols("apollo"),
                        "--apollo-service-addresses",
                        "apollo"));
                Althing althing = members.cluster().connect()) {
            release(althing, "timeout=first");
            String meta = members.addresses("apollo").stream()
                    .map(each -> "http://" + each)
                    .collect(Collectors.joining(","));
            Process program = ChildProgram.java(ListeningProgram.class, meta, "")
                    .shortLived()
                    .in(folder)
                    .errorsTo(folder.resolve("errors"))
                    .startPiped();
            try {
                var lines = new LinkedBlockingQueue<String>();
                Thread.ofVirtual()
                        .start(() -> program.inputReader()
                                .lines()
                                .filter(line -> line.startsWith("timeout="))
                                .forEach(lines::add));
                assertThat(lines.poll(60, TimeUnit.SECONDS)).isEqualTo("timeout=first");
                new RestartLoad("apollo-client", number -> {
                            release(althing, "timeout=" + number);
                            assertThat(lines.poll(60, TimeUnit.SECONDS)).isEqualTo("timeout=" + number);
                        })
                        .successesPerStep(2)
                        .during(members::step)
                        .requireNoFailure();
            } finally {
                ChildProgram.kill(program);
            }
        }
    }

    private static void release(Althing althing, String text) {
        var publication = new Publication(
                ConfigName.of("orders", "application"), new ConfigFile(Format.PROPERTIES, text), ConfigAdmin.ANY);
        althing.configAdmin().publish(List.of(publication), "").await();
    }
}
