package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.node.MemberOptions;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.snapshot.SnapshotDelegation;
import io.althing.node.snapshot.SnapshotReceiver;
import io.althing.node.snapshot.SnapshotSender;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftInput;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends, receives and installs snapshots of the store. Used on the background thread only, unless
/// noted. Installation also uses the apply and the journal thread, in this order.
final class SnapshotManager {
    private static final System.Logger LOG = System.getLogger(SnapshotManager.class.getName());
    private static final long TICK_NANOS = 500_000_000L;
    private static final long RETRY_NANOS = 500_000_000L;

    /// The steps of installing a snapshot that involve other parts of the member.
    interface Installer {
        /// Replaces the store and returns the new one. Afterwards nothing uses the old store.
        /// Called on the apply thread.
        Store replaceStore(EngineDirectory.Staging staging);

        /// The journal was restarted after the snapshot. Called on the journal thread.
        void restarted(SnapshotMetadata point);

        /// Runs `task` once consensus has handled all inputs given to it so far.
        void afterPendingInputs(Runnable task);
    }

    private final Environment environment;
    private final Journal journal;
    private final JournalWriter writer;
    private final Supplier<Store> store;
    private final Consumer<RaftInput> core;
    private final Installer installer;
    private final LogRetention logRetention;
    private final MemberId self;
    private final Function<MemberId, String> names;
    private final SnapshotSender sender;
    private final SnapshotDelegation delegation;
    private final SnapshotReceiver receiver;
    private EngineDirectory.@Nullable Staging staging;
    private boolean isInstalling;

    SnapshotManager(
            Environment environment,
            Journal journal,
            JournalWriter writer,
            Supplier<Store> store,
            Consumer<RaftInput> core,
            Installer installer,
            LogRetention logRetention,
            MemberOptions options,
            Function<MemberId, String> names,
            long incarnation) {
        this.environment = environment;
        this.journal = journal;
        this.writer = writer;
        this.store = store;
        this.core = core;
        this.installer = installer;
        this.logRetention = logRetention;
        this.self = options.self();
        this.names = names;
        this.sender = new SnapshotSender(
                environment.monotonicClock(),
                environment.background(),
                incarnation,
                options.snapshots().bytesPerSecond(),
                this::sendMessage,
                this::sent);
        this.delegation =
                new SnapshotDelegation(incarnation, environment.peerNetwork()::send, new DelegationListener());
        this.receiver = new SnapshotReceiver(
                environment.engines()::stage,
                bytes -> environment.condition().disk().whyNoSpaceForCopy.apply(bytes),
                environment.peerNetwork()::send,
                this::received,
                names,
                environment.metrics().snapshotTransfers);
    }

    void start() {
        environment.background().schedule(TICK_NANOS, this::tick);
    }

    private void tick() {
        sender.tick();
        delegation.tick(sender, now());
        receiver.tick(now());
        start();
    }

    /// Has a snapshot sent to a peer that needs compacted entries, either by this member or by
    /// another one. Thread-safe.
    void send(RaftEffect.SendSnapshot send) {
        environment.background().execute(() -> {
            if (isInProgress(send.to(), send.indexMin())) {
                return;
            }
            if (!send.from().equals(self)) {
                logRetention.begin(send.to(), send.indexMin());
                delegation.delegate(send.to(), send.from(), send.term(), send.indexMin(), now());
            } else {
                sendFromHere(send.to(), send.term(), send.indexMin());
            }
        });
    }

    /// Returns whether a snapshot that is recent enough is already being sent to this peer. Such a
    /// transfer continues even if it was started in an earlier term.
    private boolean isInProgress(MemberId to, long indexMin) {
        return sender.indexInProgress(to) >= Math.max(1, indexMin);
    }

    private void sendFromHere(MemberId to, long term, long indexMin) {
        // Flush first, so that the checkpoint blocks the apply thread only briefly.
        StoreFlusher.flush(store.get());
        environment.apply().execute(() -> checkpoint(to, term, indexMin));
    }

    private void checkpoint(MemberId to, long term, long indexMin) {
        Store current = store.get();
        AppliedPosition applied = current.applied();
        if (applied.index() < indexMin) {
            environment.background().execute(() -> delegation.transferEnded(to, 0, false));
            return;
        }
        SnapshotMetadata point = new SnapshotMetadata(
                new LogPosition(applied.term(), applied.index()), Configuration.decode(applied.configuration()));
        logRetention.begin(to, applied.index());
        Engine.Checkpoint checkpoint = current.engine().checkpoint();
        environment.background().execute(() -> {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=snapshot_sending to={0} term={1} at={2}",
                    names.apply(to),
                    Long.toString(term),
                    point.position());
            environment.metrics().snapshotTransfers.sending(to, now());
            sender.begin(to, term, point, checkpoint);
        });
    }

    private void sendMessage(MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.SnapshotChunk chunk) {
            environment.metrics().snapshotTransfers.sentBytes.add(chunk.bytes().length);
        }
        environment.peerNetwork().send(to, message);
    }

    private void sent(MemberId to, long index, boolean isDelivered) {
        environment.metrics().snapshotTransfers.sent(to, index, isDelivered, now());
        delegation.transferEnded(to, index, isDelivered);
        ended(to, index, isDelivered);
    }

    /// Receives the progress of the snapshots that other members send on behalf of this leader.
    private final class DelegationListener implements SnapshotDelegation.Progress {
        @Override
        public void onSnapshotIndex(MemberId to, long index) {
            logRetention.begin(to, index);
        }

        @Override
        public void finished(MemberId to, long index, boolean isDelivered) {
            ended(to, index, isDelivered);
        }
    }

    /// Reports the end of a transfer to Raft. A failure is reported with a delay, because Raft then
    /// sends the next snapshot, and a busy peer must not be flooded with attempts.
    private void ended(MemberId to, long index, boolean isDelivered) {
        logRetention.end(to, isDelivered, now());
        RaftInput.SnapshotSent event = new RaftInput.SnapshotSent(to, index, isDelivered);
        if (isDelivered) {
            core.accept(event);
        } else {
            environment.background().schedule(RETRY_NANOS, () -> core.accept(event));
        }
    }

    /// Handles a message that belongs to a snapshot transfer. Thread-safe.
    void on(MemberId from, PeerMessage.SnapshotTransfer message) {
        if (message instanceof PeerMessage.SnapshotChunk chunk) {
            environment.metrics().snapshotTransfers.receivedBytes.add(chunk.bytes().length);
        }
        environment.background().execute(() -> {
            switch (message) {
                case PeerMessage.SnapshotAck ack -> sender.onAck(from, ack);
                case PeerMessage.SnapshotProgress event -> delegation.onProgress(from, event, now());
                case PeerMessage.SnapshotRequest order -> {
                    delegation.accept(from, order);
                    if (!isInProgress(order.to(), order.indexMin())) {
                        sendFromHere(order.to(), order.term(), order.indexMin());
                    }
                }
                case PeerMessage.SnapshotBegin begin -> begin(from, begin);
                case PeerMessage.SnapshotChunk chunk -> receiver.chunk(from, chunk, now());
                case PeerMessage.SnapshotEnd end -> receiver.end(from, end, now());
            }
        });
    }

    private void begin(MemberId from, PeerMessage.SnapshotBegin begin) {
        if (staging == null && !isInstalling) {
            receiver.begin(from, begin, now());
        } else {
            environment.peerNetwork().send(from, SnapshotSender.rejected(begin.transferId()));
        }
    }

    void disconnected(MemberId peer) {
        environment.background().execute(() -> {
            delegation.onDisconnected(peer);
            receiver.onDisconnected(peer);
        });
    }

    private void received(SnapshotMetadata point, EngineDirectory.Staging received, long beganAtNanos) {
        environment.metrics().snapshotTransfers.receive.observe(now() - beganAtNanos);
        staging = received;
        core.accept(new RaftInput.SnapshotReceived(point));
        // Discard the snapshot if Raft does not request its installation. No other snapshot is accepted until this
        // one is discarded or installed, so the installed snapshot is always the one that Raft requested.
        installer.afterPendingInputs(() -> environment.background().execute(this::discard));
    }

    /// Installs the received snapshot at `point`, as Raft has requested. Thread-safe.
    void install(SnapshotMetadata point) {
        environment.background().execute(() -> {
            EngineDirectory.Staging toInstall = staging;
            if (toInstall == null) {
                throw new IllegalStateException("there is no received snapshot to install at " + point.position());
            }
            staging = null;
            isInstalling = true;
            environment.metrics().snapshotsInstalling.incrementAndGet();
            environment.apply().execute(() -> install(point, toInstall));
        });
    }

    private void install(SnapshotMetadata point, EngineDirectory.Staging toInstall) {
        AppliedPosition applied = installer.replaceStore(toInstall).applied();
        if (applied.index() != point.position().index()
                || applied.term() != point.position().term()) {
            throw new IllegalStateException("the snapshot was announced with position " + point.position() + " but has "
                    + applied.term() + "/" + applied.index());
        }
        environment.background().execute(() -> isInstalling = false);
        writer.runAfterSync(() -> {
            journal.reset(point);
            LOG.log(System.Logger.Level.INFO, "event=snapshot_installed at={0}", point.position());
            core.accept(new RaftInput.SnapshotInstalled(point));
            installer.restarted(point);
            environment.metrics().snapshotTransfers.installed.increment();
            environment.metrics().snapshotsInstalling.decrementAndGet();
        });
    }

    private void discard() {
        if (staging != null) {
            staging.close();
            staging = null;
        }
    }

    void stop() {
        discard();
    }

    private long now() {
        return environment.monotonicClock().nanoTime();
    }
}
