package io.althing.acceptance.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Etcdctl;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members are added, moved and removed with `etcdctl member`, as real processes.
class MembershipTest {
    private static final int REFUSED = 3;

    /// Lets members change without waiting until all have been connected for some seconds.
    private static final String AT_ONCE = "--strict-reconfig-check=false";

    @TempDir
    static Path singleRoot;

    @TempDir
    Path root;

    /// A cluster of one member. Each test removes the members that it adds.
    private static TestCluster single;

    @BeforeAll
    static void start() throws IOException {
        Etcdctl.assumeInstalled();
        single = TestCluster.ofProcesses(singleRoot, 1, AT_ONCE).startAll();
    }

    @AfterAll
    static void stop() {
        if (single != null) {
            single.close();
        }
    }

    /// An additional member that its cluster does not know yet.
    private static final class AdditionalMember implements AutoCloseable {
        final TestCluster itself;
        final TestCluster cluster;
        private final String name;
        private Process process;

        AdditionalMember(Path root, String name, TestCluster cluster) throws IOException {
            this.itself = TestCluster.ofProcesses(Files.createDirectories(root.resolve(name)), 1);
            this.cluster = cluster;
            this.name = name;
        }

        String peerUrl() {
            return "http://127.0.0.1:" + itself.peerPort(0);
        }

        List<String> flags() {
            List<String> flags = new ArrayList<>(itself.flags(0));
            String others = cluster.flags(0).get(cluster.flags(0).indexOf("--initial-cluster") + 1);
            flags.set(flags.indexOf("--name") + 1, name);
            flags.set(flags.indexOf("--initial-cluster") + 1, others + "," + name + "=" + peerUrl());
            flags.addAll(List.of("--initial-cluster-state", "existing"));
            return flags;
        }

        void start() throws IOException {
            process = ServerProgram.launch(itself.log(0), flags());
        }

        void kill() {
            process.destroyForcibly();
            ChildProgram.awaitExit(process);
        }

        String log() throws IOException {
            return Files.readString(itself.log(0));
        }

        boolean isLearner() {
            return itself.metric(0, "etcd_server_is_learner") == 1;
        }

        @Override
        public void close() {
            if (process != null) {
                process.destroyForcibly();
            }
        }
    }

    private static String idIn(String text, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as(text).isTrue();
        return found.group(1);
    }

    /// etcdctl pads a member's id to 16 characters here.
    private static String padded(String id) {
        return "Member %16s".formatted(id);
    }

    private static String learnerAt(Etcdctl etcdctl, String urls) throws IOException {
        return idIn(etcdctl.run("member", "add", "m9", "--learner", urls), "Member +([0-9a-f]+) added to cluster");
    }

    @Test
    void aNewMemberWithAUsedAddressCausesAWarning() throws IOException {
        try (TestCluster others = TestCluster.start(1)) {
            Etcdctl etcdctl = new Etcdctl(single);
            String theirs = idIn(new Etcdctl(others).run("member", "list"), "started, m0, ([^,]+),");
            String itself = "http://localhost:" + single.peerPort(0);
            for (String url : List.of(theirs, itself, "http://no-such-host.invalid:2380")) {
                String id = learnerAt(etcdctl, "--peer-urls=" + url);
                assertThat(etcdctl.run("member", "remove", id)).contains("removed from cluster");
            }
            Polling.await("warnings", () -> {
                try {
                    String log = Files.readString(single.log(0));
                    return log.contains("event=address_unreachable")
                            && log.contains("event=address_taken url=" + theirs)
                            && log.contains("event=address_taken url=" + itself);
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            assertThat(etcdctl.run("put", "a", "1")).isEqualTo("OK\n");
        }
    }

    @Test
    void noLearnerIsAddedWhileOneOfThreeIsDown() throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--strict-reconfig-check=true")) {
            cluster.stop(2);
            Etcdctl etcdctl = new Etcdctl(List.of(cluster.url(0)));
            assertThat(etcdctl.run("member", "add", "m3", "--learner", "--peer-urls=http://127.0.0.1:9"))
                    .contains("etcdserver: unhealthy cluster");
        }
    }

    /// The list is local to the member that responds, which may not have applied a change yet.
    private static void awaitList(Etcdctl etcdctl, String what, Predicate<String> condition) {
        Polling.await(what, () -> {
            try {
                return condition.test(etcdctl.run("member", "list"));
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static void awaitVoter(TestCluster cluster, Etcdctl etcdctl, String name) {
        awaitList(
                etcdctl,
                name + " votes",
                list -> list.lines().anyMatch(line -> line.contains(" " + name + ",") && line.endsWith(", false")));
        assertThat(cluster.leader()).isNotNegative();
    }

    @Test
    @Tag("thorough")
    void aMemberJoinsVotesRestartsMovesAndIsRemovedAndThenTheLeader() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(root, 3, AT_ONCE).startAll();
                AdditionalMember fourth = new AdditionalMember(root, "m3", cluster)) {
            Etcdctl etcdctl = new Etcdctl(cluster);
            etcdctl.run("put", "a", "before");
            String added = etcdctl.run("member", "add", "m3", "--peer-urls=" + fourth.peerUrl());
            String id = idIn(added, "Member +([0-9a-f]+) added to cluster +[0-9a-f]+");
            assertThat(added)
                    .contains("ETCD_NAME=\"m3\"")
                    .contains("m3=" + fourth.peerUrl())
                    .contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
            String unstarted = id + ", unstarted, , " + fourth.peerUrl() + ", , false";
            awaitList(etcdctl, unstarted, list -> list.contains(unstarted));

            fourth.start();
            awaitVoter(cluster, etcdctl, "m3");
            // It is listed as a voter while it is still a learner, which refuses requests.
            Polling.await("m3 has applied its promotion", () -> !fourth.isLearner());
            Etcdctl atFourth = new Etcdctl(fourth.itself);
            assertThat(atFourth.run("get", "a")).isEqualTo("a\nbefore\n");
            assertThat(atFourth.run("put", "b", "at the new one")).isEqualTo("OK\n");

            // Its data directory contains its identity, whatever the flags say about the others.
            fourth.kill();
            fourth.start();
            fourth.itself.awaitServing(0);
            assertThat(atFourth.run("get", "b")).isEqualTo("b\nat the new one\n");

            assertThat(etcdctl.run("member", "update", id, "--peer-urls=" + fourth.peerUrl()))
                    .contains(padded(id) + " updated in cluster");
            assertThat(etcdctl.run("member", "remove", id)).contains(padded(id) + " removed from cluster");
            assertThat(ChildProgram.awaitExit(fourth.process)).isEqualTo(REFUSED);
            assertThat(fourth.log()).contains("was removed from the cluster and stops");
            awaitList(etcdctl, "three members", list -> list.lines().count() == 3);
            assertThat(etcdctl.run("put", "c", "after")).isEqualTo("OK\n");

            // It stays removed.
            fourth.start();
            assertThat(ChildProgram.awaitExit(fourth.process)).isEqualTo(REFUSED);
            cluster.awaitEqualStates();

            assertOthersContinueWithoutTheLeader(cluster, etcdctl);
        }
    }

    private static void assertOthersContinueWithoutTheLeader(TestCluster cluster, Etcdctl etcdctl) throws IOException {
        int leader = cluster.leader();
        String id = idIn(etcdctl.run("member", "list"), "([0-9a-f]+), started, m" + leader + ",");
        assertThat(etcdctl.run("member", "remove", id)).contains("removed from cluster");
        assertThat(ChildProgram.awaitExit(cluster.process(leader))).isEqualTo(REFUSED);
        assertThat(etcdctl.run("put", "a", "1")).isEqualTo("OK\n");
        awaitList(etcdctl, "two members", list -> list.lines().count() == 2);
        assertThat(etcdctl.run("member", "remove", id)).contains("etcdserver: member not found");
    }

    @Test
    @Tag("thorough")
    void aLearnerWaitsUntilItIsPromoted() throws Exception {
        try (AdditionalMember second = new AdditionalMember(root, "m1", single)) {
            Etcdctl etcdctl = new Etcdctl(single);
            etcdctl.run("put", "a", "1");
            String added = etcdctl.run("member", "add", "m1", "--learner", "--peer-urls=" + second.peerUrl());
            String id = idIn(added, "Member +([0-9a-f]+) added to cluster +[0-9a-f]+");
            assertThat(etcdctl.run("member", "promote", id))
                    .contains("can only promote a learner member which is in sync with leader");
            assertThat(etcdctl.run("member", "add", "m2", "--learner", "--peer-urls=http://127.0.0.1:9"))
                    .contains("too many learner members in cluster");
            second.start();
            Polling.await("m1 is known", () -> second.itself.page(0, "/metrics").contains("etcd_server_has_leader 1"));
            Etcdctl atSecond = new Etcdctl(second.itself);
            Polling.await("m1 has the data", () -> {
                try {
                    return atSecond.run("get", "a", "--consistency=s").equals("a\n1\n");
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            assertThat(second.isLearner()).isTrue();
            assertThat(atSecond.run("put", "a", "2")).contains("rpc not supported for learner");

            assertThat(etcdctl.run("member", "promote", id)).contains(padded(id) + " promoted in cluster");
            Polling.await("m1 has applied its promotion", () -> !second.isLearner());

            assertThat(atSecond.run("put", "a", "2")).isEqualTo("OK\n");
            assertThat(etcdctl.run("member", "promote", id)).contains("can only promote a learner member");
            assertThat(etcdctl.run("member", "remove", id)).contains(padded(id) + " removed from cluster");
        }
    }

    @Test
    @Tag("thorough")
    void unknownMembersAndOtherDirectoriesAreRefusedWithInstructions() throws Exception {
        try (AdditionalMember unknownMember = new AdditionalMember(root, "m1", single)) {
            // An empty directory with an old identity might have forgotten votes.
            assertThat(single.stop(0)).isZero();
            single.restart(0);
            single.awaitServing(0);
            List<String> flags = new ArrayList<>(single.flags(0));
            flags.set(flags.indexOf("--data-dir") + 1, root.resolve("empty").toString());
            flags.set(
                    flags.indexOf("--initial-cluster") + 1,
                    flags.get(flags.indexOf("--initial-cluster") + 1) + ",other=http://127.0.0.1:"
                            + single.peerPort(0));
            flags.set(
                    flags.indexOf("--listen-peer-urls") + 1,
                    "http://127.0.0.1:" + FreePorts.take(1).getFirst());
            flags.set(flags.indexOf("--listen-client-urls") + 1, "http://127.0.0.1:0");
            flags.addAll(List.of("--initial-cluster-state", "existing"));
            Path log = root.resolve("again.log");
            // Both at once: each of them tries for 15 s.
            unknownMember.start();
            assertThat(ChildProgram.awaitExit(ServerProgram.launch(log, flags))).isEqualTo(REFUSED);
            assertThat(Files.readString(log)).contains("has started before, with another data directory");

            assertThat(ChildProgram.awaitExit(unknownMember.process)).isEqualTo(REFUSED);
            assertThat(unknownMember.log())
                    .contains("no member is expected at [" + unknownMember.peerUrl() + "]")
                    .contains("etcdctl member add m1 --peer-urls=" + unknownMember.peerUrl());
        }
    }
}
