package io.althing.compatibility.apollo;

import static io.althing.testkit.soak.SoakSession.await;

import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.client.Althing;
import io.althing.client.config.ConfigName;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.nio.file.Path;
import java.time.Duration;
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
            Process program = ChildProgram.java(ListeningProgram.class, meta, session.token())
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

    /// Sends no request number, as Apollo's own API does. The cluster keeps such numbers for a day.
    private static void release(Althing althing, String value) {
        var config = PublishedConfig.newBuilder()
                .setNamespace(
                        ConfigNamespace.newBuilder().setApplication("orders").setName("application"))
                .setFile(ConfigFile.newBuilder().setText("timeout=" + value));
        althing.call(
                        ConfigsGrpc.getPublishMethod(),
                        PublishConfigRequest.newBuilder().addConfigs(config).build())
                .await();
    }
}
