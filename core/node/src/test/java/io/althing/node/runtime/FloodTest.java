package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.WriteSource;
import io.althing.raft.membership.MemberId;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Floods in a cluster whose links carry 10 MB per second of virtual time.
class FloodTest {
    private static final long NANOS_PER_BYTE = 100;

    private VirtualCluster cluster;
    private MemberId leader;
    private MemberId follower;

    /// Keeps a number of commands outstanding on one connection.
    private final class Client {
        private final MemberId at;
        private final Caller caller;
        private final IntFunction<Command> commands;
        final List<Integer> answered = new ArrayList<>();
        long longestNanos;
        boolean isStopped;
        private int sent;

        Client(MemberId at, Caller caller, int outstanding, IntFunction<Command> commands) {
            this.at = at;
            this.caller = caller;
            this.commands = commands;
            for (int i = 0; i < outstanding; i++) {
                send();
            }
        }

        private void send() {
            int number = sent++;
            long sentNanos = cluster.virtualEnvironment.nowNanos();
            Command command = commands.apply(number).onBehalfOf(caller);
            WriteSource.run(
                    this,
                    () -> cluster.member(at).write(command, outcome -> {
                        assertThat(outcome).isInstanceOf(Outcome.Answered.class);
                        assertThat(((Outcome.Answered<CommandResult>) outcome).value())
                                .isNotInstanceOf(CommandResult.Failed.class);
                        answered.add(number);
                        longestNanos = Math.max(longestNanos, cluster.virtualEnvironment.nowNanos() - sentNanos);
                        if (!isStopped) {
                            send();
                        }
                    }));
        }
    }

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new VirtualCluster(root, 1, 3, 100_000);
        leader = cluster.awaitLeader();
        follower = cluster.follower(leader);
        assertThat(cluster.virtualEnvironment.run(
                        20 * SECOND,
                        () -> cluster.members().stream()
                                .allMatch(each -> each.store().membership().featureLevel() == FeatureLevel.NEWEST)))
                .isTrue();
        cluster.virtualEnvironment.nanosPerByte = NANOS_PER_BYTE;
    }

    private static IntFunction<Command> puts(int bytes) {
        var put = new Command.Put(Bytes.utf8("k"), Bytes.wrap(new byte[bytes]), 0, false, false, false);
        return _ -> put;
    }

    private static Command grantOrRevoke(int number) {
        return number % 2 == 0 ? Command.GrantLease.ofSeconds(7, 60) : new Command.RevokeLease(7);
    }

    private List<Client> atEachMember(Caller caller, int outstanding, int bytes) {
        return List.of(1, 2, 3).stream()
                .map(id -> new Client(new MemberId(id), caller, outstanding, puts(bytes)))
                .toList();
    }

    private static int answered(List<Client> clients) {
        return clients.stream().mapToInt(client -> client.answered.size()).sum();
    }

    private void run(double seconds) {
        cluster.virtualEnvironment.run((long) (seconds * SECOND), () -> false);
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, heavy", "40, 65536,"})
    @Tag("extended")
    void aLeaseWaitsForLittleOfAFloodThatKeepsItsRate(int outstanding, int bytes, String user) {
        var lease =
                new Client(follower, user == null ? Caller.ANONYMOUS : Caller.of("light"), 1, FloodTest::grantOrRevoke);
        run(0.1);
        List<Client> flood = atEachMember(user == null ? Caller.ANONYMOUS : Caller.of(user), outstanding, bytes);
        // The first commands of a flood of small ones are ordinary.
        run(0.5);
        lease.longestNanos = 0;
        int before = answered(flood);
        int leasesBefore = lease.answered.size();
        run(0.5);
        assertThat(lease.answered.size() - leasesBefore).isGreaterThan(4);
        // The entry waits for the bulk in flight, and so does the news that it is committed.
        assertThat(lease.longestNanos).isLessThan((1_200 << 10) * NANOS_PER_BYTE);
        assertThat((long) (answered(flood) - before) * bytes).isGreaterThan(4_000_000);
    }

    @ParameterizedTest
    @CsvSource({"200, 1000, 100, 1000", "4, 500000, 120, 10000"})
    @Tag("extended")
    void aUserAtAllMembersGetsNoMoreThanOneWithFewRequestsAtOne(int many, int manyBytes, int few, int fewBytes) {
        var light = new Client(follower, Caller.of("light"), few, puts(fewBytes));
        List<Client> heavy = atEachMember(Caller.of("heavy"), many, manyBytes);
        run(0.5);
        double heavyBefore = answered(heavy);
        double lightBefore = light.answered.size();
        run(0.6);
        assertThat((answered(heavy) - heavyBefore) * manyBytes / ((light.answered.size() - lightBefore) * fewBytes))
                .isBetween(0.5, 2.0);
    }

    @Test
    void commandsOfAConnectionKeepTheirOrderAcrossClasses() {
        atEachMember(Caller.of("heavy"), 20, 65_536);
        IntFunction<Command> large = puts(20_000);
        var mixed = new Client(follower, Caller.of("light"), 5, number -> switch (number % 4) {
            case 0 -> Command.GrantLease.ofSeconds(7, 60);
            case 1 -> large.apply(number);
            case 2 -> new Command.Put(Bytes.utf8("leased"), Bytes.EMPTY, 7, false, false, false);
            default -> new Command.RevokeLease(7);
        });
        run(1);
        assertThat(mixed.answered).hasSizeGreaterThan(20).isSorted();
    }

    @Test
    void batchesThatALeaderHeldAreWrittenOnceByTheNext() {
        long revision = cluster.member(follower).store().revision();
        List<Client> flood = atEachMember(Caller.of("heavy"), 20, 65_536);
        run(0.2);
        cluster.member(leader).transferLeadership(follower.value());
        flood.forEach(client -> client.isStopped = true);
        run(3);
        assertThat(cluster.awaitLeader()).isEqualTo(follower);
        assertThat(flood).allSatisfy(client -> assertThat(client.answered).hasSize(client.sent));
        assertThat(cluster.member(follower).store().revision() - revision).isEqualTo(answered(flood));
    }
}
