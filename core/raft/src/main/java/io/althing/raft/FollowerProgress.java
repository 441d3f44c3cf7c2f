package io.althing.raft;

/// What the leader knows about one peer's log. Not thread-safe. The peer is in one of three states:
///
/// - PROBE: the leader does not know where the two logs match, and searches with one message at a
///   time.
/// - REPLICATE: the match is known, and the leader sends entries without waiting for each reply.
/// - SNAPSHOT: the peer needs entries that are already compacted. No entries are sent until the
///   snapshot has arrived or failed.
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

    /// Returns the highest index up to which the peer's log is known to be durable and equal to the
    /// leader's log.
    public long matchIndex() {
        return matchIndex;
    }

    /// The next index to send.
    public long nextIndex() {
        return nextIndex;
    }

    /// Returns the number of the latest round of heartbeats that the peer has acknowledged. The
    /// leader uses these rounds to confirm reads; see [PendingReads].
    public long ackedRound() {
        return ackedRound;
    }

    public void acknowledgeRound(long round) {
        ackedRound = Math.max(ackedRound, round);
    }

    public boolean isRecentlyActive() {
        return isRecentlyActive;
    }

    /// Returns whether the peer was active in the current or the previous interval between quorum
    /// checks. The previous interval counts because, right after a check, no peer has been active
    /// yet.
    boolean isReachable() {
        return isRecentlyActive || wasActiveBefore;
    }

    public void active(boolean isActive) {
        wasActiveBefore = isRecentlyActive;
        isRecentlyActive = isActive;
    }

    /// Records that the peer has responded to an append or a heartbeat.
    void responded() {
        active(true);
        hasResponded = true;
    }

    /// Records that the connection to the peer has broken.
    void disconnected() {
        hasResponded = false;
        lost();
    }

    /// Returns whether a snapshot would probably reach the peer. This is stricter than being
    /// active: for the quorum check, a peer also counts as active before its first response, and
    /// for a while after its connection has broken.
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

    /// Records that entries up to `lastIndex` were sent. While probing, a message without entries
    /// also counts as the one outstanding probe.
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

    /// Records that the peer's log durably matches the leader's up to `index`. Returns whether
    /// `matchIndex` has risen.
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

    /// Records that the peer has rejected an append, and restarts the search for the match at
    /// `candidateIndex`.
    ///
    /// This can lower `matchIndex`. Otherwise a learner that has lost its disk would reject every
    /// message forever.
    public void rejected(long candidateIndex) {
        nextIndex = Math.max(1, candidateIndex + 1);
        matchIndex = Math.min(matchIndex, candidateIndex);
        becomeProbe();
    }

    /// Assumes that all messages in flight are lost, so that their entries are sent again.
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

    /// Records the end of a snapshot transfer: either the snapshot at `index` was delivered, or it
    /// could not be sent.
    public void snapshotEnded(long index, boolean isDelivered) {
        if (state == State.SNAPSHOT) {
            hasSnapshotFailed = !isDelivered;
            if (isDelivered) {
                nextIndex = Math.max(nextIndex, index + 1);
            }
            becomeProbe();
            // Do not probe before the next heartbeat. The peer does not answer while it installs the snapshot, and
            // confirms by itself afterwards.
            isProbeSent = true;
        }
    }
}
