package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;

import io.althing.feature.redis.state.data.HyperLogLog;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.List;

/// The commands that estimate how many distinct elements a key has seen.
final class HyperLogLogCommands {
    /// The cost of decoding, encoding or counting the registers.
    private static final int PASS_STEPS = HyperLogLog.REGISTERS / 16;

    private HyperLogLogCommands() {}

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("pfadd", -2, WRITE, HyperLogLogCommands::add),
                new RedisCommand(
                        "pfcount",
                        -2,
                        READ,
                        -1,
                        1,
                        (run, words) -> integer(union(run, words.from(1)).count())),
                new RedisCommand("pfmerge", -2, WRITE, -1, 1, HyperLogLogCommands::merge));
    }

    private static HyperLogLog union(RedisExecution run, List<Bytes> names) {
        run.step(PASS_STEPS);
        var union = new HyperLogLog();
        for (Bytes name : names) {
            if (run.database.find(run.database.key(name), STRING) instanceof RedisValue value) {
                run.step(PASS_STEPS);
                union.merge(value.text());
            }
        }
        return union;
    }

    private static RedisReply add(RedisExecution run, RedisWords words) {
        HyperLogLog estimate = union(run, List.of(words.get(1)));
        boolean hasChanged = run.database.find(run.key(words)) == null;
        for (Bytes element : words.from(2)) {
            hasChanged |= estimate.add(element);
        }
        if (hasChanged) {
            store(run, run.key(words), estimate);
        }
        return flag(hasChanged);
    }

    private static RedisReply merge(RedisExecution run, RedisWords words) {
        store(run, run.key(words), union(run, words.from(1)));
        return OK;
    }

    private static void store(RedisExecution run, RedisKey key, HyperLogLog estimate) {
        RedisValue old = run.database.find(key);
        StringCommands.replace(run, key, old, estimate.encode(), old == null ? 0 : old.expiresAtMillis(), false);
        run.database.notify('$', "pfadd", key);
    }
}
