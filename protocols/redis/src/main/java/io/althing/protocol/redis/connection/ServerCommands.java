package io.althing.protocol.redis.connection;

import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.map;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisGlob;
import io.althing.feature.redis.state.command.RedisReplies;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.node.Member;
import io.althing.store.data.Bytes;
import io.althing.store.share.FairShares;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Executes the commands with which tools and health checks inspect the server: `INFO`, `CONFIG`,
/// `COMMAND` and `WAIT`.
record ServerCommands(RedisSession session) {
    /// The Redis version that this server reports. Clients use it to decide which commands they can
    /// send.
    static final String VERSION = "7.2.4";

    /// The values that `CONFIG GET` returns. They describe the cluster's behaviour in terms of
    /// Redis' settings.
    private static final SortedMap<String, String> CONFIGURATION = new TreeMap<>(Map.of(
            "appendonly", "yes",
            "appendfsync", "always",
            "databases", Integer.toString(RedisDatabase.COUNT),
            "maxmemory-policy", "noeviction",
            "notify-keyspace-events", "",
            "proto-max-bulk-len", Integer.toString(RedisDatabase.STRING_BYTES_MAX),
            "save", "",
            "timeout", "0"));

    private static final int CONFIG_PATTERNS_MAX = 64;
    private static final int COMMAND_NAMES_MAX = 1_000;

    static RedisReply verbatim(String text) {
        return new RedisReply.Verbatim(Bytes.utf8(text));
    }

    PlannedReply info(RedisWords words) {
        int databases = session.rights().allowsAllKeys(false) ? RedisDatabase.COUNT : 0;
        return new PlannedReply.Deferred(session.environment
                .context
                .cacheFirstReads()
                .read(session.caller(), () -> keyCounts(databases))
                .handle((counts, failure) -> () -> new PlannedReply.Known(
                        failure == null ? info(words, counts) : RedisFailures.replyTo(failure, false))));
    }

    private RedisReply info(RedisWords words, List<String> keyCounts) {
        Set<String> wanted =
                IntStream.range(1, words.size()).mapToObj(words::option).collect(Collectors.toSet());
        boolean isAll =
                wanted.isEmpty() || Stream.of("all", "default", "everything").anyMatch(wanted::contains);
        return verbatim(sections(keyCounts).stream()
                .filter(lines -> isAll || wanted.contains(lines.getFirst().toLowerCase(Locale.ROOT)))
                .map(lines -> "# " + String.join("\r\n", lines) + "\r\n")
                .collect(Collectors.joining("\r\n")));
    }

    /// Returns the sections of `INFO`. Each list has the section's name, followed by its lines.
    private List<List<String>> sections(List<String> keyCounts) {
        RedisEnvironment environment = session.environment;
        Member member = environment.context.member();
        return List.of(
                List.of(
                        "Server",
                        "redis_version:" + VERSION,
                        "server_name:althing",
                        "redis_mode:standalone",
                        "althing_member:" + member.status().name(),
                        "uptime_in_seconds:"
                                + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - environment.startNanos)),
                List.of("Clients", "connected_clients:" + environment.connections.size()),
                List.of("Memory", "used_memory:" + member.store().memoryBytes(), "maxmemory_policy:noeviction"),
                List.of("Persistence", "loading:0", "aof_enabled:1"),
                List.of(
                        "Stats",
                        "total_connections_received:" + environment.lastConnectionId.get(),
                        "total_commands_processed:" + environment.commands.sum(),
                        "pubsub_channels:" + environment.hub.channelCount(),
                        "pubsub_patterns:" + environment.hub.patternCount(FairShares.NO_OWNER)),
                // Report no replicas, because a client that sees replicas waits for them after each lock.
                List.of("Replication", member.isPrimary() ? "role:master" : "role:slave", "connected_slaves:0"),
                List.of("Cluster", "cluster_enabled:0"),
                Stream.concat(Stream.of("Keyspace"), keyCounts.stream()).toList());
    }

    /// Returns the reply to `ROLE`. A standby does not know the port at which its primary serves
    /// this protocol, so it names the primary's first client URL as the host, and the port 0.
    RedisReply role() {
        Member member = session.environment.context.member();
        RedisReply offset = integer(member.store().revision());
        if (member.isPrimary()) {
            return array(text("master"), offset, array());
        }
        String primary =
                member.store().sites().primaryUrls().stream().findFirst().orElse("?");
        return array(text("slave"), text(primary), integer(0), text("connected"), offset);
    }

    /// Returns a line for each of the first databases that has keys. Reads the store.
    private List<String> keyCounts(int databases) {
        return IntStream.range(0, databases)
                .boxed()
                .flatMap(index -> {
                    int count = session.environment.state.readNow(
                            keys -> RedisTables.KEYS.where(index).count(keys));
                    return count == 0 ? Stream.empty() : Stream.of("db" + index + ":keys=" + count);
                })
                .toList();
    }

    /// Executes `WAIT` without waiting. It returns the number of other members that are guaranteed
    /// to have every acknowledged write on disk.
    RedisReply replicas(RedisWords words) {
        words.integer(1);
        words.integer(2, 0, "ERR timeout is not an integer or out of range");
        return integer(session.environment.context.member().members().stream()
                        .filter(each -> !each.isLearner())
                        .count()
                / 2);
    }

    static RedisReply config(RedisWords words) {
        if (words.option(1).equals("set")) {
            throw new CommandException(
                    "ERR CONFIG SET failed - members are configured with flags: see `althing serve --help`");
        }
        if (!words.option(1).equals("get")) {
            throw words.unknownSubcommand("GET");
        }
        if (words.size() < 3 || words.size() > 2 + CONFIG_PATTERNS_MAX) {
            throw CommandException.arity("config|get");
        }
        return map(CONFIGURATION.entrySet().stream()
                .filter(entry -> IntStream.range(2, words.size())
                        .anyMatch(i ->
                                RedisGlob.matches(Bytes.utf8(words.option(i)), Bytes.utf8(entry.getKey()), _ -> {})))
                .flatMap(entry -> Stream.of(text(entry.getKey()), text(entry.getValue()))));
    }

    static RedisReply command(RedisWords words) {
        if (words.size() > 2 + COMMAND_NAMES_MAX) {
            throw CommandException.arity("command|" + words.option(1));
        }
        List<String> names = Stream.concat(
                        RedisCommands.all().stream().map(RedisCommand::name),
                        Stream.of(MemberCommand.values()).map(MemberCommand::label))
                .toList();
        return switch (words.size() == 1 ? "info" : words.option(1)) {
            case "count" -> integer(names.size());
            case "list" -> array(names.stream().map(RedisReplies::text));
            case "docs" -> map(names.stream().flatMap(name -> Stream.of(text(name), map(Stream.empty()))));
            case "info" ->
                array((words.size() <= 2
                                ? names.stream()
                                : IntStream.range(2, words.size()).mapToObj(words::option))
                        .map(ServerCommands::describe));
            default -> throw words.unknownSubcommand("COUNT, LIST, DOCS and INFO");
        };
    }

    private static RedisReply describe(String name) {
        if (RedisCommands.find(name) instanceof RedisCommand command) {
            String flag = command.effect() == RedisCommand.Effect.SCRIPT
                    ? "noscript"
                    : command.effect().isWrite() ? "write" : "readonly";
            return command.lastKey() == RedisCommand.COUNTED
                    ? describe(name, command.arity(), flag, 0, 0)
                    : describe(name, command.arity(), flag, command.lastKey(), command.keyStep());
        }
        return MemberCommand.find(name) instanceof MemberCommand own
                ? describe(name, own.arity, "noscript", 0, 0)
                : NULL;
    }

    private static RedisReply describe(String name, int arity, String flag, int lastKey, int keyStep) {
        RedisReply none = new RedisReply.SetOf(List.of());
        RedisReply flags = new RedisReply.SetOf(List.of(new RedisReply.Status(flag)));
        return array(
                text(name),
                integer(arity),
                flags,
                flag(lastKey != 0),
                integer(lastKey),
                integer(keyStep),
                none,
                none,
                none,
                none);
    }
}
