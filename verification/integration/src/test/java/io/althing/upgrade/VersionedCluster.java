package io.althing.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.CtlRunner;
import io.althing.testkit.MemberPages;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ReleasedVersion;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Member processes that each run their own version. They have a configuration file, as in
/// production, and get the flag that holds the feature level beside it.
final class VersionedCluster {
    static final String LEVEL = "althing_feature_level";

    enum Version {
        /// The release from which the upgrade starts.
        OLD,
        /// This build, with the way back open.
        HELD_BACK,
        NEW
    }

    final TestCluster members;
    private final Version[] versions;

    /// Prepares members of the old version.
    ///
    /// @param plugins only this build gets them
    VersionedCluster(ReleasedVersion release, Path folder, int size, Path... plugins) throws IOException {
        ServerProgram old = ServerProgram.in(release.program());
        ServerProgram current = ServerProgram.ofProperty().with(List.of(), List.of(plugins));
        versions = new Version[size];
        Arrays.fill(versions, Version.OLD);
        members = TestCluster.ofProcesses(Files.createDirectories(folder), size, "--warm-up=0")
                .withToken(folder.getFileName().toString())
                .withConfigFile(member -> versions[member] == Version.HELD_BACK
                        ? List.of("--feature-level-max=" + release.featureLevel())
                        : List.of())
                .withCommand(member -> (versions[member] == Version.OLD ? old : current)
                        .forShortRuns()
                        .command(List.of()));
    }

    /// Restarts a member as docs/operate/rolling-restart.md says, unless it already runs the version.
    void change(int member, Version version) {
        if (members.isRunning(member) && versions[member] != version) {
            assertThat(members.stop(member))
                    .as("the exit code%s", members.logs())
                    .isZero();
        }
        launch(member, version);
        members.awaitServing(member);
    }

    void changeAll(Version version) {
        leaderLast().forEach(member -> change(member, version));
    }

    /// Starts a stopped member, and does not wait for it.
    void launch(int member, Version version) {
        versions[member] = version;
        members.restart(member);
    }

    List<Integer> leaderLast() {
        int leader = members.leader();
        return IntStream.rangeClosed(1, versions.length)
                .mapToObj(i -> (leader + i) % versions.length)
                .toList();
    }

    /// Kills the leader, and starts it again when another member leads.
    void killLeader() {
        int leader = members.leader();
        members.kill(leader);
        members.leader();
        change(leader, versions[leader]);
    }

    void awaitLevel(int level) {
        Polling.await(
                "the running members use feature level " + level,
                () -> IntStream.range(0, versions.length)
                        .filter(members::isRunning)
                        .allMatch(member -> members.metric(member, LEVEL) == level));
    }

    /// Compares the members' state hashes while clients write. A hash covers all earlier entries.
    /// Busy members are rarely all at the same entry, so each is compared with the leader by itself.
    ///
    /// @return an index that all comparisons cover, which includes all writes before this call
    long compareHashes() {
        String leader = members.url(members.leader());
        return members.urls().stream()
                .filter(url -> !url.equals(leader))
                .mapToLong(url -> compareHashes(List.of(leader, url)))
                .min()
                .orElseThrow();
    }

    private long compareHashes(List<String> urls) {
        var byIndex = new TreeMap<Long, Map<String, String>>();
        Polling.await(urls + " show their hash of one entry", () -> {
            urls.parallelStream()
                    .collect(Collectors.toMap(url -> url, MemberPages::stateHash))
                    .forEach((url, hash) -> {
                        if (!hash.isEmpty()) {
                            byIndex.computeIfAbsent(Long.valueOf(hash.split("/", 2)[0]), _ -> new TreeMap<>())
                                    .put(url, hash);
                        }
                    });
            return byIndex.values().stream().anyMatch(hashes -> hashes.size() == urls.size());
        });
        byIndex.values().removeIf(hashes -> hashes.size() < urls.size());
        assertThat(Set.copyOf(byIndex.lastEntry().getValue().values()))
                .as("the hashes of %s", List.of(versions))
                .hasSize(1);
        return byIndex.lastKey();
    }

    List<String> logLines(int member) {
        try {
            return Files.readAllLines(members.log(member), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String endpointsFlag() {
        return "--endpoints=" + String.join(",", members.urls());
    }

    /// Runs the `ctl` of this build, and returns its output.
    String ctl(String... arguments) {
        return new CtlRunner()
                .run(Stream.concat(Stream.of(arguments), Stream.of(endpointsFlag()))
                        .toList());
    }
}
