package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisReplies;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.activity.UseType;
import io.althing.protocol.redis.connection.PlannedReply.Known;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Executes one blocking command, such as `BLPOP`, outside of a transaction. The state machine
/// never blocks, so this class retries the command whenever one of its keys gets an element. Use it
/// only on the event loop of its connection.
final class BlockingPop {
    private static final Set<String> NAMES =
            Set.of("blpop", "brpop", "blmpop", "blmove", "brpoplpush", "bzpopmin", "bzpopmax", "bzmpop");

    private final RedisSession session;
    private final RedisConnection connection;
    private final RedisWords words;
    private final long startNanos = System.nanoTime();
    private final long timeoutNanos;
    private @Nullable CompletableFuture<Boolean> push;
    private final List<OpenUse> follows = new ArrayList<>();
    private boolean isAbandoned;

    BlockingPop(RedisSession session, RedisConnection connection, RedisWords words) {
        this.session = session;
        this.connection = connection;
        this.words = words;
        long millis = words.timeoutMillis();
        this.timeoutNanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    static boolean isOne(RedisWords words) {
        return NAMES.contains(words.name());
    }

    PlannedReply attempt() {
        if (isAbandoned) {
            return new Known(
                    RedisReplies.failure("TRYAGAIN this member is closing the connection: connect to another member"));
        }
        // Start waiting before the attempt, so that a push right after the attempt is not missed.
        CompletableFuture<Boolean> next = session.environment.listWaiters.nextPush(
                RedisCommands.of(words, session.featureLevel()).keysOf(words).stream()
                        .map(name -> RedisKey.of(session.database, name))
                        .toList());
        push = next;
        if (follows.isEmpty()) {
            RedisCommands.of(words, session.featureLevel()).keysOf(words).stream()
                    .map(key -> session.client.activity().open(UseType.FOLLOW, NameKind.REDIS_KEY, key, false))
                    .forEach(follows::add);
        }
        var pop = new PlannedReply.Awaited(
                RedisOperation.Execute.of(session.database, words, session.rights()),
                // Inside a transaction, the commands that move an element have another kind of null.
                result -> result.replies().getFirst().equals(RedisReplies.NULL)
                        ? RedisReplies.NULL_ARRAY
                        : result.replies().getFirst());
        return new PlannedReply.Deferred(new OperationGroups(session.environment)
                .execute(connection, session.caller(), List.of(pop))
                .thenApply(replies -> () -> answerOrWait(replies.getFirst(), next)));
    }

    private PlannedReply answerOrWait(RedisReply reply, CompletableFuture<Boolean> next) {
        long leftNanos = timeoutNanos - (System.nanoTime() - startNanos);
        if (!reply.equals(RedisReplies.NULL_ARRAY) || leftNanos <= 0) {
            next.complete(false);
            return new Known(reply);
        }
        var timer = connection.schedule(() -> next.complete(false), leftNanos);
        return new PlannedReply.Deferred(next.thenApply(isPushed -> () -> {
            timer.cancel(false);
            return isPushed || isAbandoned ? attempt() : new Known(reply);
        }));
    }

    /// Cancels the wait, so that no element is popped for a connection that is closing.
    void abandon() {
        isAbandoned = true;
        follows.forEach(OpenUse::close);
        if (push != null) {
            push.complete(false);
        }
    }
}
