package io.althing.protocol.redis.connection;

import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.KeyUse;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.Subscription;
import io.althing.store.data.Limit;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Implements `CLIENT TRACKING` for one connection. After the client has read a key, it receives
/// one message `invalidate` when that key next changes, at whichever member.
///
/// Each key is watched from the revision at which it was read, so no change is missed. A watch
/// starts only when the reply to the read is being sent. Otherwise the message could overtake the
/// reply, and the client would keep a stale value.
///
/// Use this class only on the connection's event loop.
final class KeyTracking {
    @Limit(
            of = "keys that CLIENT TRACKING follows for a connection",
            per = Limit.Per.CONNECTION,
            beyond = "the oldest key is invalidated",
            harmless = "the client reads it again")
    private static final int KEYS_MAX = 10_000;

    /// The estimated memory of one watch, without the name of its key.
    private static final int WATCH_BYTES = 1 << 10;

    /// A watch holds the name of its key in the key itself, and in both ends of its range.
    private static final int NAME_COPIES = 3;

    /// A stored value that is longer than this is not a short string, so it need not be decoded.
    private static final int DECODED_BYTES_MAX = 256;

    private enum Mode {
        OFF,
        ALL,
        OPTIN,
        OPTOUT
    }

    /// @param shortString the new value, as [KeyUse#ifShortString] returns it
    private record Change(long revision, @Nullable RedisValue shortString) {
        static final Change UNKNOWN = new Change(-1, null);
    }

    private final RedisSession session;
    private final RedisConnection connection;
    private final Map<RedisKey, Watch> watches =
            new TreeMap<>(Comparator.comparingInt(RedisKey::database).thenComparing(RedisKey::name));
    private final SequencedSet<Watch> oldestFirst = new LinkedHashSet<>();

    /// The results whose replies have not been sent yet. Other threads add to this queue.
    private final Queue<RedisResult> results = new ConcurrentLinkedQueue<>();

    /// The watches whose changes wait for the results of running commands.
    private final Set<Watch> undecided = new LinkedHashSet<>();

    private Mode mode = Mode.OFF;
    private boolean skipsOwnChanges;

    /// Whether `CLIENT CACHING` has reversed the mode for the next command or transaction.
    private boolean isReversed;

    private boolean isExecuting;
    private long sizeBytes;

    KeyTracking(RedisSession session, RedisConnection connection) {
        this.session = session;
        this.connection = connection;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /// Executes `CLIENT TRACKING`.
    void configure(RedisWords words) {
        words.requireForSubcommand(-3);
        var options = new HashSet<String>();
        for (int i = 3; i < words.size(); i++) {
            switch (words.option(i)) {
                case "optin", "optout", "noloop" -> options.add(words.option(i));
                case "bcast", "prefix", "redirect" ->
                    throw new CommandException("ERR Althing does not support the tracking option " + words.quoted(i)
                            + ": track the keys that the connection itself reads");
                default -> throw CommandException.syntax();
            }
        }
        switch (words.option(2)) {
            case "on" -> start(options);
            case "off" -> stop();
            default -> throw CommandException.syntax();
        }
    }

    private void start(Set<String> options) {
        Mode next = options.contains("optin") ? Mode.OPTIN : options.contains("optout") ? Mode.OPTOUT : Mode.ALL;
        if (!session.isResp3) {
            throw new CommandException("ERR tracking needs RESP3: send HELLO 3 first");
        } else if (options.contains("optin") && options.contains("optout")) {
            throw new CommandException("ERR You can't use both OPTIN and OPTOUT");
        } else if (mode != next && Set.of(Mode.OPTIN, Mode.OPTOUT).containsAll(List.of(mode, next))) {
            throw new CommandException("ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this"
                    + " client, and then re-enabling it with a different mode.");
        }
        mode = next;
        skipsOwnChanges = options.contains("noloop");
    }

    /// Turns tracking off, and forgets all keys.
    void stop() {
        mode = Mode.OFF;
        skipsOwnChanges = false;
        isReversed = false;
        List.copyOf(oldestFirst).forEach(Watch::close);
    }

    /// Executes `CLIENT CACHING`.
    void reverseForNextCommand(RedisWords words) {
        words.requireForSubcommand(3);
        if (mode == Mode.OFF) {
            throw new CommandException("ERR CLIENT CACHING can be called only when the client is in tracking mode"
                    + " with OPTIN or OPTOUT mode enabled");
        }
        Mode needed = switch (words.option(2)) {
            case "yes" -> Mode.OPTIN;
            case "no" -> Mode.OPTOUT;
            default -> throw CommandException.syntax();
        };
        if (mode != needed) {
            throw new CommandException("ERR CLIENT CACHING " + (needed == Mode.OPTIN ? "YES" : "NO")
                    + " is only valid when tracking is enabled in " + needed + " mode.");
        }
        isReversed = true;
    }

    /// Ends the effect of `CLIENT CACHING`.
    void commandPlanned() {
        isReversed = false;
    }

    /// Returns a plan that also records the keys which the operation uses, if tracking needs them.
    PlannedReply.Awaited observed(PlannedReply.Awaited plan) {
        boolean followsReads = mode != Mode.OFF && (mode == Mode.OPTIN) == isReversed;
        if (!followsReads && !skipsOwnChanges) {
            return plan;
        }
        return new PlannedReply.Awaited(
                plan.operation().tracked(),
                result -> {
                    results.add(followsReads ? result : withoutReads(result));
                    return plan.reply().apply(result);
                },
                plan.countsSubscribers());
    }

    private static RedisResult withoutReads(RedisResult result) {
        List<KeyUse> changes = result.uses().stream()
                .map(use -> new KeyUse(use.key(), false, use.isChanged(), false, null))
                .toList();
        return new RedisResult(result.isExecuted(), List.of(), result.revision(), changes);
    }

    /// Notes that commands of this connection have been passed to the cluster.
    void executionStarted() {
        isExecuting = true;
    }

    /// Starts to watch the keys that the commands have read. The caller must write their replies in
    /// the current task of the event loop; messages are sent in later tasks.
    void executionEnded() {
        isExecuting = false;
        for (RedisResult result = results.poll(); result != null; result = results.poll()) {
            for (KeyUse use : mode == Mode.OFF ? List.<KeyUse>of() : result.uses()) {
                follow(use, result.revision());
            }
        }
        List.copyOf(undecided).forEach(Watch::settle);
        undecided.clear();
    }

    private void follow(KeyUse use, long revision) {
        Watch watch = watches.get(use.key());
        if (watch != null && use.isChanged() && skipsOwnChanges) {
            watch.ownRevisions.add(revision);
        }
        // An existing watch has started earlier, so it reports the next change too.
        if (watch == null && use.isRead()) {
            if (use.isStale() && !skipsOwnChanges) {
                invalidate(use.key());
                return;
            }
            new Watch(use.key(), use.isStale() ? null : use.shortString()).open(revision + 1);
            if (watches.size() > KEYS_MAX) {
                Watch oldest = oldestFirst.getFirst();
                oldest.close();
                invalidate(oldest.key);
            }
        }
    }

    private void invalidate(RedisKey key) {
        // Use a new task, so that the replies that are being written come first.
        connection.execute(() -> {
            if (mode != Mode.OFF && session.isResp3) {
                connection.push(List.of(text("invalidate"), array(bulk(key.name()))));
            }
        });
    }

    /// Follows one key until its next change.
    private final class Watch implements ChangeFeed.Listener {
        private final RedisKey key;
        private final List<Change> changes = new ArrayList<>(0);

        /// The revisions of this connection's own changes that the watch has not seen yet.
        private final Set<Long> ownRevisions = new HashSet<>(0);

        private @Nullable RedisValue shortString;
        private @Nullable Subscription subscription;

        Watch(RedisKey key, @Nullable RedisValue shortString) {
            this.key = key;
            this.shortString = shortString;
        }

        void open(long fromRevision) {
            watches.put(key, this);
            oldestFirst.add(this);
            sizeBytes += heldBytes();
            subscription = session.environment.state.follow(
                    session.caller(),
                    ReadPermission.ANY_USER,
                    RedisTables.KEYS.where(key).range(),
                    fromRevision,
                    this,
                    _ -> report(List.of(Change.UNKNOWN)));
        }

        private long heldBytes() {
            return WATCH_BYTES + (long) NAME_COPIES * key.name().length();
        }

        /// Is called on another thread.
        @Override
        public void changed(List<KeyEvent> events) {
            report(events.stream()
                    .map(event -> new Change(
                            event.pair().modRevision(),
                            event.isDelete() || event.pair().value().length() > DECODED_BYTES_MAX
                                    ? null
                                    : KeyUse.ifShortString(
                                            RedisTables.KEYS.rowOf(event.pair()).value())))
                    .toList());
        }

        /// Is called on another thread, if changes may have been lost.
        @Override
        public long restart() {
            report(List.of(Change.UNKNOWN));
            return session.environment.context.member().store().revision();
        }

        private void report(List<Change> next) {
            connection.execute(() -> {
                changes.addAll(next);
                // A change may come from a running command of this connection, which only its result shows.
                if (isExecuting && skipsOwnChanges && changes.size() <= RedisConnection.GROUP_COMMANDS_MAX) {
                    undecided.add(this);
                } else {
                    settle();
                }
            });
        }

        /// Sends the message if one of the changes matters. A write that leaves a short string and
        /// its expiry as they were does not matter. rueidislock repeats its last `PEXPIREAT` after
        /// each message, so it would otherwise write to the log without a pause.
        void settle() {
            boolean matters = false;
            for (Change change : changes) {
                boolean isSame = shortString != null && shortString.equals(change.shortString);
                boolean isOwn = ownRevisions.remove(change.revision);
                matters |= !isSame && !isOwn;
                shortString = change.shortString;
            }
            changes.clear();
            if (matters && oldestFirst.contains(this)) {
                close();
                invalidate(key);
            }
        }

        void close() {
            watches.remove(key);
            oldestFirst.remove(this);
            sizeBytes -= heldBytes();
            if (subscription != null) {
                subscription.close();
            }
        }
    }
}
