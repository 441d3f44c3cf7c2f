package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisNumbers;
import io.althing.feature.redis.state.command.RedisReplies;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.store.data.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Reports one command to the views of who uses what. A command in a transaction counts when it is
/// queued.
record CommandActivity(RedisWords words) {
    /// The commands with which a client introduces itself. They are reported only if they fail,
    /// because each would show the same client with another part of its identity.
    private static final Set<String> INTRODUCTIONS = Set.of("auth", "hello", "client");

    private static final Set<String> REFUSALS = Set.of("NOAUTH", "WRONGPASS");

    /// The owner of a Redisson lock: the id of a client, and the id of a thread.
    private static final Pattern REDISSON_OWNER = Pattern.compile("[0-9a-f-]{36}:\\d+(:write)?");

    private static final int REDISSON_OWNER_BYTES_MAX = 64;

    /// Reports the command when its reply is known.
    void report(RedisSession session, long startNanos, RedisReply reply) {
        String name = words.name();
        if (INTRODUCTIONS.contains(name) && (!(reply instanceof RedisReply.Failure) || isProbe())) {
            return;
        }
        RedisCommand stored = RedisCommands.find(name);
        // The first word of an unknown command could be anything, such as a password.
        boolean isKnown = stored != null || MemberCommand.find(name) != null;
        RequestActivity request = session.client
                .activity()
                .begin(isKnown ? name.toUpperCase(Locale.ROOT) : "unknown command", startNanos);
        request.user(session.caller());
        if (stored != null && words.fits(stored.arity())) {
            addNames(request, stored, reply);
        } else if (name.equals("watch")) {
            words.from(1).forEach(key -> request.read(NameKind.REDIS_KEY, key));
        }
        if (!(reply instanceof RedisReply.Failure(var text))) {
            request.end();
        } else if (text.contains("NOPERM ")) {
            request.refuse("NOPERM");
        } else if (REFUSALS.contains(CommandStatistics.codeOf(text))) {
            request.refuse(CommandStatistics.codeOf(text));
        } else {
            request.fail(CommandStatistics.codeOf(text));
        }
    }

    /// Returns whether a library only asks for a feature of Redis' commercial editions. It does so on
    /// each connection, and expects the error.
    private boolean isProbe() {
        return words.name().equals("client")
                && words.size() > 1
                && words.option(1).equals("maint_notifications");
    }

    private void addNames(RequestActivity request, RedisCommand command, RedisReply reply) {
        if (command.name().equals("publish")) {
            request.write(NameKind.REDIS_CHANNEL, words.get(1));
            return;
        }
        if (command.name().startsWith("flush")) {
            request.uses(UseType.WRITE, NameKind.REDIS_KEY, Bytes.EMPTY, true);
        } else if (BlockingPop.isOne(words)) {
            request.waits();
        }
        boolean isWrite = command.effect().isWrite()
                || command.effect() == RedisCommand.Effect.SCRIPT
                        && !command.name().endsWith("_ro");
        UseType type = hasLocked(command.name(), reply) ? UseType.HOLD : isWrite ? UseType.WRITE : UseType.READ;
        for (Bytes key : keysOf(command)) {
            request.uses(type, NameKind.REDIS_KEY, key, false);
            // The further keys of a lock's script are its queues and channels.
            type = type == UseType.HOLD ? UseType.WRITE : type;
        }
        if (command.name().startsWith("sort")) {
            addOptions(request, 2);
        } else if (command.name().startsWith("georadius")) {
            addOptions(request, -command.arity());
        }
    }

    /// Adds the keys that follow an option. `SORT` replaces the `*` of a pattern with each element.
    private void addOptions(RequestActivity request, int first) {
        for (int i = first; i < words.size() - 1; i++) {
            switch (words.option(i)) {
                case "store", "storedist" -> request.write(NameKind.REDIS_KEY, words.get(++i));
                case "by", "get" -> {
                    byte[] pattern = words.get(++i).array();
                    IntStream.range(0, pattern.length)
                            .filter(position -> pattern[position] == '*')
                            .findFirst()
                            .ifPresent(star -> request.uses(
                                    UseType.READ, NameKind.REDIS_KEY, Bytes.wrap(Arrays.copyOf(pattern, star)), true));
                }
                default -> {}
            }
        }
    }

    /// Returns the keys of a command, or those that a script declares.
    private List<Bytes> keysOf(RedisCommand command) {
        if (!command.name().startsWith("eval")) {
            return command.keysOf(words);
        }
        Long count = RedisNumbers.integerOf(words.get(2));
        return count == null || count < 0 || count > words.size() - 3
                ? List.of()
                : words.from(3).subList(0, count.intValue());
    }

    /// Returns whether the command has taken a lock, with `SET NX` and an expiry or with Redisson.
    private boolean hasLocked(String name, RedisReply reply) {
        return switch (name) {
            case "set" ->
                words.size() > 5
                        && reply.equals(RedisReplies.OK)
                        && IntStream.range(3, words.size())
                                .anyMatch(i -> words.option(i).equals("nx"));
            case "eval", "evalsha" ->
                reply.equals(RedisReplies.NULL)
                        && words.from(3).stream()
                                .anyMatch(word -> word.length() <= REDISSON_OWNER_BYTES_MAX
                                        && REDISSON_OWNER
                                                .matcher(word.toString())
                                                .matches());
            default -> false;
        };
    }
}
