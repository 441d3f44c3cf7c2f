package io.althing.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// Raft cores in virtual time, with connections that delay, lose, repeat and reorder messages, and
/// disks that lose unsynced data. After every step Raft's invariants are checked over all members.
final class RandomCluster {
    static final long T = 1000;
    private static final long WINDOW_BYTES = 400;

    /// The faults of this run.
    record Faults(double loss, double repeat, double crash, double partition, long delayMax, long diskMax) {
        static final Faults NONE = new Faults(0, 0, 0, 0, 20, 5);
    }

    private record Event(long at, long sequence, int incarnation, MemberId node, Runnable action) {}

    private final class Server {
        final MemberId id;
        int incarnation;
        boolean isUp = true;

        @Nullable
        Raft raft;

        SnapshotMetadata start;
        HardState hardState = HardState.INITIAL;
        final List<LogEntry> durable = new ArrayList<>();
        final List<RaftEffect.Persist> unsynced = new ArrayList<>();
        long applied;
        long diskBusyUntil;
        boolean isIsolated;
        long tickAt = Long.MAX_VALUE;
        long applyAt;

        Server(MemberId id, SnapshotMetadata start) {
            this.id = id;
            this.start = start;
        }

        List<LogEntry> written() {
            List<LogEntry> all = new ArrayList<>(durable);
            unsynced.forEach(write -> overwrite(all, write.entries()));
            return all;
        }
    }

    final RandomGenerator random;
    final SortedMap<MemberId, Server> servers = new TreeMap<>();
    private final PriorityQueue<Event> queue =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::sequence));
    private final SortedMap<Long, MemberId> leaders = new TreeMap<>();
    private final List<LogEntry> committed = new ArrayList<>();
    private final SortedMap<Long, Long> readFloors = new TreeMap<>();
    private final long seed;
    Faults faults;
    private long now;
    private long sequence;
    private long lastId;
    long readsAnswered;
    long snapshotsInstalled;

    RandomCluster(long seed, int members, Faults faults) {
        this.seed = seed;
        this.faults = faults;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        List<MemberId> ids = new ArrayList<>();
        for (int i = 1; i <= members; i++) {
            ids.add(new MemberId(i));
        }
        ids.forEach(this::addServer);
        SnapshotMetadata initialPoint = new SnapshotMetadata(LogPosition.ZERO, Configuration.of(ids));
        servers.values().forEach(server -> {
            server.start = initialPoint;
            boot(server);
        });
    }

    private void addServer(MemberId id) {
        servers.put(id, new Server(id, new SnapshotMetadata(LogPosition.ZERO, Configuration.of(List.of(id)))));
    }

    private void boot(Server server) {
        server.incarnation++;
        server.isUp = true;
        long last = server.durable.isEmpty()
                ? server.start.position().index()
                : server.durable.getLast().index();
        List<TermRun> terms = new ArrayList<>();
        for (LogEntry logEntry : server.durable) {
            if (terms.isEmpty() || terms.getLast().term() != logEntry.term()) {
                terms.add(new TermRun(logEntry.index(), logEntry.term()));
            }
        }
        // The state machine was flushed at some index between the start of the log and the applied
        // index.
        server.applied = Math.max(server.start.position().index(), Math.min(server.applied, last));
        List<LogEntry> configurations = server.durable.stream()
                .filter(logEntry -> logEntry.kind() == EntryKind.CONFIGURATION)
                .toList();
        List<LogEntry> window = server.durable.stream()
                .filter(logEntry -> logEntry.index() > server.applied)
                .toList();
        RecoveredState recoveredState = new RecoveredState(
                server.hardState, server.start, terms, last, configurations, server.applied, 0, window);
        RaftOptions options = new RaftOptions(T, T / 10, random.nextBoolean(), 300, 4, 2000, 100_000, WINDOW_BYTES);
        server.raft = new Raft(server.id, options, random, recoveredState, now);
        server.tickAt = Long.MAX_VALUE;
        setTimer(server);
    }

    void crash(MemberId id) {
        Server server = servers.get(id);
        if (!server.isUp) {
            return;
        }
        server.isUp = false;
        server.incarnation++;
        server.raft = null;
        // Part of the unsynced writes may have reached the disk anyway.
        int kept = server.unsynced.isEmpty() ? 0 : random.nextInt(server.unsynced.size() + 1);
        for (int i = 0; i < kept; i++) {
            makeDurable(server, server.unsynced.get(i));
        }
        server.unsynced.clear();
        server.diskBusyUntil = 0;
        long flushed = random.nextLong(server.applied + 1);
        server.applied = Math.max(server.start.position().index(), flushed);
    }

    void restart(MemberId id) {
        Server server = servers.get(id);
        if (!server.isUp) {
            boot(server);
        }
    }

    private void at(long delay, Server server, Runnable action) {
        queue.add(new Event(now + delay, ++sequence, server.incarnation, server.id, action));
    }

    private void setTimer(Server server) {
        Raft raft = server.raft;
        if (raft == null) {
            return;
        }
        long at = Math.max(now + 1, raft.nextDeadlineNanos());
        if (at < server.tickAt) {
            server.tickAt = at;
            at(at - now, server, () -> {
                server.tickAt = Long.MAX_VALUE;
                step(server, new RaftInput.Tick());
            });
        }
    }

    /// Runs for a span of virtual time.
    void run(long span) {
        long end = now + span;
        while (!queue.isEmpty() && queue.peek().at <= end) {
            Event event = queue.remove();
            now = event.at;
            Server server = servers.get(event.node);
            if (server.incarnation == event.incarnation) {
                event.action.run();
            }
            disturb();
        }
        now = end;
    }

    private void disturb() {
        if (random.nextDouble() < faults.crash) {
            Server server = any();
            if (server.isUp) {
                crash(server.id);
            } else {
                restart(server.id);
            }
        }
        if (random.nextDouble() < faults.partition) {
            Server server = any();
            server.isIsolated = !server.isIsolated;
        }
    }

    Server any() {
        List<Server> all = new ArrayList<>(servers.values());
        return all.get(random.nextInt(all.size()));
    }

    MemberId anyId() {
        return any().id;
    }

    void heal() {
        faults = Faults.NONE;
        servers.values().forEach(server -> {
            server.isIsolated = false;
            restart(server.id);
        });
    }

    void input(MemberId id, RaftInput raftInput) {
        Server server = servers.get(id);
        if (server.isUp) {
            step(server, raftInput);
        }
    }

    void propose(MemberId id) {
        lastId++;
        byte[] payload = new byte[random.nextInt(1, 60)];
        random.nextBytes(payload);
        input(id, new RaftInput.Propose(List.of(new RaftInput.Proposal(lastId, 0, payload))));
    }

    void read(MemberId id) {
        lastId++;
        readFloors.put(lastId, (long) committed.size());
        input(id, new RaftInput.Read(lastId));
    }

    private void step(Server server, RaftInput raftInput) {
        Raft raft = server.raft;
        if (raft == null) {
            return;
        }
        for (RaftEffect raftEffect : raft.step(now, raftInput)) {
            execute(server, raftEffect);
        }
        check(server);
        setTimer(server);
    }

    private void execute(Server server, RaftEffect raftEffect) {
        switch (raftEffect) {
            case RaftEffect.Persist persist -> persist(server, persist);
            case RaftEffect.Send send -> send(server, send);
            case RaftEffect.Commit(var entries) -> entries.forEach(logEntry -> commit(server, logEntry));
            case RaftEffect.ReadReady(var readId, var index) -> {
                assertThat(index).as("seed %d: stale read", seed).isGreaterThanOrEqualTo(readFloors.get(readId));
                readsAnswered++;
            }
            case RaftEffect.FetchEntries fetch -> at(random.nextLong(1, 10), server, () -> fetch(server, fetch));
            case RaftEffect.SendSnapshot send -> at(random.nextLong(1, 30), server, () -> sendSnapshot(server, send));
            case RaftEffect.InstallSnapshot(var point) ->
                at(random.nextLong(1, 30), server, () -> install(server, point));
            case RaftEffect.RoleChanged(var role, var term, var leader) -> {
                if (role == RaftRole.LEADER) {
                    MemberId other = leaders.putIfAbsent(term, server.id);
                    assertThat(other == null || other.equals(server.id))
                            .as("seed %d: two leaders in term %d", seed, term)
                            .isTrue();
                }
            }
            case RaftEffect.Accepted accepted -> {}
            case RaftEffect.Refused refused -> {}
            case RaftEffect.ReadRefused refused -> {}
            case RaftEffect.ConfigurationChanged changed -> {}
            case RaftEffect.Report report -> {}
        }
    }

    private void persist(Server server, RaftEffect.Persist persist) {
        server.unsynced.add(persist);
        server.diskBusyUntil = Math.max(server.diskBusyUntil, now) + random.nextLong(1, faults.diskMax + 1);
        at(server.diskBusyUntil - now, server, () -> {
            makeDurable(server, persist);
            server.unsynced.remove(persist);
            persist.whenDurable().forEach(send -> send(server, send));
            step(server, new RaftInput.Persisted(persist.sequence()));
        });
    }

    private static void makeDurable(Server server, RaftEffect.Persist persist) {
        if (persist.hardState() != null) {
            server.hardState = persist.hardState();
        }
        overwrite(server.durable, persist.entries());
    }

    private static void overwrite(List<LogEntry> log, List<LogEntry> entries) {
        for (LogEntry logEntry : entries) {
            log.removeIf(old -> old.index() >= logEntry.index());
            log.add(logEntry);
        }
    }

    private void send(Server from, RaftEffect.Send send) {
        if (random.nextDouble() < faults.loss) {
            return;
        }
        int copies = random.nextDouble() < faults.repeat ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            Server to = servers.get(send.to());
            long delay = random.nextLong(1, faults.delayMax + 1) * (random.nextDouble() < faults.repeat ? 20 : 1);
            // The receiver may restart meanwhile: the message arrives all the same.
            queue.add(new Event(
                    now + delay, ++sequence, from.incarnation, from.id, () -> deliver(from, to, send.raftMessage())));
        }
    }

    private void deliver(Server from, Server to, RaftMessage raftMessage) {
        if (to.isUp && !from.isIsolated && !to.isIsolated) {
            if (Boolean.getBoolean("trace")) System.out.println(now + " " + from.id + "->" + to.id + " " + raftMessage);
            step(to, new RaftInput.Received(from.id, raftMessage));
        }
    }

    private void commit(Server server, LogEntry logEntry) {
        if (logEntry.index() <= committed.size()) {
            assertThat(logEntry)
                    .as("seed %d: %s commits another entry at %d", seed, server.id, logEntry.index())
                    .isEqualTo(committed.get((int) logEntry.index() - 1));
        } else {
            assertThat(logEntry.index()).as("seed %d: gap in commits", seed).isEqualTo(committed.size() + 1L);
            committed.add(logEntry);
        }
        server.applyAt = Math.max(server.applyAt, now) + random.nextLong(3);
        at(server.applyAt - now, server, () -> apply(server, logEntry));
    }

    private void apply(Server server, LogEntry logEntry) {
        if (logEntry.index() != server.applied + 1) {
            return;
        }
        server.applied = logEntry.index();
        step(server, new RaftInput.Applied(logEntry.index()));
        if (random.nextInt(15) == 0) {
            compact(server);
        }
    }

    private void compact(Server server) {
        long index = server.applied - random.nextLong(4);
        if (index <= server.start.position().index()
                || server.durable.isEmpty()
                || index > server.durable.getLast().index()) {
            return;
        }
        SnapshotMetadata point = pointAt(index);
        server.start = point;
        server.durable.removeIf(logEntry -> logEntry.index() <= index);
        step(server, new RaftInput.Compacted(point));
    }

    private SnapshotMetadata pointAt(long index) {
        Configuration configuration = Configuration.of(initialMembers());
        for (LogEntry logEntry : committed.subList(0, (int) index)) {
            if (logEntry.kind() == EntryKind.CONFIGURATION) {
                configuration = Configuration.decode(logEntry.payload());
            }
        }
        return new SnapshotMetadata(committed.get((int) index - 1).position(), configuration);
    }

    private List<MemberId> initialMembers = List.of();

    private List<MemberId> initialMembers() {
        if (initialMembers.isEmpty()) {
            initialMembers = List.copyOf(servers.keySet());
        }
        return initialMembers;
    }

    private void fetch(Server server, RaftEffect.FetchEntries fetch) {
        List<LogEntry> entries = new ArrayList<>();
        int bytes = 0;
        for (LogEntry logEntry : server.written()) {
            if (logEntry.index() >= fetch.fromIndex() && bytes <= fetch.maxBytes()) {
                entries.add(logEntry);
                bytes += logEntry.sizeBytes();
            }
        }
        boolean isFound = !entries.isEmpty() && entries.getFirst().index() == fetch.fromIndex();
        step(server, new RaftInput.EntriesFetched(fetch.peer(), fetch.fromIndex(), isFound ? entries : List.of()));
    }

    private void sendSnapshot(Server leader, RaftEffect.SendSnapshot send) {
        Server sender = servers.get(send.from());
        Server receiver = servers.get(send.to());
        boolean isLost = random.nextDouble() < faults.loss
                || sender.applied == 0
                || sender.applied < send.indexMin()
                || sender.isIsolated
                || receiver.isIsolated
                || !sender.isUp
                || !receiver.isUp;
        SnapshotMetadata point = isLost ? null : pointAt(sender.applied);
        if (point != null) {
            step(receiver, new RaftInput.SnapshotReceived(point));
        }
        if (leader.isUp) {
            step(
                    leader,
                    new RaftInput.SnapshotSent(
                            send.to(), point == null ? 0 : point.position().index(), point != null));
        }
    }

    private void install(Server server, SnapshotMetadata point) {
        server.start = point;
        server.durable.clear();
        server.unsynced.replaceAll(
                write -> new RaftEffect.Persist(write.sequence(), write.hardState(), List.of(), write.whenDurable()));
        server.applied = point.position().index();
        snapshotsInstalled++;
        step(server, new RaftInput.SnapshotInstalled(point));
    }

    private void check(Server server) {
        Raft raft = server.raft;
        if (raft == null) {
            return;
        }
        Raft.RaftStatus status = raft.status();
        assertThat(status.commitIndex())
                .as("seed %d", seed)
                .isLessThanOrEqualTo(status.last().index());
        if (status.role() == RaftRole.LEADER) {
            // Leader completeness: a leader's log contains everything committed in earlier terms.
            long known = committed.stream()
                    .filter(logEntry -> logEntry.term() < status.term())
                    .count();
            assertThat(status.last().index())
                    .as("seed %d: leader lacks committed entries", seed)
                    .isGreaterThanOrEqualTo(known);
        }
    }

    @Nullable
    MemberId leader() {
        return servers.values().stream()
                .filter(server -> server.raft != null && server.raft.status().role() == RaftRole.LEADER)
                .max(Comparator.comparingLong(server -> server.raft.status().term()))
                .map(server -> server.id)
                .orElse(null);
    }

    long committedCount() {
        return committed.size();
    }

    boolean isConverged() {
        return servers.values().stream()
                .allMatch(server -> server.raft != null && server.raft.status().commitIndex() == committed.size());
    }

    String describe() {
        StringBuilder all = new StringBuilder("committed=" + committed.size());
        servers.values()
                .forEach(server -> all.append('\n')
                        .append(server.raft == null ? "down" : server.raft.status())
                        .append(" applied=")
                        .append(server.applied)
                        .append(" start=")
                        .append(server.start));
        return all.toString();
    }

    Configuration configuration(MemberId id) {
        return servers.get(id).raft.status().configuration();
    }
}
