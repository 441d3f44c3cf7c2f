package io.althing.testkit;

import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.raft.membership.MemberId;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.server.limit.ClientLoops;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.process.Polling;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the members of a [TestCluster] in this JVM, and applies the faults that a test injects.
final class JvmMembers implements ClusterMembers {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final int size;
    private final Map<Integer, AlthingServer> running = new ConcurrentSkipListMap<>();

    /// The faults of running members.
    private final Map<Integer, MemberFaults> faults = new ConcurrentSkipListMap<>();

    /// The paused members. Like members that are cut off, they are ignored when looking for the
    /// leader.
    private final Set<Integer> paused = new ConcurrentSkipListSet<>();

    private final LinkFaults linkFaults;
    private volatile @Nullable AssertionError halted;

    /// Thrown when a member cannot start, for example because one of its ports is in use.
    static final class StartFailure extends AssertionError {
        StartFailure(int member, MemberStartException cause) {
            super("member " + member + " cannot start: " + cause.getMessage(), cause);
        }
    }

    static {
        // Members have several event loops in tests, also on a machine with two cores.
        System.getProperties().putIfAbsent(ClientLoops.COUNT_PROPERTY, "2");
    }

    JvmMembers(int size) {
        this.size = size;
        this.linkFaults = new LinkFaults(size);
    }

    @Override
    public void start(int member, List<String> flags) {
        MemberFaults own = new MemberFaults();
        FatalErrorHandler onHalt = new FailOnDefect(member, failure -> halted = failure);
        try {
            running.put(member, AlthingServer.start(ServerConfig.of(flags), onHalt, own::around));
        } catch (UsageException e) {
            throw new IllegalStateException("invalid flags for the test cluster: " + e.getMessage(), e);
        } catch (MemberStartException e) {
            throw new StartFailure(member, e);
        }
        faults.put(member, own);
        linkFaults.apply(faults, this::id);
    }

    AlthingServer server(int member) {
        AlthingServer server = running.get(member);
        if (server == null) {
            throw new IllegalStateException("member " + member + " is stopped");
        }
        return server;
    }

    private Member member(int member) {
        return server(member).member();
    }

    private MemberId id(int member) {
        return new MemberId(member(member).status().memberId());
    }

    @Override
    public boolean isRunning(int member) {
        return running.containsKey(member);
    }

    @Override
    public boolean isReady(int member) {
        return member(member).isCaughtUp()
                && server(member).context().clientGate().isOpen()
                && EnabledFeatures.areComplete(member(member));
    }

    @Override
    public int leader() {
        List<Integer> present = running.keySet().stream()
                .filter(member -> !paused.contains(member) && !linkFaults.isAlone(member))
                .toList();
        for (int candidate : present) {
            long id = member(candidate).status().memberId();
            long followers = present.stream()
                    .filter(each -> member(each).status().leaderId() == id)
                    .count();
            if (followers * 2 > size) {
                return candidate;
            }
        }
        return -1;
    }

    @Override
    public void pause(int member) {
        faultsOf(member).pause();
        paused.add(member);
    }

    @Override
    public void resume(int member) {
        if (paused.remove(member)) {
            faultsOf(member).resume();
        }
    }

    /// Changes the faults of links, and applies them to all running members.
    void changeLinks(Consumer<LinkFaults> change) {
        change.accept(linkFaults);
        linkFaults.apply(faults, this::id);
    }

    /// Returns the object that injects faults into a running member.
    ///
    /// @throws IllegalStateException if the member is stopped
    MemberFaults faultsOf(int member) {
        server(member);
        return Objects.requireNonNull(faults.get(member));
    }

    @Override
    public int stop(int member) {
        end(member, AlthingServer::close);
        return 0;
    }

    @Override
    public void kill(int member) {
        end(member, AlthingServer::stop);
    }

    private void end(int member, Consumer<AlthingServer> how) {
        resume(member);
        changeLinks(links -> links.heal(member));
        faults.remove(member);
        AlthingServer server = running.remove(member);
        if (server != null) {
            how.accept(server);
        }
    }

    @Override
    public void check() {
        AssertionError failure = halted;
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void await(String what, BooleanSupplier condition) {
        boolean isMet = Polling.isTrueWithin(TIMEOUT, POLL_INTERVAL, () -> {
            check();
            return condition.getAsBoolean();
        });
        if (!isMet) {
            throw new AssertionError("not within " + TIMEOUT.toSeconds() + " s: " + what + logs());
        }
    }

    @Override
    public String logs() {
        StringBuilder text = new StringBuilder();
        running.forEach((number, server) -> text.append("\nmember " + number + ": " + describe(server.member())));
        Runtime runtime = Runtime.getRuntime();
        long collectionMillis = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
        return text
                + "\nThis JVM uses %d of %d MiB of heap, and has collected garbage for %d ms."
                        .formatted(
                                (runtime.totalMemory() - runtime.freeMemory()) >> 20,
                                runtime.maxMemory() >> 20,
                                collectionMillis);
    }

    private static String describe(Member member) {
        return "%s, %s, %s; feature level %d of %d, pending writes: %d; %s"
                .formatted(
                        member.status().leaderId() == 0 ? "knows no leader" : "knows a leader",
                        member.isCaughtUp() ? "has caught up" : "has not caught up",
                        EnabledFeatures.haveVotersPublished(member)
                                ? "knows the names of all voters"
                                : "lacks the name of a voter",
                        member.store().membership().featureLevel(),
                        FeatureLevel.NEWEST,
                        member.pendingWrites(),
                        member.status());
    }

    @Override
    public void close() {
        faults.values().forEach(MemberFaults::resume);
        running.values().forEach(AlthingServer::stop);
        running.clear();
        faults.clear();
    }
}
