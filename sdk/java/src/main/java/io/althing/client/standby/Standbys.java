package io.althing.client.standby;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.KnownStandby;
import io.althing.api.v1.PromoteStandbyRequest;
import io.althing.api.v1.PromoteStandbyResponse;
import io.althing.api.v1.RejoinStandbyRequest;
import io.althing.api.v1.StandbyProgress;
import io.althing.api.v1.StandbyStatusRequest;
import io.althing.api.v1.StandbyStatusResponse;
import io.althing.api.v1.StandbysGrpc;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Shows the role of a cluster among its sites, and promotes a standby. docs/operate/standby.md
/// describes the procedures. All calls except [#status] need the role `root`.
public final class Standbys {
    private static final Mapping<StandbyStatusResponse, Status> STATUS = Mapping.of(
                    StandbyStatusResponse.class, Status.class)
            .using(Mapping.of(StandbyProgress.class, Progress.class).copy("completeUntil", "completeMillis"))
            .using(Mapping.of(KnownStandby.class, Known.class).copy("silence", "silentMillis"));
    private static final Mapping<PromoteStandbyResponse, Promoted> PROMOTED = Mapping.of(
                    PromoteStandbyResponse.class, Promoted.class)
            .copy("hasLostNothing", "lostNothing")
            .copy("completeUntil", "completeMillis");

    /// Longer than a promotion waits for its primary and, by default, for locks.
    private static final Duration PROMOTION_TIMEOUT = Duration.ofMinutes(10);

    /// The role of a cluster.
    public enum Role {
        PRIMARY,
        STANDBY,
        /// The cluster was the primary, and has stopped accepting writes.
        RETIRED
    }

    /// The state of a cluster, as one member knows it.
    ///
    /// @param cluster the id of the cluster, in hexadecimal
    /// @param source the member's `--standby-of`; empty if it has none
    /// @param primaryUrls where clients must write; empty for a primary
    /// @param progress present for a standby
    /// @param standbys the standbys that have read from this cluster within the last day
    /// @param isOldPrimaryUnconfirmed whether the cluster was promoted, and the old primary may
    ///     still accept writes
    /// @param lockWait the default for the `lockWait` of [Standbys#promote]
    public record Status(
            Role role,
            String cluster,
            long revision,
            String source,
            List<String> primaryUrls,
            Optional<Progress> progress,
            List<Known> standbys,
            boolean isOldPrimaryUnconfirmed,
            Duration lockWait) {

        public Status {
            primaryUrls = List.copyOf(primaryUrls);
            standbys = List.copyOf(standbys);
        }
    }

    /// How far a standby has followed its primary.
    ///
    /// @param lag how far it is behind its source at most; empty until it has a copy from there
    /// @param completeUntil it has all writes that the primary acknowledged before this time
    /// @param missingRevisions how many revisions the source is known to have and the standby lacks
    /// @param index the last entry of the primary's log that it has applied
    /// @param checkedIndex the last entry after which both clusters had the same state hash
    /// @param mismatches how often the state hashes have differed
    /// @param problem why it makes no progress; empty if it does
    /// @param copyBytes the size of the full copy that it is receiving; 0 if there is none
    public record Progress(
            boolean hasData,
            Optional<Duration> lag,
            Optional<Instant> completeUntil,
            long missingRevisions,
            long index,
            long checkedIndex,
            boolean isDiverged,
            long mismatches,
            String problem,
            long copyBytes,
            long copyReceivedBytes) {}

    /// A standby as its primary knows it.
    ///
    /// @param lag its lag at its last report; empty if it had no copy
    /// @param silence the time since that report
    public record Known(String cluster, List<String> clientUrls, Optional<Duration> lag, Duration silence) {

        public Known {
            clientUrls = List.copyOf(clientUrls);
        }
    }

    /// The result of a promotion.
    ///
    /// @param lastRevision the last revision before the promotion
    /// @param completeUntil the writes that the old primary acknowledged later may be lost
    /// @param revision the revision from which the cluster continues
    public record Promoted(boolean hasLostNothing, long lastRevision, Optional<Instant> completeUntil, long revision) {}

    private final Rpc rpc;

    public Standbys(Rpc rpc) {
        this.rpc = rpc;
    }

    public Answer<Status> status() {
        return rpc.read(StandbysGrpc.getStatusMethod(), StandbyStatusRequest.getDefaultInstance(), STATUS);
    }

    /// Makes this standby the primary in a planned switch, which loses nothing. It fails unless the
    /// primary retires, and all its writes arrive.
    public Answer<Promoted> switchOver() {
        return promote(PromoteStandbyRequest.getDefaultInstance());
    }

    /// Makes this standby or retired cluster the primary, even if writes are lost.
    ///
    /// @param lockWait how long the old primary must have been silent, so that its clients have
    ///     given up their locks; see [Status#lockWait]
    /// @param isDivergenceAccepted whether to promote even while the data differs from the
    ///     primary's
    public Answer<Promoted> promote(Duration lockWait, boolean isDivergenceAccepted) {
        return promote(PromoteStandbyRequest.newBuilder()
                .setMayLoseWrites(true)
                .setAcceptDivergence(isDivergenceAccepted)
                .setLockWaitMillis(lockWait.toMillis())
                .build());
    }

    private Answer<Promoted> promote(PromoteStandbyRequest request) {
        return rpc.waiting(PROMOTION_TIMEOUT.plusMillis(Math.max(0, request.getLockWaitMillis())))
                .write(StandbysGrpc.getPromoteMethod(), request, PROMOTED);
    }

    /// Makes a retired primary a standby, or lets a standby follow another cluster. A full copy
    /// from the member's `--standby-of` then replaces all data.
    public Answer<Boolean> rejoin() {
        return rpc.write(StandbysGrpc.getRejoinMethod(), RejoinStandbyRequest.getDefaultInstance(), answer -> true);
    }
}
