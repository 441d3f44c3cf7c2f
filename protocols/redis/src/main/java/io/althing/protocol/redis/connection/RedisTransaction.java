package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisReplies;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.Removals;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Executes `MULTI`, `EXEC`, `DISCARD` and `WATCH` for one connection. The queued commands of a
/// transaction become one atomic operation.
final class RedisTransaction {
    private static final RedisReply QUEUED = new RedisReply.Status("QUEUED");

    private final RedisSession session;
    private final List<RedisWords> commands = new ArrayList<>();
    private final List<RedisOperation.Watched> watched = new ArrayList<>();
    private long sizeBytes;
    private boolean isOpen;
    private boolean isAborted;

    /// Whether a `WATCH` has failed. The next `EXEC` is then aborted, so that it cannot run without
    /// the condition if the client ignored the error.
    private boolean isWatchLost;

    RedisTransaction(RedisSession session) {
        this.session = session;
    }

    boolean isOpen() {
        return isOpen;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    void begin() {
        requireClosed("multi");
        isOpen = true;
    }

    private void requireClosed(String command) {
        if (isOpen) {
            isAborted = true;
            throw new CommandException("ERR Command '" + command + "' not allowed inside a transaction");
        }
    }

    /// Records that a command was rejected. If a transaction is open, its `EXEC` will fail.
    void markAborted() {
        isAborted = isOpen;
    }

    private void count(RedisWords words) {
        long bytes = sizeBytes + RedisSession.sizeOf(words);
        if (bytes > session.environment.requestBytesMax()) {
            markAborted();
            throw new CommandException("ERR a transaction and its watched keys can have at most "
                    + session.environment.requestBytesMax() + " bytes: split it, or raise --max-request-bytes");
        }
        sizeBytes = bytes;
    }

    RedisReply add(RedisWords words) {
        count(words);
        commands.add(words);
        return QUEUED;
    }

    /// Returns a test for the keys whose deletions are now recorded for the caller's team.
    private Predicate<Bytes> teamKeys() {
        var store = session.environment.context.member().store();
        AuthState auth = store.auth();
        int level = store.membership().featureLevel();
        List<Team> teams =
                auth.teams().ofUser(Objects.requireNonNullElse(session.caller().user(), ""));
        return name -> Removals.teamOf(name, auth, level) instanceof Team team && teams.contains(team);
    }

    PlannedReply watch(RedisWords words) {
        requireClosed("watch");
        boolean wasLost = isWatchLost;
        isWatchLost = true;
        count(words);
        // Read the keys to get the revision. This also deletes expired keys, whose later deletion would count as a
        // change.
        var exists = new ArrayList<>(words.words());
        exists.set(0, Bytes.utf8("exists"));
        int database = session.database;
        // Decide this before the read, so that it holds for all later deletions.
        Predicate<Bytes> isOfTeam = teamKeys();
        var revision = new AtomicLong(-1);
        var read = new PlannedReply.Awaited(
                RedisOperation.Execute.of(database, new RedisWords(exists), session.rights()), result -> {
                    revision.set(result.revision());
                    return result.replies().getFirst();
                });
        return new PlannedReply.Deferred(new OperationGroups(session.environment)
                .execute(session, session.caller(), List.of(read))
                .thenApply(replies -> () -> {
                    if (replies.getFirst() instanceof RedisReply.Failure failure) {
                        return new PlannedReply.Known(failure);
                    }
                    words.from(1)
                            .forEach(name -> watched.add(
                                    new RedisOperation.Watched(database, name, revision.get(), isOfTeam.test(name))));
                    isWatchLost = wasLost;
                    return new PlannedReply.Known(RedisReplies.OK);
                }));
    }

    PlannedReply execute() {
        if (!isOpen) {
            throw new CommandException("ERR EXEC without MULTI");
        }
        PlannedReply planned;
        if (isAborted) {
            planned = new PlannedReply.Known(
                    RedisReplies.failure("EXECABORT Transaction discarded because of previous errors."));
        } else if (isWatchLost) {
            planned = new PlannedReply.Known(RedisReplies.NULL_ARRAY);
        } else {
            planned = new PlannedReply.Awaited(
                    new RedisOperation.Execute(
                            session.database, List.copyOf(commands), List.copyOf(watched), session.rights()),
                    result -> result.isExecuted() ? new RedisReply.Array(result.replies()) : RedisReplies.NULL_ARRAY,
                    !session.environment.hub.isEmpty());
        }
        reset();
        return planned;
    }

    void discard() {
        if (!isOpen) {
            throw new CommandException("ERR DISCARD without MULTI");
        }
        reset();
    }

    void reset() {
        commands.clear();
        watched.clear();
        sizeBytes = 0;
        isOpen = false;
        isAborted = false;
        isWatchLost = false;
    }
}
