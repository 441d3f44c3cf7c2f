package io.althing.raft;

/// What a leader knows about one peer's log. Used by the leader's thread only.
///
/// PROBE: the match is unknown, and one message at a time looks for it. REPLICATE: the match is
/// known, and messages are pipelined. SNAPSHOT: the peer needs entries that the log no longer has;
/// nothing is sent until the snapshot has arrived or failed.
public final class FollowerProgress {
    public enum State {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    private final InflightAppends inflightAppends;
    private State state = State.PROBE;
    private long matchIndex;
    private long nextIndex;
    private long ackedRound;
    private long sentCommitIndex;
    private boolean isProbeSent;
    private boolean isFetching;
    private boolean isRecentlyActive;
    private boolean wasActiveBefore;
    private boolean hasResponded;
    private boolean hasSnapshotFailed;

    public FollowerProgress(long nextIndex, int inflightMaxMessages, long inflightMaxBytes) {
        this.nextIndex = nextIndex;
        this.inflightAppends = new InflightAppends(inflightMaxMessages, inflightMaxBytes);
    }

    public State state() {
        return state;
    }

    /// The highest index that is known to be durable at the peer and equal to the leader's.
    public long matchIndex() {
        return matchIndex;
    }

    /// The next index to send.
    public long nextIndex() {
        return nextIndex;
    }

    /// The highest confirmation round the peer has acknowledged.
    public long ackedRound() {
        return ackedRound;
    }

    public void acknowledgeRound(long round) {
        ackedRound = Math.max(ackedRound, round);
    }

    public boolean isRecentlyActive() {
        return isRecentlyActive;
    }

    /// Whether it was active since the last check of the quorum, or in the interval before: right
    /// after a check no peer has been active yet.
    boolean isReachable() {
        return isRecentlyActive || wasActiveBefore;
    }

    public void active(boolean isActive) {
        wasActiveBefore = isRecentlyActive;
        isRecentlyActive = isActive;
    }

    /// The peer has responded to an append or a heartbeat.
    void responded() {
        active(true);
        hasResponded = true;
    }

    /// The connection to the peer broke.
    void disconnected() {
        hasResponded = false;
        lost();
    }

    /// Whether a snapshot is likely to arrive. For the check of the quorum, a peer also counts as
    /// active before its first response, and for a while after its connection broke.
    boolean canReceiveSnapshot() {
        return isRecentlyActive && hasResponded;
    }

    /// The highest commit index the peer has been sent.
    public long sentCommitIndex() {
        return sentCommitIndex;
    }

    public void commitSent(long index) {
        sentCommitIndex = Math.max(sentCommitIndex, index);
    }

    /// Returns whether nothing may be sent now.
    public boolean isPaused() {
        return switch (state) {
            case PROBE -> isProbeSent || isFetching;
            case REPLICATE -> inflightAppends.isFull() || isFetching;
            case SNAPSHOT -> true;
        };
    }

    /// Entries up to `lastIndex` were sent; while probing, an empty message counts too.
    public void sent(long lastIndex, int sizeBytes) {
        switch (state) {
            case PROBE -> isProbeSent = true;
            case REPLICATE -> {
                if (sizeBytes > 0) {
                    inflightAppends.add(lastIndex, sizeBytes);
                    nextIndex = lastIndex + 1;
                }
            }
            case SNAPSHOT -> {}
        }
    }

    public void fetching(boolean isOn) {
        isFetching = isOn;
    }

    public boolean isFetching() {
        return isFetching;
    }

    /// The peer's log durably matches up to `index`. Returns whether `matchIndex` has risen.
    public boolean matched(long index) {
        boolean hasRisen = index > matchIndex;
        matchIndex = Math.max(matchIndex, index);
        inflightAppends.acknowledge(index);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        switch (state) {
            case PROBE -> {
                state = State.REPLICATE;
                nextIndex = matchIndex + 1;
                inflightAppends.clear();
                isProbeSent = false;
            }
            case REPLICATE, SNAPSHOT -> {}
        }
        return hasRisen;
    }

    /// The peer lacks the entry before the next one to send: the search for the match restarts, not
    /// after `candidateIndex`.
    ///
    /// This holds even below the known match. Otherwise a learner that lost its disk would reject
    /// every message for ever.
    public void rejected(long candidateIndex) {
        nextIndex = Math.max(1, candidateIndex + 1);
        matchIndex = Math.min(matchIndex, candidateIndex);
        becomeProbe();
    }

    /// What was in flight is probably lost.
    public void lost() {
        if (state == State.REPLICATE) {
            nextIndex = matchIndex + 1;
            becomeProbe();
        } else {
            isProbeSent = false;
        }
        isFetching = false;
    }

    private void becomeProbe() {
        state = State.PROBE;
        isProbeSent = false;
        inflightAppends.clear();
    }

    /// Allows the next probe.
    public void probeAgain() {
        isProbeSent = false;
    }

    /// Returns whether the last snapshot could not be delivered.
    public boolean hasSnapshotFailed() {
        return hasSnapshotFailed;
    }

    public void snapshotStarted() {
        state = State.SNAPSHOT;
        inflightAppends.clear();
        isFetching = false;
    }

    /// The snapshot at `index` has arrived, or could not be sent.
    public void snapshotEnded(long index, boolean isDelivered) {
        if (state == State.SNAPSHOT) {
            hasSnapshotFailed = !isDelivered;
            if (isDelivered) {
                nextIndex = Math.max(nextIndex, index + 1);
            }
            becomeProbe();
            // The peer confirms once it has installed the snapshot; probing before that, or before
            // the next heartbeat, is useless.
            isProbeSent = true;
        }
    }
}
