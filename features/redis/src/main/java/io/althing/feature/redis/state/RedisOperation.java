package io.althing.feature.redis.state;

import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.SubscriberCount;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import java.util.Arrays;
import java.util.List;

/// An operation of the state machine `redis`.
public sealed interface RedisOperation {
    /// Executes one command, or all commands of one transaction.
    ///
    /// @param watched the keys of `WATCH`. If one of them has changed, no command is executed
    /// @param subscribers the numbers of subscribers from which a `PUBLISH` in these commands
    ///     computes its reply
    /// @param isTracked whether the result lists the keys that the commands have used
    /// @param seed varies the random choices of operations that run at the same revision and time
    /// @param client describes the connection for operators, if the commands may acquire a lock
    record Execute(
            int database,
            List<RedisWords> commands,
            List<Watched> watched,
            RedisRights rights,
            List<SubscriberCount> subscribers,
            boolean isTracked,
            int seed,
            @Since(2) String client)
            implements RedisOperation, Validated {
        public Execute(int database, List<RedisWords> commands, List<Watched> watched, RedisRights rights) {
            this(database, commands, watched, rights, List.of(), false, 0, "");
        }

        public Execute withSubscribers(List<SubscriberCount> counts) {
            return new Execute(database, commands, watched, rights, counts, isTracked, seed, client);
        }

        public Execute withRights(RedisRights current) {
            return new Execute(database, commands, watched, current, subscribers, isTracked, seed, client);
        }

        public Execute tracked() {
            return new Execute(database, commands, watched, rights, subscribers, true, seed, client);
        }

        public Execute withSeed(int random) {
            return new Execute(database, commands, watched, rights, subscribers, isTracked, random, client);
        }

        public Execute withClient(String text) {
            return new Execute(database, commands, watched, rights, subscribers, isTracked, seed, text);
        }

        public static Execute of(int database, RedisWords command, RedisRights rights) {
            return new Execute(database, List.of(command), List.of(), rights);
        }

        @Override
        public void validate() {
            checkDatabase(database);
            for (RedisWords command : commands) {
                if (command.size() == 0) {
                    throw new IllegalArgumentException("a command needs a name");
                }
            }
        }

        /// Returns whether each of the commands is known and has one of these effects.
        public boolean hasOnly(RedisCommand.Effect... effects) {
            for (RedisWords words : commands) {
                RedisCommand command = words.size() == 0 ? null : RedisCommands.find(words.name());
                if (command == null || !Arrays.asList(effects).contains(command.effect())) {
                    return false;
                }
            }
            return true;
        }

        /// Returns whether a member can try to execute the commands without the log.
        public boolean onlyReads() {
            return commands.stream()
                    .allMatch(words -> words.size() > 0
                            && RedisCommands.find(words.name()) instanceof RedisCommand command
                            && command.onlyReads(words));
        }
    }

    /// A key that a client watches with `WATCH`.
    ///
    /// @param revision the revision of the store when the client started to watch the key
    /// @param isOfTeam whether the key belonged to the client's team before that revision, at feature
    ///     level 3 or higher. Only deletions of that team's keys can then abort the transaction
    record Watched(
            int database,
            Bytes name,
            long revision,
            @Since(3) boolean isOfTeam) {}

    /// Removes a bounded number of expired keys.
    record RemoveExpired() implements RedisOperation {}

    /// Takes a lock from one holder for an operator, and wakes Redisson's waiters.
    ///
    /// @param field the holder's field, if the lock is a hash that has further holders; otherwise empty
    /// @param revision the revision of the key's last change. If it has changed since, it stays
    @Since(3)
    record ForceRelease(int database, Bytes name, Bytes field, long revision) implements RedisOperation, Validated {
        @Override
        public void validate() {
            checkDatabase(database);
        }
    }

    private static void checkDatabase(int database) {
        if (database < 0 || database >= RedisDatabase.COUNT) {
            throw new IllegalArgumentException("a database has a number from 0 to " + (RedisDatabase.COUNT - 1));
        }
    }
}
