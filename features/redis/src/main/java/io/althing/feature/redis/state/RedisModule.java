package io.althing.feature.redis.state;

import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisTables.FIELD_EXPIRIES;
import static io.althing.feature.redis.state.data.RedisTables.ITEMS;
import static io.althing.feature.redis.state.data.RedisTables.KEYS;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;

import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisExecution;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.FieldExpiries;
import io.althing.feature.redis.state.data.FirstLevelExpiries;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Limit;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine that executes Redis commands, and stores the keys, scripts and published
/// messages.
public final class RedisModule extends TypedStateMachine<RedisOperation> {
    public static final int NUMBER = 10;
    public static final RedisModule MACHINE = new RedisModule();

    @Limit(
            of = "reply to a command or a transaction, with 48 bytes for each element",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int REPLY_BYTES_MAX = 16 << 20;

    private static final int REMOVED_TOGETHER_MAX = 1_000;

    private RedisModule() {
        super(NUMBER, "redis", RedisOperation.class, RedisTables.ALL);
    }

    @Override
    protected ModuleResponse execute(RedisOperation operation, Workspace keys) {
        return switch (operation) {
            case RedisOperation.Execute execute -> {
                var database = RedisDatabase.forOperation(keys, execute.database());
                yield run(execute, database, () -> database.finish(keys.isGrowthLimited() && takesSpace(execute)));
            }
            case RedisOperation.ForceRelease release -> {
                var database = RedisDatabase.forOperation(keys, release.database());
                LockKeys.forceRelease(database, release.name(), release.field(), release.revision());
                database.finish(false);
                yield new RedisResult(true, List.of(), keys.revision(), List.of());
            }
            case RedisOperation.RemoveExpired _ -> {
                var database = RedisDatabase.forOperation(keys, 0);
                Expiries.runDue(keys, REMOVED_TOGETHER_MAX, expiry -> database.find(expiry.key()));
                database.finish(false);
                yield new RedisResult(true, List.of(), keys.revision(), List.of());
            }
        };
    }

    @Override
    public void featureLevelRaised(int oldLevel, Workspace keys) {
        if (oldLevel == FeatureLevel.FIRST) {
            FirstLevelExpiries.beginConversion(keys);
        }
    }

    /// Tries to execute read-only commands on a member's state, without the log.
    ///
    /// @param now the cluster's time as this member knows it
    /// @return the result, or null if the commands must go through the log because they write, need
    ///     the exact time, or touch a key that has expired or is about to
    public static @Nullable RedisResult read(RedisOperation.Execute operation, KeyspaceView keys, ClusterTime now) {
        try {
            return run(operation, RedisDatabase.forRead(keys.at(now), operation.database()), () -> {});
        } catch (RedisDatabase.NeedsLog _) {
            return null;
        }
    }

    /// @param finish makes the last changes, before the result takes the revision
    private static RedisResult run(RedisOperation.Execute operation, RedisDatabase database, Runnable finish) {
        for (var watched : operation.watched()) {
            if (database.revisionOf(RedisKey.of(watched.database(), watched.name()), watched.isOfTeam())
                    > watched.revision()) {
                finish.run();
                return new RedisResult(false, List.of(), database.keys().revision(), List.of());
            }
        }
        if (operation.isTracked()) {
            database.track();
        }
        long seed = operation.seed() + (database.keys().revision() << 32) + database.nowMillis();
        var execution =
                new RedisExecution(database, operation.rights(), operation.subscribers(), seed, operation.client());
        var replies = new ArrayList<RedisReply>();
        long replyBytes = 0;
        for (var command : operation.commands()) {
            replies.add(execution.run(command));
            long bytes = RedisReply.sizeOf(replies.getLast());
            replyBytes += bytes;
            RedisDatabase.requireAtMost(replyBytes, REPLY_BYTES_MAX, "bytes in a reply");
            // Charge the reply to the budget, because each member keeps the replies to all operations of a log
            // entry until it has applied the last.
            database.keys().budget().write(bytes);
        }
        finish.run();
        return new RedisResult(true, replies, database.keys().revision(), database.uses());
    }

    @Override
    protected List<RangePermission> permissionsOf(RedisOperation operation, KeyspaceView keys) {
        return switch (operation) {
            case RedisOperation.Execute execute -> execute.rights().permissions();
            case RedisOperation.ForceRelease release ->
                RangePermission.writing(List.of(RedisRights.keyOf(RedisRights.KEYS, release.name())));
            case RedisOperation.RemoveExpired _ -> ONLY_CONTROLLERS;
        };
    }

    @Override
    protected boolean isOfController(RedisOperation operation, KeyspaceView keys) {
        return operation instanceof RedisOperation.RemoveExpired;
    }

    @Override
    protected boolean isAlwaysOrdinary(Class<?> operationType) {
        return true;
    }

    @Override
    protected boolean takesSpace(RedisOperation operation) {
        return operation instanceof RedisOperation.Execute execute
                && !execute.hasOnly(
                        RedisCommand.Effect.READ, RedisCommand.Effect.TIMED_READ, RedisCommand.Effect.REMOVE);
    }

    @Override
    protected void check(KeyspaceView keys) {
        long elements = 0;
        for (var row : KEYS.all().rows(keys, Integer.MAX_VALUE)) {
            RedisKey key = row.key();
            RedisValue value = row.value();
            int count = RedisTables.elementsOf(key, value.type()).count(keys);
            boolean hasGap = value.type() == RedisValue.Type.LIST
                    && ITEMS.where(key)
                                    .from(key, value.head())
                                    .before(key, value.head() + count)
                                    .count(keys)
                            != count;
            if (hasGap || (count == 0) != (value.type() == RedisValue.Type.STRING)) {
                throw new IllegalStateException("the elements of " + key + " do not fit " + value);
            }
            if (keys.featureLevel() >= FeatureLevel.THIRD
                    && !value.equals(FieldExpiries.withEarliest(keys, key, value))) {
                throw new IllegalStateException("the expiries of the fields of " + key + " do not fit " + value);
            }
            elements += count;
        }
        if (!FIELD_EXPIRIES.all().scan(keys).allMatch(row -> FIELDS.contains(keys, row.key()))) {
            throw new IllegalStateException("redis has the expiry of a field that does not exist");
        }
        if (elements
                != (long) FIELDS.all().count(keys)
                        + ITEMS.all().count(keys)
                        + RedisTables.MEMBERS.all().count(keys)
                        + SCORES.all().count(keys)) {
            throw new IllegalStateException("redis has elements of a key that does not exist");
        }
    }
}
