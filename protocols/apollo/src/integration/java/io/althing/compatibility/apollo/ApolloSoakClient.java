package io.althing.compatibility.apollo;

import static io.althing.testkit.soak.SoakSession.await;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;

/// Publishes releases, and waits until Apollo's client has them. That client cannot be closed, so
/// each session starts it in a new process.
public final class ApolloSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        String meta = session.addresses("apollo-listen-urls").stream()
                .map(each -> "http://" + each)
                .collect(Collectors.joining(","));
        session.keepFewReleases(ConfigName.of("orders", "application"));
        try (Althing althing = session.connect()) {
            release(althing, session.name());
            Process program = ChildProgram.java(ListeningProgram.class, meta, "")
                    .jvmOptions("-Xmx64m", "-XX:+UseSerialGC")
                    .shortLived()
                    .in(Path.of(System.getProperty("java.io.tmpdir")))
                    .startPiped();
            try {
                var lines = new LinkedBlockingQueue<String>();
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> program.inputReader().lines().forEach(lines::add));
                await(lines, line -> line.startsWith("timeout="));
                session.rounds(150, Duration.ofSeconds(2), name -> {
                    release(althing, name);
                    await(lines, ("timeout=" + name)::equals);
                });
            } finally {
                ChildProgram.kill(program);
            }
        }
    }

    private static void release(Althing althing, String value) {
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, "timeout=" + value);
        althing.configAdmin()
                .publish(List.of(new Publication(ConfigName.of("orders", "application"), file, ConfigAdmin.ANY)), "")
                .await();
    }
}
