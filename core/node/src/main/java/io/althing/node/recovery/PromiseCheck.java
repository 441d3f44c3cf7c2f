package io.althing.node.recovery;

import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.RunPromise;
import io.althing.node.environment.Standing;
import io.althing.raft.Promise;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Notices that a member runs on an old copy of its data directory, as after the revert of a virtual
/// machine. Such a member has forgotten votes and acknowledgements, and could elect a leader that
/// lacks committed writes. Used on the core thread only, unless noted.
///
/// - Each member remembers the latest [Promise] of every peer, also across restarts. It learns the
///   promises from Raft's messages, and from a report that peers send after each change.
/// - Whenever a peer connects, the two members exchange what they remember of each other. Each
///   checks that against its own [RunHistory]. Raft gets the peer's messages only afterwards.
/// - After a start, the member waits for that exchange with all other voters before Raft gets any
///   message. Otherwise it could vote for one peer before another peer reveals that the data is
///   old. It waits for at most an election timeout, and not for a voter that refuses connections.
/// - A member that has forgotten a promise abstains until it has rejoined: see [RaftInput.Abstain].
///
/// The check needs a peer that has heard from the member after the copy was taken. To all other
/// peers, the member looks as if it had only been stopped since then.
public final class PromiseCheck {
    private static final System.Logger LOG = System.getLogger(PromiseCheck.class.getName());

    /// The pause between two updates of the file. A peer's promise is durable here within a second.
    private static final long SAVE_NANOS = 400_000_000L;

    private static final long WARNING_NANOS = 30_000_000_000L;

    /// The other parts of the member.
    public interface Host {
        void step(RaftInput input);

        MembershipState membership();

        String nameOf(MemberId member);

        /// Returns the sequence number of the last write that was handed to the journal.
        long submittedSequence();

        long durableSequence();

        /// Returns Raft's status at the time of the write with [#submittedSequence].
        Raft.RaftStatus submittedStatus();
    }

    /// The exchange with one peer, since the peer last connected.
    private static final class Exchange {
        final HeldMessages held = new HeldMessages();
        long nonce;
        long echo;

        /// Whether the peer has echoed the nonce, and so has checked what this member remembers.
        boolean isComplete;

        /// Whether the peer's messages wait until the exchange is complete. They need not if the
        /// exchange has begun only because the feature level rose during a connection.
        boolean isRequired;

        /// The run from which the peer's messages come.
        RunPromise peerRun = RunPromise.NONE;

        /// The promise that the peer remembers of this member.
        RunPromise remembered = RunPromise.NONE;

        /// What the peer remembered when this member last rejoined, and what therefore no longer matters.
        RunPromise settled = RunPromise.NONE;

        boolean isPeerAbstaining;

        PeerMessage.@Nullable PromiseReport lastSent;
    }

    private final Raft raft;
    private final Environment environment;
    private final Host host;
    private final PromiseFile file;
    private final TreeMap<MemberId, RunPromise> peers;
    private final TreeMap<MemberId, Exchange> exchanges = new TreeMap<>();

    /// The voters for whose report this member waits after its start, until `awaitedUntilNanos`.
    private final Set<MemberId> awaited = new TreeSet<>();

    private final long awaitedUntilNanos;
    private RunHistory history;
    private long lastNonce;
    private long nextWarningNanos;
    private boolean hasStopped;

    /// This run, with the promise that is known to be durable.
    private RunPromise durable;

    /// The promise that is durable once the write with `pendingSequence` is.
    private Promise pending;

    private long pendingSequence;

    /// Written on the core thread, and saved on another.
    private volatile PromiseFile.Content content;

    /// Records the start of a new run in the data directory.
    ///
    /// @param runId a random number
    public PromiseCheck(
            Raft raft, Environment environment, DataDirectory directory, Host host, long runId, long electionNanos) {
        this.raft = raft;
        this.environment = environment;
        this.host = host;
        PromiseFile.Content stored = PromiseFile.read(environment.disk(), directory);
        Raft.RaftStatus status = raft.status();
        this.history = stored.own().started(runId, Promise.of(status), status.last());
        this.peers = new TreeMap<>(stored.peers());
        this.durable = history.runs().getLast().start();
        this.pending = durable.promise();
        this.lastNonce = runId;
        this.hasStopped = stored.hasStopped();
        this.content = snapshot();
        this.file = new PromiseFile(environment.disk(), directory, content);
        this.nextWarningNanos = environment.monotonicClock().nanoTime();
        this.awaitedUntilNanos = nextWarningNanos + electionNanos;
    }

    /// Call this before Raft gets its first input.
    public void start() {
        if (hasStopped) {
            // The cause may no longer show, for example because the leader would now send a snapshot.
            environment.fatalErrorHandler().rejectedByPeers(DivergedHistory.STOPPED_BEFORE);
            return;
        }
        Raft.RaftStatus status = raft.status();
        for (MemberId member : status.configuration().members()) {
            if (!member.equals(status.self())
                    && status.configuration().isVoter(member)
                    && exchange(member) instanceof Exchange exchange) {
                exchange.isRequired = true;
                awaited.add(member);
            }
        }
        if (history.isAbstaining()) {
            host.step(new RaftInput.Abstain(++lastNonce));
        }
        saveRegularly();
    }

    private PromiseFile.Content snapshot() {
        return new PromiseFile.Content(history, peers, hasStopped);
    }

    private void saveRegularly() {
        environment.journalEnd().schedule(SAVE_NANOS, () -> {
            file.write(content);
            saveRegularly();
        });
    }

    /// Saves the state for the last time. Call this on the thread of the file, after the core thread
    /// has ended.
    public void close() {
        file.close(snapshot());
    }

    /// Returns the exchange with a peer, or null if the peer may not understand the reports.
    private @Nullable Exchange exchange(MemberId peer) {
        Exchange known = exchanges.get(peer);
        if (known != null) {
            return known;
        }
        // After a crash, the store can have an older feature level than the cluster.
        MembershipState membership = host.membership();
        boolean understands = peers.containsKey(peer)
                || membership.featureLevel() >= FeatureLevel.THIRD
                        && membership.member(peer.value()) instanceof MemberRecord member
                        && member.featureLevel() >= FeatureLevel.THIRD;
        return understands ? open(peer) : null;
    }

    private Exchange open(MemberId peer) {
        var exchange = new Exchange();
        exchange.nonce = ++lastNonce;
        exchanges.put(peer, exchange);
        return exchange;
    }

    /// Begins a new exchange with a peer that has connected, because it may have been reverted. If its
    /// memory was reverted too, it has not even restarted.
    public void accepted(MemberId peer) {
        if (exchange(peer) instanceof Exchange exchange) {
            exchange.nonce = ++lastNonce;
            exchange.isComplete = false;
            exchange.isRequired = true;
            report(peer, exchange);
        }
    }

    /// Stops waiting for a peer whose port refuses connections.
    public void peerDown(MemberId peer) {
        if (awaited.remove(peer)) {
            releaseHeld();
        }
    }

    /// Passes a peer's message to Raft, now or after the exchange with that peer.
    public void received(MemberId from, RaftMessage message) {
        if (hasStopped) {
            return;
        }
        Exchange exchange = exchanges.get(from);
        if (exchange == null || !exchange.isRequired) {
            host.step(new RaftInput.Received(from, message));
        } else if (exchange.isComplete && awaited.isEmpty()) {
            deliver(from, exchange, message);
        } else {
            exchange.held.add(message);
            if (exchange.lastSent == null) {
                report(from, exchange);
            }
        }
    }

    private void deliver(MemberId from, Exchange exchange, RaftMessage message) {
        if (hasStopped) {
            return;
        }
        if (peers.get(from) instanceof RunPromise known && known.isSameRun(exchange.peerRun)) {
            remember(from, known, known.merge(raft.promiseIn(message)));
        }
        host.step(new RaftInput.Received(from, message));
    }

    private void releaseHeld() {
        exchanges.forEach((peer, exchange) -> {
            while (exchange.isComplete && awaited.isEmpty() && !exchange.held.isEmpty()) {
                deliver(peer, exchange, exchange.held.removeFirst());
            }
        });
    }

    public void received(MemberId from, PeerMessage.PromiseReport report) {
        Exchange exchange = exchanges.containsKey(from) ? exchanges.get(from) : open(from);
        exchange.echo = report.nonce();
        exchange.remembered = report.remembered();
        if (!history.isAbstaining() && standing(exchange) instanceof Standing.Abstaining) {
            abstain(from, report.remembered());
        }
        boolean wasComplete = exchange.isComplete;
        exchange.isComplete = report.echo() == exchange.nonce;
        if (exchange.isComplete && !wasComplete && mayHaveLastCopy(from, report.standing())) {
            stop(from);
        }
        if (exchange.isComplete && !hasStopped) {
            exchange.isRequired = true;
            exchange.peerRun = report.own();
            note(from, exchange, report);
            awaited.remove(from);
        }
        if (report.wantsReply() || wasComplete != exchange.isComplete) {
            report(from, exchange);
        }
        releaseHeld();
    }

    private Standing standing(Exchange exchange) {
        Raft.RaftStatus status = raft.status();
        Promise promise = Promise.of(status);
        history = history.reached(promise);
        RunPromise remembered = exchange.remembered.equals(exchange.settled) ? RunPromise.NONE : exchange.remembered;
        Standing standing = history.check(remembered, new RunHistory.Run(durable.merge(promise), status.last()));
        // The only voter elects itself at its start, and no majority could let it rejoin.
        boolean isSoleVoter = status.configuration().voters().equals(Set.of(status.self()));
        return standing instanceof Standing.Abstaining && isSoleVoter && !history.isAbstaining()
                ? new Standing.VotedSince(history.runs().getLast().logEnd())
                : standing;
    }

    private void abstain(MemberId witness, RunPromise forgotten) {
        LOG.log(
                System.Logger.Level.WARNING,
                "event=old_data_noticed peer=" + host.nameOf(witness) + " forgotten_term="
                        + forgotten.promise().term() + " forgotten_index="
                        + forgotten.promise().index()
                        + " note=\"this member runs on an old copy of its data directory. It does not vote until it has"
                        + " caught up with a leader that the others elect without it. If they cannot, run"
                        + " `ctl doctor`\"");
        nextWarningNanos = environment.monotonicClock().nanoTime() + WARNING_NANOS;
        history = history.abstaining();
        saveAtOnce();
        host.step(new RaftInput.Abstain(++lastNonce));
    }

    /// Notes that Raft has ended the abstention.
    public void rejoined(LogPosition barrier) {
        // A forgotten campaign can have a higher term than the barrier.
        exchanges.values().forEach(exchange -> exchange.settled = exchange.remembered);
        history = history.rejoined(barrier);
        saveAtOnce();
    }

    private void saveAtOnce() {
        content = snapshot();
        environment.journalEnd().execute(() -> file.write(content));
    }

    /// Records a peer's promise, unless the peer has forgotten an earlier one. That earlier promise is
    /// the evidence, and stays until the peer has rejoined.
    private void note(MemberId from, Exchange exchange, PeerMessage.PromiseReport report) {
        boolean isAbstaining = report.standing() instanceof Standing.Abstaining;
        if (isAbstaining && !exchange.isPeerAbstaining) {
            // The peer may have sent these votes and acknowledgements before it knew.
            exchange.held.clear();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=peer_has_old_data peer=" + host.nameOf(from) + " note=\"that member runs on an old copy of"
                            + " its data directory, and does not count until it has caught up\"");
        }
        exchange.isPeerAbstaining = isAbstaining;
        RunPromise known = peers.getOrDefault(from, RunPromise.NONE);
        if (!isAbstaining && (peers.containsKey(from) || peers.size() < PromiseFile.PEERS_MAX)) {
            remember(
                    from,
                    known,
                    known.isSameRun(report.own()) ? known.merge(report.own().promise()) : report.own());
        }
    }

    /// Records a peer's promise. New runs, terms and votes are rare, and a forgotten vote does the most
    /// harm, so they are saved at once.
    private void remember(MemberId peer, RunPromise before, RunPromise now) {
        peers.put(peer, now);
        if (!now.isSameRun(before)
                || now.promise().term() != before.promise().term()
                || now.promise().hasVoted() != before.promise().hasVoted()) {
            saveAtOnce();
        }
    }

    /// Returns whether this member has entries that the peer's vote should have protected, and none
    /// from a later leader. Comparing terms with the leader is not enough then: the leader may have
    /// been elected in the same term as the lost one, or may send a snapshot.
    private boolean mayHaveLastCopy(MemberId peer, Standing standing) {
        LogPosition last = raft.status().last();
        return standing instanceof Standing.VotedSince(var copyEnd)
                && !copyEnd.isAtLeastAsUpToDateAs(last)
                && last.term()
                        <= peers.getOrDefault(peer, RunPromise.NONE).promise().term();
    }

    private void stop(MemberId peer) {
        if (!hasStopped) {
            recordStop();
            environment.fatalErrorHandler().rejectedByPeers(DivergedHistory.possible(host.nameOf(peer)));
        }
    }

    /// Records that this member stops because its data may be the last copy of writes. It then refuses
    /// to run until an operator has chosen a history, which gives it a new data directory. This blocks
    /// until the record is durable.
    public void recordStop() {
        hasStopped = true;
        file.write(snapshot());
    }

    private void report(MemberId peer, Exchange exchange) {
        exchange.lastSent = new PeerMessage.PromiseReport(
                exchange.nonce,
                exchange.echo,
                !exchange.isComplete,
                durable,
                peers.getOrDefault(peer, RunPromise.NONE),
                standing(exchange));
        environment.peerNetwork().send(peer, exchange.lastSent);
    }

    /// Reports changes to the peers, and repeats the reports of incomplete exchanges.
    public void tick(long nowNanos) {
        advanceDurable();
        environment.metrics().elections.isAbstaining.set(history.isAbstaining());
        Set<Long> removed = host.membership().removed();
        peers.keySet().removeIf(peer -> removed.contains(peer.value()));
        exchanges.keySet().removeIf(peer -> removed.contains(peer.value()) && !isInConfiguration(peer));
        Raft.RaftStatus status = raft.status();
        // This opens the exchanges when the feature level has risen.
        status.configuration().members().stream()
                .filter(id -> !id.equals(status.self()))
                .forEach(this::exchange);
        exchanges.forEach((peer, exchange) -> {
            PeerMessage.PromiseReport last = exchange.lastSent;
            if (!exchange.isComplete
                    || last == null
                    || !last.own().equals(durable)
                    || !last.standing().equals(standing(exchange))) {
                report(peer, exchange);
            }
        });
        if (!awaited.isEmpty() && nowNanos - awaitedUntilNanos >= 0) {
            awaited.clear();
            releaseHeld();
        }
        if (!content.own().equals(history) || !content.peers().equals(peers)) {
            content = snapshot();
        }
        warnIfStuck(nowNanos);
    }

    private boolean isInConfiguration(MemberId peer) {
        return raft.status().configuration().members().contains(peer);
    }

    private void advanceDurable() {
        long durableSequence = host.durableSequence();
        if (durableSequence >= pendingSequence) {
            durable = durable.merge(pending);
            pending = Promise.of(host.submittedStatus());
            pendingSequence = host.submittedSequence();
        }
        if (durableSequence >= pendingSequence) {
            durable = durable.merge(pending);
        }
        history = history.reached(pending);
    }

    private void warnIfStuck(long nowNanos) {
        if (history.isAbstaining() && raft.status().leader() == null && nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_NANOS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=abstaining note=\"this member runs on an old copy of its data directory, and waits for a"
                            + " leader that a majority elects without it. Start the other members. If too few of them"
                            + " have their latest data, see 'When a member returns with old data' in"
                            + " docs/operate/members.md\"");
        }
    }
}
