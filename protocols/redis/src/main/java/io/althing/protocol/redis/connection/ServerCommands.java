package io.althing.protocol.redis.connection;

import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.map;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisReplies;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.Notifications;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisGlob;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.node.Member;
import io.althing.platform.read.ReadPermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Executes the commands with which tools and health checks inspect the server: `INFO`, `CONFIG`,
/// `COMMAND` and `WAIT`.
record ServerCommands(RedisSession session) {
    /// The Redis version that this server reports. Clients use it to decide which commands they can
    /// send.
    static final String VERSION = "7.2.4";

    private static final String EVENTS = "notify-keyspace-events";

    /// The values that `CONFIG GET` returns. They describe the cluster's behaviour in terms of
    /// Redis' settings.
    private static final SortedMap<String, String> CONFIGURATION = new TreeMap<>(Map.of(
            "appendonly",
            "yes",
            "appendfsync",
            "always",
            "databases",
            Integer.toString(RedisDatabase.COUNT),
            "maxmemory-policy",
            "noeviction",
            EVENTS,
            "",
            "proto-max-bulk-len",
            Integer.toString(RedisDatabase.STRING_BYTES_MAX),
            "save",
            "",
            "timeout",
            "0"));

    private static final int CONFIG_PATTERNS_MAX = 64;
    private static final int COMMAND_NAMES_MAX = 1_000;

    static RedisReply verbatim(String text) {
        return new RedisReply.Verbatim(Bytes.utf8(text));
    }

    PlannedReply info(RedisWords words, int port) {
        var info = new ServerInfo(session.environment, session.rights().allowsAllKeys(false), port);
        return deferred(
                session.environment.context.cacheFirstReads().read(session.caller(), () -> verbatim(info.text(words))));
    }

    private static PlannedReply deferred(CompletableFuture<RedisReply> future) {
        return new PlannedReply.Deferred(future.handle((reply, failure) ->
                () -> new PlannedReply.Known(failure == null ? reply : RedisFailures.replyTo(failure, false))));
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

    PlannedReply config(RedisWords words) {
        if (words.option(1).equals("set")) {
            return setConfig(words);
        }
        if (!words.option(1).equals("get")) {
            throw words.unknownSubcommand("GET and SET");
        }
        if (words.size() < 3 || words.size() > 2 + CONFIG_PATTERNS_MAX) {
            throw CommandException.arity("config|get");
        }
        // As in Redis, a name that is no pattern appears in the reply as the client has spelled it.
        var names = new TreeMap<String, String>();
        for (int i = 2; i < words.size(); i++) {
            for (String name : CONFIGURATION.keySet()) {
                if (RedisGlob.matches(Bytes.utf8(words.option(i)), Bytes.utf8(name), _ -> {})) {
                    names.putIfAbsent(name, name.equals(words.option(i)) ? words.quoted(i) : name);
                }
            }
        }
        if (!names.containsKey(EVENTS)) {
            return new PlannedReply.Known(settings(names, ""));
        }
        String owner = Notifications.ownerOf(session.auth().teams().ofCaller(session.caller()));
        return deferred(session.environment.state.read(
                session.caller(),
                ReadPermission.ANY_USER,
                session.environment.consistency(),
                keys -> settings(names, Notifications.format(Notifications.flagsOf(keys, owner)))));
    }

    /// @param names the names of the settings, with their spellings for the reply
    private static RedisReply settings(Map<String, String> names, String events) {
        return map(names.entrySet().stream()
                .flatMap(name -> Stream.of(
                        text(name.getValue()),
                        text(name.getKey().equals(EVENTS) ? events : CONFIGURATION.getOrDefault(name.getKey(), "")))));
    }

    /// Executes `CONFIG SET`. The only setting that clients can change is stored in the cluster, so
    /// it holds at all members, and after a restart.
    private PlannedReply setConfig(RedisWords words) {
        words.requireForSubcommand(-4);
        if (words.size() % 2 != 0) {
            throw CommandException.syntax();
        }
        if (words.size() != 4 || !words.option(2).equals(EVENTS)) {
            throw new CommandException("ERR CONFIG SET failed - clients can set only " + EVENTS
                    + ". Members are configured with flags: see `althing serve --help`");
        }
        if (session.featureLevel() < FeatureLevel.THIRD) {
            throw new CommandException("ERR CONFIG SET failed - notifications need feature level 3, which the cluster"
                    + " reaches when all members are upgraded");
        }
        var command = new RedisWords(List.of(Bytes.utf8("althing.events"), words.get(3)));
        return new PlannedReply.Awaited(
                RedisOperation.Execute.of(0, command, session.rights()),
                result -> result.replies().getFirst());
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
            return command.lastKey() == 0
                    ? describe(name, command.arity(), flag, 0, 0, 0)
                    : describe(name, command.arity(), flag, command.firstKey(), command.lastKey(), command.keyStep());
        }
        return MemberCommand.find(name) instanceof MemberCommand own
                ? describe(name, own.arity, "noscript", 0, 0, 0)
                : NULL;
    }

    private static RedisReply describe(String name, int arity, String flag, int firstKey, int lastKey, int keyStep) {
        RedisReply none = new RedisReply.SetOf(List.of());
        RedisReply flags = new RedisReply.SetOf(List.of(new RedisReply.Status(flag)));
        return array(
                text(name),
                integer(arity),
                flags,
                integer(firstKey),
                integer(lastKey),
                integer(keyStep),
                none,
                none,
                none,
                none);
    }
}
