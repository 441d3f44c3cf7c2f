package io.althing.compatibility.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import com.ctrip.framework.apollo.openapi.client.ApolloOpenApiClient;
import com.ctrip.framework.apollo.openapi.dto.NamespaceReleaseDTO;
import com.ctrip.framework.apollo.openapi.dto.OpenAppNamespaceDTO;
import com.ctrip.framework.apollo.openapi.dto.OpenItemDTO;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.config.ConfigName;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Apollo's clients for programs and for scripts while the leader is killed.
@Tag("thorough")
class ApolloCrashTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OWNER = "platform";
    private static final int MEMBERS = 3;
    private static final int KILLED_AFTER = 5;
    private static final int LAST = 12;

    private TestCluster cluster;

    /// The numbers that each program saw.
    private final Map<String, ConcurrentLinkedQueue<Integer>> seen = new ConcurrentHashMap<>();

    /// The lines of programs that got an older number than they had.
    private final ConcurrentLinkedQueue<String> stepsBack = new ConcurrentLinkedQueue<>();

    private ApolloOpenApiClient scripts(int member) {
        return ApolloOpenApiClient.newBuilder()
                .withPortalUrl("http://127.0.0.1:" + cluster.protocolPort(member, "apollo"))
                .withToken("none")
                .withReadTimeout((int) LIMIT.toMillis())
                .build();
    }

    /// As a script repeats it, at another member.
    private void release(int number) {
        int[] member = {0};
        Polling.await("number " + number + " is released", LIMIT, () -> {
            try {
                release(scripts(member[0]++ % MEMBERS), number);
                return true;
            } catch (RuntimeException _) {
                return false;
            }
        });
    }

    private static void release(ApolloOpenApiClient scripts, int number) {
        var item = new OpenItemDTO();
        item.setKey(CrashProgram.KEY);
        item.setValue(Integer.toString(number));
        item.setDataChangeCreatedBy("apollo");
        scripts.createOrUpdateItem(OWNER, "DEFAULT", "default", CrashProgram.NAMESPACE, item);
        var release = new NamespaceReleaseDTO();
        release.setReleaseTitle("number " + number);
        release.setReleasedBy("apollo");
        scripts.publishNamespace(OWNER, "DEFAULT", "default", CrashProgram.NAMESPACE, release);
    }

    private Process startPrograms(Path cache) throws IOException {
        String addresses = cluster.protocolAddresses("apollo").stream()
                .map(address -> "http://" + address)
                .collect(Collectors.joining(","));
        Process process = ChildProgram.java(CrashProgram.class)
                .jvmOptions(
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dapp.id=programs",
                        "-Dapollo.config-service=" + addresses,
                        "-Dapollo.cache-dir=" + cache,
                        "-Dapollo.longPollingInitialDelayInMills=0")
                .inheritErrors()
                .startPiped();
        Thread.ofVirtual()
                .start(() -> process.inputReader().lines().forEach(line -> {
                    if (line.matches("program-\\d+ \\d+ \\d+")) {
                        var parts = line.split(" ", 3);
                        if (Integer.parseInt(parts[2]) < Integer.parseInt(parts[1])) {
                            stepsBack.add(line);
                        }
                        seen.computeIfAbsent(parts[0], _ -> new ConcurrentLinkedQueue<>())
                                .add(Integer.valueOf(parts[2]));
                    }
                }));
        return process;
    }

    private boolean allHave(int number) {
        return seen.size() == CrashProgram.APPLICATIONS
                && seen.values().stream().allMatch(each -> each.contains(number));
    }

    @Test
    void noReleaseIsLostAndNoOlderOneIsSeenWhenTheLeaderIsKilled(@TempDir Path folder, @TempDir Path cache)
            throws Exception {
        cluster = TestCluster.ofProcesses(folder, MEMBERS).withProtocols("apollo");
        try (var _ = cluster.startAll()) {
            var namespace = new OpenAppNamespaceDTO();
            namespace.setAppId(OWNER);
            namespace.setName(CrashProgram.NAMESPACE);
            namespace.setFormat("properties");
            namespace.setPublic(true);
            namespace.setDataChangeCreatedBy("apollo");
            scripts(0).createAppNamespace(namespace);
            release(1);
            Process programs = startPrograms(cache);
            try {
                Polling.await("all programs have read", LIMIT, () -> allHave(1));
                int leader = cluster.leader();
                for (int number = 2; number <= LAST; number++) {
                    release(number);
                    if (number == KILLED_AFTER) {
                        cluster.kill(leader);
                    }
                }
                long releasedNanos = System.nanoTime();
                Polling.await("all programs have the last number", LIMIT, () -> allHave(LAST));
                System.out.println("the last program had the newest value after "
                        + (System.nanoTime() - releasedNanos) / 1_000_000 + " ms");
                assertThat(stepsBack).isEmpty();
            } finally {
                programs.destroyForcibly();
            }
            try (Althing althing =
                    Althing.connect(List.of(cluster.url(0), cluster.url(1)), AlthingOptions.defaults())) {
                var released =
                        althing
                                .configAdmin()
                                .history(ConfigName.of(OWNER, CrashProgram.NAMESPACE), 0, 100)
                                .await()
                                .stream()
                                .map(each -> each.file().text().strip())
                                .toList();
                assertThat(released)
                        .containsAll(IntStream.rangeClosed(1, LAST)
                                .mapToObj(number -> CrashProgram.KEY + "=" + number)
                                .toList());
            }
        }
    }
}
