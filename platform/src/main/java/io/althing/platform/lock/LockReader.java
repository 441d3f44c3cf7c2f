package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.SessionClient;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.auth.LeaseOwner;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.query.ChangeScan;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The context in which one request reads locks. It counts the work, and builds the parts of
/// messages that all kinds of lock share. Not thread-safe.
public final class LockReader {
    /// The work of reading a row's value, compared with reading only its key.
    public static final int VALUE_WORK = 10;

    private static final int TEXT_BYTES_MAX = 200;

    /// Matches names such as `/locks/job`, `job.lock`, `ElectorLock` and `db/leader`, but not `block`.
    private static final Pattern LOCK_NAME = Pattern.compile(
            "(?i:(^|[/:._-])(shedlock|locks?|mutex|mutexes|elections?)[/:])|(^|[^bcBC])lock$|Lock$|(?i:leader$)");

    private final Scope scope;
    private final RevisionTimes times;
    private final long nowMillis;
    private final int claimsMax;
    private long work;

    LockReader(Scope scope, RevisionTimes times, long nowMillis, int claimsMax) {
        this.scope = scope;
        this.times = times;
        this.nowMillis = nowMillis;
        this.claimsMax = claimsMax;
    }

    /// Returns whether a name says that its key is a lock. This is the only sign of a lock that
    /// consists of one key, because registrations of services are such keys too.
    public static boolean suggestsLock(String name) {
        return LOCK_NAME.matcher(name).find();
    }

    /// Returns the beginning of a value that a client has written, as text.
    public static String text(Bytes value) {
        return new String(value.array(), 0, Math.min(value.length(), TEXT_BYTES_MAX), StandardCharsets.UTF_8);
    }

    /// Begins the message for a lock.
    public static HeldLock.Builder lock(LockSource source, Bytes name, String recipe) {
        return HeldLock.newBuilder()
                .setKind(source.kind().getKind())
                .setName(ByteStrings.toByteString(name))
                .setRecipe(recipe);
    }

    public Scope scope() {
        return scope;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /// Returns the maximum number of holders, and also of waiters, in the message for one lock.
    public int claimsMax() {
        return claimsMax;
    }

    /// Counts work, in units of one key that was read.
    public void charge(int units) {
        work += units;
        WorkScope.steps(units);
    }

    long work() {
        return work;
    }

    /// Returns approximately when a revision was written; 0 if that is not known.
    public long timeOf(long revision) {
        return times.firstSeenMillis(revision, nowMillis);
    }

    /// Describes the client that has granted a lease. Only its user is stored.
    public SessionClient.Builder clientOf(long lease) {
        return SessionClient.newBuilder()
                .setUser(LeaseOwner.decode(scope.store().ownerOf(lease)).user());
    }

    /// Describes the client that has written a version of a row. Only its user is stored, and only
    /// for the rows whose changes have authors.
    public SessionClient.Builder writerOf(int keyspace, Bytes key, long revision) {
        try (ChangeScan scan = scope.store().scanChanges(keyspace)) {
            scan.seek(key, revision);
            ChangeAuthor author = scan.next() instanceof ChangeScan.Change change
                            && change.revision() == revision
                            && change.key().equals(key)
                    ? scan.authorOf(change)
                    : null;
            return SessionClient.newBuilder().setUser(author == null ? "" : author.user());
        }
    }

    /// Completes a lock with the numbers of its claimants, and describes the first of them.
    public <T> HeldLock withClaims(
            HeldLock.Builder lock, List<T> holders, List<T> waiting, Function<T, LockClaim.Builder> describe) {
        holders.stream().limit(claimsMax).map(describe).forEach(lock::addHolders);
        waiting.stream().limit(claimsMax).map(describe).forEach(lock::addWaiting);
        charge(VALUE_WORK * (lock.getHoldersCount() + lock.getWaitingCount()));
        return lock.setHoldersTotal(holders.size())
                .setWaitingTotal(waiting.size())
                .build();
    }

    /// Returns how many claimants at the head of a queue hold its lock: the first one, or all
    /// readers before the first writer.
    public static <T> int holdersIn(List<T> queue, Predicate<T> isShared) {
        return Math.min(queue.size(), Math.max(1, (int)
                queue.stream().takeWhile(isShared).count()));
    }
}
