package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisTables.FIELD_EXPIRIES;
import static io.althing.feature.redis.state.data.RedisTables.ITEMS;
import static io.althing.feature.redis.state.data.RedisTables.MEMBERS;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;
import static io.althing.feature.redis.state.data.RedisValue.Type.SET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.FieldExpiries;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisTables.Position;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.util.List;

/// The commands that rename, copy and move a key of any type.
final class KeyCopies {
    private static final String SAME_KEY = "ERR source and destination objects are the same";

    private KeyCopies() {}

    static List<RedisCommand> all() {
        return List.of(
                new RedisCommand("rename", 3, WRITE, 2, 1, (run, words) -> rename(run, words, false)),
                new RedisCommand("renamenx", 3, WRITE, 2, 1, (run, words) -> rename(run, words, true)));
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                new RedisCommand("copy", -3, WRITE, 2, 1, KeyCopies::copy), ofKey("move", 3, WRITE, KeyCopies::move));
    }

    private static RedisReply rename(RedisExecution run, RedisWords words, boolean isOnlyNew) {
        RedisKey from = run.key(words);
        RedisKey to = run.database.key(words.get(2));
        RedisValue value = run.database.find(from);
        if (value == null) {
            throw new CommandException("ERR no such key");
        }
        if (from.equals(to) || (isOnlyNew && run.database.find(to) != null)) {
            return isOnlyNew ? flag(false) : OK;
        }
        transfer(run, from, to, value, true);
        run.database.notify('g', "rename_from", from);
        run.database.notify('g', "rename_to", to);
        return isOnlyNew ? flag(true) : OK;
    }

    private static RedisReply move(RedisExecution run, RedisWords words) {
        RedisKey from = run.key(words);
        RedisKey to = RedisKey.of(words.database(2, FeatureLevel.THIRD), from.name());
        if (from.equals(to)) {
            throw new CommandException(SAME_KEY);
        }
        if (!(run.database.find(from) instanceof RedisValue value) || run.database.find(to) != null) {
            return flag(false);
        }
        transfer(run, from, to, value, true);
        run.database.notify('g', "move_from", from);
        run.database.notify('g', "move_to", to);
        return flag(true);
    }

    private static RedisReply copy(RedisExecution run, RedisWords words) {
        int database = run.database.index();
        boolean mayReplace = false;
        for (int i = 3; i < words.size(); i++) {
            switch (words.option(i)) {
                case "replace" -> mayReplace = true;
                case "db" -> database = words.database(++i, FeatureLevel.THIRD);
                default -> throw CommandException.syntax();
            }
        }
        RedisKey from = run.key(words);
        RedisKey to = RedisKey.of(database, words.get(2));
        if (from.equals(to)) {
            throw new CommandException(SAME_KEY);
        }
        if (!(run.database.find(from) instanceof RedisValue value) || (run.database.find(to) != null && !mayReplace)) {
            return flag(false);
        }
        transfer(run, from, to, value, false);
        run.database.notify('g', "copy_to", to);
        return flag(true);
    }

    /// Replaces one key by a copy of another, with its elements and expiries.
    private static void transfer(RedisExecution run, RedisKey from, RedisKey to, RedisValue value, boolean isMove) {
        if (run.database.find(to) instanceof RedisValue old) {
            run.database.remove(to, old);
        }
        Workspace keys = run.workspace();
        for (var row : FIELDS.where(from).rows(keys, Integer.MAX_VALUE)) {
            FIELDS.put(keys, new Part(to, row.key().name()), row.value());
        }
        for (var row : SCORES.where(from).rows(keys, Integer.MAX_VALUE)) {
            SCORES.put(keys, new Part(to, row.key().name()), row.value());
        }
        for (var row : ITEMS.where(from).rows(keys, Integer.MAX_VALUE)) {
            ITEMS.put(keys, new Position(to, row.key().position()), row.value());
        }
        if (value.type() == SET) {
            for (var member : MEMBERS.where(from).keys(keys, Integer.MAX_VALUE)) {
                MEMBERS.add(keys, new RedisTables.SetMember(to, member.bucket(), member.name()));
            }
        }
        if (value.hasExpiringFields()) {
            for (var row : FIELD_EXPIRIES.where(from).rows(keys, Integer.MAX_VALUE)) {
                FieldExpiries.set(
                        keys, value, new Part(to, row.key().name()), row.value().expiresAtMillis());
            }
        }
        if (isMove) {
            run.database.remove(from, value);
        }
        run.database.changed(to, value);
    }
}
