package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.service.DueZnodes;
import io.althing.feature.zookeeper.simulation.ZooKeeperObservations.ObservedNode;
import io.althing.feature.zookeeper.simulation.ZooKeeperObservations.RecordedSession;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeEvents;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.node.Outcome;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.feature.Features;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.check.WatchCheck;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.simulation.workload.WatchFilter;
import io.althing.simulation.workload.WatchWorkload.RecordedWatch;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.StateMachineModules;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates ZooKeeper clients. Each client has a session, sends one request at a time, reads the
/// state of its member, and watches all changes. When its member fails, the client reconnects to a
/// member that has applied every change that the client has seen.
public final class ZooKeeperWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;
    private static final long REFUSED_NANOS = 100 * MILLI;
    private static final long THINK_NANOS = 80 * MILLI;
    private static final KeyRange CHANGES = KeyRange.single(TreeEvents.KEY);
    private static final Bytes WRONG_PASSWORD = Bytes.utf8("wrong");

    private final WorkloadContext context;
    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final SimConditions simConditions;
    private final StateMachineModules modules = Features.stateMachines();
    private final ZooKeeperObservations observations = new ZooKeeperObservations();

    ZooKeeperWorkload(WorkloadContext context) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.recorder = context.recorder();
        this.simConditions = context.conditions();
    }

    @Override
    public long check() {
        var history = context.history(ZooKeeperModule.NUMBER);
        var tree = new ZooKeeperCheck(history, simConditions.clockDrift(), observations);
        var changes = new WatchCheck(history.history());
        tree.check(recorder.calls());
        changes.check(observations.watches());
        return tree.checked() + changes.checked();
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        Duration interval = Duration.ofMillis(simConditions.zooKeeperClients() == 0 ? 60_000 : 300);
        return type == DueZnodes.Settings.class ? type.cast(new DueZnodes.Settings(interval)) : null;
    }

    @Override
    public void start() {
        int others = simConditions.clients()
                + simConditions.lockers()
                + simConditions.watchers()
                + simConditions.claimants();
        for (int client = others + 1; client <= others + simConditions.zooKeeperClients(); client++) {
            RandomGenerator random = scheduler.randomness().of("zookeeper", client);
            open(client, random);
        }
    }

    /// Creates a session for the client after a random delay.
    private void open(int client, RandomGenerator random) {
        recorder.after(client, random.nextLong(SECOND), () -> {
            if (recorder.isClosed()) {
                return;
            }
            Duration timeout = Duration.ofMillis(random.nextLong(500, 4_000));
            Bytes password = Bytes.utf8("password of client " + client);
            ZooKeeperRequest request = new ZooKeeperRequest.CreateSession(timeout, password, "client " + client);
            SimMember member = recorder.anyMember(random).orElse(null);
            long sentNanos = recorder.nowNanos();
            if (member == null) {
                open(client, random);
                return;
            }
            send(client, member, request, response -> {
                if (response instanceof ZooKeeperResponse.Attached(var attachment, var timeoutMillis)) {
                    RecordedSession session =
                            new RecordedSession(attachment.session(), timeoutMillis * MILLI, sentNanos);
                    observations.sessions().put(session.id, session);
                    new Session(client, random, session, password).begin(member, attachment);
                } else {
                    open(client, random);
                }
            });
        });
    }

    /// Sends a request through the member.
    ///
    /// @param then the callback for the response; it receives null if the outcome is unknown or the
    ///     request was not executed
    private void send(
            int client, SimMember member, ZooKeeperRequest request, Consumer<@Nullable ZooKeeperResponse> then) {
        Command command = request.command();
        if (FeatureGate.refusal(command, member.member().store().membership(), modules) != null) {
            // Do not send it: the member would reject it locally, at a revision older than clients have seen.
            recorder.after(client, REFUSED_NANOS, () -> then.accept(null));
            return;
        }
        observations.requests().put(command, request);
        recorder.write(
                client,
                member,
                command,
                List.of(),
                recordedCall -> then.accept(
                        recordedCall.result() instanceof CommandResult.ModuleResult result
                                        && result.response() instanceof ZooKeeperResponse response
                                ? response
                                : null));
    }

    private static ZnodeTree tree(SimMember member) {
        return new ZnodeTree(member.member().store().keys(ZooKeeperModule.NUMBER));
    }

    /// Simulates one session across its successive connections.
    private final class Session {
        private final int client;
        private final RandomGenerator random;
        private final RecordedSession session;
        private final Bytes password;
        private final ZooKeeperRequests requests;

        private @Nullable SimMember member;
        private int life;
        private @Nullable SessionAttachment attachment;
        private @Nullable StoreWatcher storeWatcher;
        private @Nullable RecordedWatch recordedWatch;

        /// The highest zxid that the client has seen. No later read may show an older state.
        private long seenZxid;

        /// The zxid up to which the client has received the watch events.
        private long reportedZxid;

        private boolean isOver;

        Session(int client, RandomGenerator random, RecordedSession session, Bytes password) {
            this.client = client;
            this.random = random;
            this.session = session;
            this.password = password;
            this.requests = new ZooKeeperRequests(client, random);
        }

        void begin(SimMember at, SessionAttachment first) {
            connected(at, first);
            keepAlive();
        }

        private void later(long nanos, Runnable task) {
            recorder.after(client, nanos, () -> {
                if (!isOver && !recorder.isClosed()) {
                    task.run();
                }
            });
        }

        private void over() {
            if (!isOver) {
                isOver = true;
                open(client, random);
            }
        }

        private void keepAlive() {
            later(session.timeoutNanos / 3, () -> {
                long sentNanos = recorder.nowNanos();
                recorder.anyMember(random)
                        .ifPresent(any -> any.attempt(() -> any.member().keepAlive(session.id, outcome -> {
                            if (outcome instanceof Outcome.Answered<Long>(var seconds) && seconds > 0) {
                                session.renewed(sentNanos);
                            }
                        })));
                keepAlive();
            });
        }

        private void connected(SimMember at, SessionAttachment next) {
            if (!at.isUp()) {
                reconnect();
                return;
            }
            member = at;
            life = at.incarnation();
            attachment = next;
            watch(at);
            act();
        }

        private void watch(SimMember at) {
            RecordedWatch before = recordedWatch;
            StoreWatcher next = at.member()
                    .store()
                    .watches(ZooKeeperModule.NUMBER)
                    .open(CHANGES, before == null ? 0 : before.upTo() + 1, true, true, false, () -> {});
            storeWatcher = next;
            if (before == null) {
                reportedZxid = tree(at).zxid();
                startRecording(next.openedAt() + 1);
            }
        }

        private void startRecording(long from) {
            RecordedWatch next = new RecordedWatch(new WatchFilter(CHANGES, true, true, false), from);
            recordedWatch = next;
            observations.watches().add(next);
        }

        private void act() {
            later(random.nextLong(THINK_NANOS), () -> {
                SimMember at = member;
                SessionAttachment current = attachment;
                if (at == null
                        || current == null
                        || !at.isUp()
                        || at.incarnation() != life
                        || random.nextInt(30) == 0) {
                    reconnect();
                    return;
                }
                switch (random.nextInt(60)) {
                    case 0 -> over();
                    case 1 -> close(at, current);
                    case 2 -> later(session.timeoutNanos * 2, this::act);
                    case 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 -> {
                        at.attempt(() -> read(at));
                        act();
                    }
                    default -> write(at, requests.write(tree(at), current));
                }
            });
        }

        private void write(SimMember at, ZooKeeperRequest request) {
            send(client, at, request, response -> {
                if (isOver) {
                    return;
                }
                if (response instanceof ZooKeeperResponse.Done(var zxid, var _)) {
                    seenZxid = Math.max(seenZxid, zxid);
                }
                if (response instanceof ZooKeeperResponse.Failed(var error, var _)
                        && error == ZooKeeperError.SESSION_EXPIRED) {
                    over();
                } else {
                    act();
                }
            });
        }

        private void close(SimMember at, SessionAttachment current) {
            session.closes(recorder.nowNanos());
            send(client, at, new ZooKeeperRequest.CloseSession(current), response -> over());
        }

        /// Reads a random node. As in the real protocol, the client first receives all events up to
        /// the state that it reads.
        private void read(SimMember at) {
            receiveEvents();
            ZnodeTree tree = tree(at);
            long zxid = tree.zxid();
            if (zxid > reportedZxid) {
                throw new AssertionError("client " + client + " can read the change " + zxid
                        + " and receives events up to " + reportedZxid + " only");
            }
            String path = requests.path(tree);
            observations
                    .nodes()
                    .add(new ObservedNode(session.id, seenZxid, zxid, path, tree.find(path), tree.children(path)));
            seenZxid = Math.max(seenZxid, zxid);
        }

        private void receiveEvents() {
            while (storeWatcher != null && recordedWatch != null) {
                switch (storeWatcher.poll(random.nextInt(50, 20_000))) {
                    case StoreWatcher.PollResult.Events(var keyEvents, var _, var _) -> {
                        KeyEvent last = keyEvents.getLast();
                        recordedWatch.add(keyEvents, last.pair().modRevision());
                        reportedZxid = TreeEvents.of(last.pair()).zxid();
                    }
                    case StoreWatcher.PollResult.NoEvents(var revision) -> {
                        recordedWatch.add(List.of(), revision);
                        return;
                    }
                    case StoreWatcher.PollResult.Compacted(var revision) -> {
                        storeWatcher.close();
                        startRecording(revision + 1);
                        SimMember at = member;
                        if (at != null) {
                            storeWatcher = at.member()
                                    .store()
                                    .watches(ZooKeeperModule.NUMBER)
                                    .open(CHANGES, revision + 1, true, true, false, () -> {});
                            reportedZxid = tree(at).zxid();
                        }
                    }
                }
            }
        }

        /// Attaches the session through a member that has applied every change that the client has
        /// seen.
        private void reconnect() {
            Optional<SimMember> next =
                    recorder.anyMember(random).filter(each -> tree(each).zxid() >= seenZxid);
            if (next.isEmpty()) {
                later(random.nextLong(SECOND / 5), this::reconnect);
                return;
            }
            boolean isWrong = random.nextInt(10) == 0;
            ZooKeeperRequest request = new ZooKeeperRequest.AttachSession(
                    session.id, isWrong ? WRONG_PASSWORD : password, "client " + client);
            SessionAttachment before = attachment;
            send(client, next.get(), request, response -> {
                if (isOver) {
                    return;
                }
                if (response instanceof ZooKeeperResponse.Attached(var now, var _)) {
                    if (before != null && next.get().isUp() && random.nextInt(4) == 0) {
                        // Simulate a delayed request on the previous connection.
                        send(client, next.get(), requests.write(tree(next.get()), before), late -> {});
                    }
                    connected(next.get(), now);
                } else if (response == null || isWrong) {
                    later(random.nextLong(SECOND / 5), this::reconnect);
                } else {
                    over();
                }
            });
        }
    }
}
