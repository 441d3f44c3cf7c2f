package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationProgress;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/// Follows the changes of the old system and of the cluster, each with a [NameFeed]. It holds the
/// names of the changed items until they are handled.
///
/// Clients write to the *active* side, and the *passive* side receives copies. The passive side is
/// followed too once the clients have moved. Sessions there may still hold locks, which have
/// placeholders on the active side, called *stand-ins*. A stand-in must be removed when its lock is
/// released.
final class Feeds implements AutoCloseable {
    /// The names that must be copied.
    final Set<ByteString> dirty = new TreeSet<>(Items.NAME_ORDER);

    /// The names that may have changed on the passive side.
    final Set<ByteString> suspects = new TreeSet<>(Items.NAME_ORDER);

    /// The names whose passive item may be more than an old copy. It is kept before it is replaced.
    final Set<ByteString> doubtful = new HashSet<>();

    /// The names that the follower has written to the source, and that its feed may yet report.
    final Set<ByteString> echoes = new HashSet<>();

    /// Whether only a comparison of all items can find out what the active side has changed.
    boolean needsCatchUp;

    /// Whether only a comparison of all items can find out what the passive side has changed.
    boolean needsComparison;

    private final ClusterSide cluster;
    private final NameFeed ofSource;
    private NameFeed ofCluster;
    private boolean isForward;
    private boolean watchesPassive;
    private boolean hasReadBacklog;
    private long activePosition;
    private long passivePosition;

    /// The position of the cluster's feed at the last mark.
    private long markedPosition;

    /// Opens the feeds at the positions of a progress.
    Feeds(Sides sides, MigrationProgress.Builder progress, boolean hasSwitched) throws IOException {
        this.cluster = sides.cluster();
        this.isForward = sides.isForward();
        this.watchesPassive = hasSwitched;
        this.ofCluster = cluster.changes(progress.getClusterPosition());
        this.ofSource = sides.source().changes(progress.getSourcePosition());
        this.markedPosition = ofCluster.position();
        this.needsCatchUp = !active().isResumed();
        this.needsComparison = hasSwitched && !passive().isResumed();
        this.activePosition = needsCatchUp ? 0 : active().position();
        this.passivePosition = passive().isResumed() ? passive().position() : 0;
    }

    boolean isForward() {
        return isForward;
    }

    private NameFeed active() {
        return isForward ? ofSource : ofCluster;
    }

    private NameFeed passive() {
        return isForward ? ofCluster : ofSource;
    }

    void takeActive(boolean isComplete) throws IOException {
        dirty.addAll(active().take(isComplete));
    }

    /// The first call reads all changes that happened while no follower ran.
    void takePassive(boolean isComplete) throws IOException {
        if (!watchesPassive) {
            return;
        }
        suspect(passive().take(isComplete || !hasReadBacklog));
        hasReadBacklog = true;
        if (isComplete) {
            echoes.clear();
        }
    }

    /// Takes the changes of the source's items that a write is about to replace.
    void takeBeforeWrite() throws IOException {
        suspect(ofSource.takeBeforeWrite());
    }

    private void suspect(Set<ByteString> changed) {
        suspects.addAll(changed);
        if (!isForward) {
            changed.stream().filter(name -> !echoes.contains(name)).forEach(doubtful::add);
        }
    }

    /// Returns whether the passive item of a name may exist nowhere else.
    boolean mustKeep(ByteString name) {
        return doubtful.contains(name) || !isForward && needsComparison;
    }

    /// Notes the positions up to which all changes are handled. The passive position stays before a
    /// stray write that is not saved yet, so that the next follower finds it again.
    void advance() {
        activePosition = dirty.isEmpty() && !needsCatchUp ? Math.max(1, active().position()) : activePosition;
        passivePosition = suspects.isEmpty() && doubtful.isEmpty() && !needsComparison && watchesPassive
                ? passive().position()
                : passivePosition;
    }

    /// Puts the positions into a progress. A new mark must cover them, because they mean nothing in
    /// another history.
    void writePositions(MigrationProgress.Builder progress) {
        progress.setSourcePosition(isForward ? activePosition : passivePosition)
                .setClusterPosition(isForward ? passivePosition : activePosition);
    }

    /// Returns whether a successor would need to compare all items, although a position is known.
    boolean hasFirstPosition(MigrationProgress.Builder progress) {
        return activePosition > 0 && (isForward ? progress.getSourcePosition() : progress.getClusterPosition()) == 0;
    }

    /// Notes that the cluster has stored a new mark.
    void marked() {
        markedPosition = ofCluster.position();
    }

    /// Reads the cluster's changes since the last mark again. A restore may have replaced them.
    void rewindCluster() {
        ofCluster = cluster.changes(markedPosition);
    }

    /// Turns the direction round, after all changes are copied.
    ///
    /// @param clusterPosition where the cluster's feed continues
    void reverse(long clusterPosition) {
        isForward = !isForward;
        echoes.clear();
        watchesPassive = true;
        ofCluster = cluster.changes(clusterPosition);
        markedPosition = clusterPosition;
        activePosition = 0;
        passivePosition = 0;
    }

    @Override
    public void close() {
        ofSource.close();
    }
}
