package io.althing.protocol.redis.connection;

import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.map;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.node.Outcome;
import io.althing.platform.authentication.CheckedPassword;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes `AUTH`, `HELLO` and `CLIENT`, the commands that set or show the identity of a
/// connection.
record ClientCommands(RedisSession session) {
    private static final String DEFAULT_USER = "default";
    private static final Pattern NAME = Pattern.compile("[!-~]{0,256}");

    PlannedReply authenticate(RedisWords words) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        return logIn(
                words.size() == 3 ? words.get(1).toString() : DEFAULT_USER,
                words.get(words.size() - 1).toString(),
                () -> OK);
    }

    /// Checks a password and logs the connection in. A client that cannot send a user name may send
    /// `user:password` as its password, unless a user named `default` exists.
    private PlannedReply logIn(String givenUser, String givenPassword, Supplier<RedisReply> then) {
        int colon = givenUser.equals(DEFAULT_USER) && session.auth().user(DEFAULT_USER) == null
                ? givenPassword.indexOf(':')
                : -1;
        String user = colon < 0 ? givenUser : givenPassword.substring(0, colon);

        var checked = new CompletableFuture<Outcome<CheckedPassword>>();
        session.environment.logins.check(
                user, givenPassword.substring(colon + 1), session.client.address(), checked::complete);
        return new PlannedReply.Deferred(checked.thenApply(outcome -> () -> {
            session.login = loginOf(outcome);
            return new PlannedReply.Known(then.get());
        }));
    }

    /// Returns the user of a correct password. A wrong password is no login while authentication is
    /// off, and an error otherwise.
    private @Nullable Caller loginOf(Outcome<CheckedPassword> outcome) {
        CheckedPassword checked = switch (outcome) {
            case Outcome.Answered<CheckedPassword>(var value) -> value;
            case Outcome.Unavailable<CheckedPassword> unavailable -> throw RequestErrors.of(unavailable);
        };
        if (session.environment.authentication.ignoresPassword() && checked.check() != PasswordCheck.CORRECT) {
            return null;
        }
        if (checked.check() == PasswordCheck.THROTTLED) {
            throw new CommandException("WRONGPASS too many wrong passwords from this address: wait, and try again");
        }
        if (checked.check() != PasswordCheck.CORRECT) {
            throw new CommandException("WRONGPASS invalid username-password pair or user is disabled."
                    + " If the client sends no user, give user:password as its password.");
        }
        return checked.caller();
    }

    PlannedReply hello(RedisWords words) {
        long version = words.size() == 1
                ? (session.isResp3 ? 3 : 2)
                : words.integer(1, Long.MIN_VALUE, "ERR Protocol version is not an integer or out of range");
        if (version != 2 && version != 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        int login = 0;
        String name = session.name;
        for (int i = 2; i < words.size(); i++) {
            if (words.option(i).equals("auth") && i + 2 < words.size()) {
                login = i + 1;
                i += 2;
            } else if (words.option(i).equals("setname") && i + 1 < words.size()) {
                name = checked(words, ++i, "Client names");
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + words.quoted(i) + "'");
            }
        }
        String chosen = name;
        return login == 0
                ? new PlannedReply.Known(greet(version, chosen))
                : logIn(words.get(login).toString(), words.get(login + 1).toString(), () -> greet(version, chosen));
    }

    private RedisReply greet(long version, String name) {
        if (!session.isAdmitted()) {
            throw new CommandException(
                    "NOAUTH HELLO must be called with the client already authenticated, otherwise the"
                            + " HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client"
                            + " and select the RESP protocol version at the same time");
        }
        session.isResp3 = version == 3;
        session.name = name;
        introduce();
        return map(Stream.of(
                        List.of(text("server"), text("redis")),
                        List.of(text("version"), text(ServerCommands.VERSION)),
                        List.of(text("proto"), integer(version)),
                        List.of(text("id"), integer(session.id)),
                        List.of(text("mode"), text("standalone")),
                        List.of(text("role"), text(session.isPrimary() ? "master" : "replica")),
                        List.of(text("modules"), array()))
                .flatMap(List::stream));
    }

    private static String checked(RedisWords words, int position, String what) {
        if (!NAME.matcher(words.text(position)).matches()) {
            throw new CommandException("ERR " + what + " cannot contain spaces, newlines or special characters.");
        }
        return words.text(position);
    }

    RedisReply client(RedisWords words) {
        switch (words.option(1)) {
            case "setname" -> {
                words.requireForSubcommand(3);
                session.name = checked(words, 2, "Client names");
            }
            case "setinfo" -> {
                words.requireForSubcommand(4);
                switch (words.option(2)) {
                    case "lib-name" -> session.library = checked(words, 3, "lib-name");
                    case "lib-ver" -> session.libraryVersion = checked(words, 3, "lib-ver");
                    default -> throw new CommandException("ERR Unrecognized option '" + words.quoted(2) + "'");
                }
            }
            case "tracking" -> session.tracking.configure(words);
            case "caching" -> session.tracking.reverseForNextCommand(words);
            // Accept these subcommands and do nothing, because neither clients nor keys are ever evicted here.
            case "no-evict", "no-touch" -> words.requireForSubcommand(3);
            case "id", "getname", "info", "list" -> {
                words.requireForSubcommand(2);
                return describe(words.option(1));
            }
            default -> throw words.unknownSubcommand("ID, INFO, LIST, GETNAME, SETNAME, SETINFO, TRACKING and CACHING");
        }
        introduce();
        return OK;
    }

    /// Passes what the client has said about itself to the views of who uses what.
    private void introduce() {
        session.client.activity().application(session.name);
        session.client.activity().library((session.library + " " + session.libraryVersion).strip());
    }

    private RedisReply describe(String subcommand) {
        boolean isRoot = session.environment.authentication.admits(RouteAccess.ROOT, session.caller());
        return switch (subcommand) {
            case "id" -> integer(session.id);
            case "getname" -> session.name.isEmpty() ? NULL : text(session.name);
            default ->
                ServerCommands.verbatim(session.environment.connections.stream()
                        .filter(each -> subcommand.equals("info")
                                ? each.session == session
                                : isRoot
                                        || Objects.equals(
                                                each.session.caller().user(),
                                                session.caller().user()))
                        .sorted(Comparator.comparingLong(each -> each.session.id))
                        .map(ClientCommands::lineOf)
                        .collect(Collectors.joining()));
        };
    }

    private static String lineOf(RedisConnection connection) {
        RedisSession other = connection.session;
        return "id=" + other.id + " addr=" + connection.remoteAddress() + " name=" + other.name
                + " age=" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - other.startNanos) + " db="
                + other.database
                + " user=" + Objects.requireNonNullElse(other.caller().user(), DEFAULT_USER) + " resp="
                + (other.isResp3 ? 3 : 2)
                + " lib-name=" + other.library + " lib-ver=" + other.libraryVersion + "\n";
    }
}
