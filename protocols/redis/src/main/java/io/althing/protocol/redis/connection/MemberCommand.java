package io.althing.protocol.redis.connection;

import io.althing.platform.permission.RouteAccess;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands that a member answers by itself, without the state machine.
enum MemberCommand {
    AUTH(-2),
    HELLO(-1),
    QUIT(-1),
    RESET(1),
    CLIENT(-2),
    MULTI(1),
    EXEC(1),
    DISCARD(1),
    WATCH(-2),
    SUBSCRIBE(-2),
    PSUBSCRIBE(-2),
    UNSUBSCRIBE(-1),
    PUNSUBSCRIBE(-1),
    PUBSUB(-2),
    INFO(-1),
    COMMAND(-1),
    CONFIG(-2),
    ROLE(1),
    WAIT(3),
    SENTINEL(-2);

    private static final Map<String, MemberCommand> BY_NAME =
            Stream.of(values()).collect(Collectors.toMap(MemberCommand::label, Function.identity()));

    /// The number of words that the command takes, in Redis' notation. See [RedisWords#fits].
    final int arity;

    MemberCommand(int arity) {
        this.arity = arity;
    }

    static @Nullable MemberCommand find(String label) {
        return BY_NAME.get(label);
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    RouteAccess access() {
        return switch (this) {
            case AUTH, HELLO, QUIT, RESET -> RouteAccess.PUBLIC;
            default -> RouteAccess.USER;
        };
    }

    /// Returns whether this is `MULTI`, `EXEC` or `DISCARD`. These commands need not wait for the
    /// replies to earlier commands.
    boolean isOfTransaction() {
        return this == MULTI || this == EXEC || this == DISCARD;
    }
}
