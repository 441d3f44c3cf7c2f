package io.althing.cli.login;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.login.Logins;
import io.althing.client.login.NewToken;
import io.althing.client.login.Token;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/// The `token` commands, which manage the tokens with which programs log in.
public final class TokenCommands {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,8})([smhd])");

    private TokenCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("create", Create::new, "Create a token, and print its secret."),
                Subcommand.of("list", ListTokens::new, "Show tokens and sessions, without their secrets."),
                Subcommand.of("rotate", Rotate::new, "Give a token a new secret, and print it."),
                Subcommand.of("revoke", Revoke::new, "Revoke a token or a session, and end its connections."));
    }

    /// Parses a duration such as `90d`. An empty text is zero, which selects the default.
    static Duration duration(String option, String text) {
        if (text.isEmpty()) {
            return Duration.ZERO;
        }
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches() || (option.equals("--ttl") && Long.parseLong(parts.group(1)) == 0)) {
            throw CommandFailure.misused(option + " must be a time such as 30s, 10m, 12h or 90d, not " + text);
        }
        long count = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }

    /// A command about the tokens of one user.
    private abstract static class TokenCommand extends ClusterCommand {
        final Argument<String> user =
                option("--for", "USER", "the user of the token; by default yourself", Logins.SELF);

        /// Prints only the secret to standard output, so that a script can keep it.
        void print(NewToken issued) {
            Token token = issued.token();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(token).with("secret", issued.secret()));
            } else {
                commonOptions.print(issued.secret());
                commonOptions.printNote("this is the token " + token.name() + " of " + token.user() + ", valid until "
                        + InstantFormat.of(token.expires()) + ". Save it now: it cannot be shown again");
            }
        }
    }

    private static final class Create extends TokenCommand {
        private final Argument<String> name = parameter("NAME", "says what the token is for, such as ci");
        private final Argument<String> ttl =
                option("--ttl", "TIME", "how long it is valid, such as 12h; 90d by default, at most 366d");

        @Override
        protected void execute(Althing althing) {
            print(althing.logins()
                    .createToken(user.get(), name.get(), duration("--ttl", ttl.get()))
                    .await());
        }
    }

    private static final class Rotate extends TokenCommand {
        private final Argument<String> name = parameter("NAME");
        private final Argument<String> ttl =
                option("--ttl", "TIME", "how long the new secret is valid; by default as long as before");
        private final Argument<String> overlap = option(
                "--overlap", "TIME", "how long the old secret stays valid; 1h by default, 0s after a leak", "1h");

        @Override
        protected void execute(Althing althing) {
            print(althing.logins()
                    .rotateToken(
                            user.get(), name.get(), duration("--ttl", ttl.get()), duration("--overlap", overlap.get()))
                    .await());
        }
    }

    private static final class Revoke extends TokenCommand {
        private final Argument<String> name = parameter("NAME");

        @Override
        protected void execute(Althing althing) {
            if (name.get().isEmpty()) {
                throw CommandFailure.misused(
                        "the name of the token must not be empty; `ctl token list` shows the names");
            }
            althing.logins().revokeToken(user.get(), name.get()).await();
            commonOptions.print("Token " + name + " revoked", "name", name.get());
        }
    }

    private static final class ListTokens extends TokenCommand {
        private final Argument<Boolean> isAll = flag("--all", "those of all users that you manage");

        @Override
        protected void execute(Althing althing) {
            Logins.Listing listing = isAll.get()
                    ? althing.logins().allTokens().await()
                    : new Logins.Listing(althing.logins().tokensOf(user.get()).await(), false);
            listing(listing.tokens())
                    .fields("user", "name")
                    .column("KIND", token -> Json.word(token.kind()) + (token.isCurrent() ? " (in use)" : ""))
                    .fields("created", "expires")
                    .print();
            if (listing.isIncomplete()) {
                throw CommandFailure.incomplete("there are more tokens: list those of one user with --for USER");
            }
        }
    }
}
