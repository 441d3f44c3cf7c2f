package io.althing.node;

import io.althing.journal.JournalOptions;
import io.althing.raft.membership.MemberId;
import io.althing.store.index.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of one member.
///
/// @param clusterId the id of its cluster. A data directory of another cluster is refused
/// @param self the member's own id
/// @param bootstrap how the member joins the cluster; used only at the first start
/// @param clientUrls the URLs at which clients reach this member
/// @param commandMaxBytes the maximum size of an encoded command
/// @param featureLevelMax the highest [io.althing.store.cluster.FeatureLevel] that this member
///     supports
/// @param skippedSteps the commands that the recovery from a lost majority skips. A running member
///     ignores this list, because it must agree on a skip with the other members
public record MemberOptions(
        long clusterId,
        MemberId self,
        String name,
        BootstrapInfo bootstrap,
        List<String> clientUrls,
        Storage storage,
        Consensus consensus,
        Snapshots snapshots,
        StateCheck stateCheck,
        int commandMaxBytes,
        int featureLevelMax,
        List<ApplyStep> skippedSteps) {

    /// The settings of the journal and the store.
    ///
    /// @param directory the data directory
    /// @param journalDirectory the directory of the journal, which may be on another disk
    /// @param quota how much data the cluster accepts
    public record Storage(
            Path directory, Path journalDirectory, JournalOptions journal, StoreOptions store, StorageQuota quota) {}

    /// The settings of elections, and of changes of the leader and the membership.
    ///
    /// @param heartbeat the interval between the leader's heartbeats
    /// @param electionTimeout a follower that hears nothing from a leader starts an election after
    ///     one to two times this duration
    /// @param connectedMin how long a majority must have been connected before a member may be
    ///     added or removed; null to skip this check
    /// @param warmUp how long the member leaves the leadership and new clients to others after a
    ///     start
    public record Consensus(
            Duration heartbeat,
            Duration electionTimeout,
            @Nullable Duration connectedMin,
            WarmUp warmUp) {}

    /// When the journal is compacted, and how members that are behind it catch up.
    ///
    /// @param flushEntries the store is flushed, and the journal is compacted, after this many
    ///     entries
    /// @param catchUpEntries how many applied entries stay in the journal for members that are
    ///     slightly behind
    /// @param bytesPerSecond the bandwidth for all snapshots that this member sends to other
    ///     members; 0 for no limit
    public record Snapshots(long flushEntries, long catchUpEntries, long bytesPerSecond) {}

    /// The settings of [io.althing.node.maintenance.StateHashCheck].
    ///
    /// @param interval how often the members' state hashes are compared; zero for never
    /// @param checksInitialState whether the member serves clients only after a majority has
    ///     confirmed its state hash
    /// @param checksPromises whether [io.althing.node.recovery.PromiseCheck] runs. Only the simulator
    ///     turns it off, to repeat the scripts that were recorded without its messages
    public record StateCheck(Duration interval, boolean checksInitialState, boolean checksPromises) {
        public StateCheck(Duration interval, boolean checksInitialState) {
            this(interval, checksInitialState, true);
        }
    }

    public MemberOptions {
        clientUrls = List.copyOf(clientUrls);
    }

    /// The settings of [io.althing.node.maintenance.WarmUpMonitor].
    ///
    /// @param time how long a member must have followed the log to be warm. Zero turns the warm-up
    ///     off: the member then neither waits nor takes the place of a member that does
    /// @param busyChangesPerSecond the rate of new revisions from which the cluster counts as busy
    public record WarmUp(Duration time, int busyChangesPerSecond) {
        public static final WarmUp OFF = of(Duration.ZERO);

        /// Returns the settings of real members. Below 500 changes a second, a cold member keeps up
        /// easily, and the log would hardly make its JVM optimize a method, which takes thousands
        /// of calls.
        public static WarmUp of(Duration time) {
            return new WarmUp(time, 500);
        }
    }

    /// A member and its address.
    ///
    /// @param peerUrls where the other members reach it, as `http://host:port`
    public record InitialMember(MemberId id, List<String> peerUrls) {
        public InitialMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// Returns how long a learner may take to catch up after its promotion was requested.
    public long promotionNanos() {
        return Math.max(1_000_000_000L, consensus.electionTimeout().toNanos());
    }

    /// Returns the timeout of a request. As in etcd, it is 5 s plus two election timeouts.
    public long requestTimeoutNanos() {
        return Duration.ofSeconds(5).toNanos() + 2 * consensus.electionTimeout().toNanos();
    }
}
