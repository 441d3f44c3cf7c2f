package io.althing.cli.admin;

import static io.althing.cli.diagnostics.UsageCommand.format;
import static io.althing.cli.diagnostics.UsageCommand.isSize;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.UsageCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import io.althing.client.error.RefusedException;
import io.althing.client.limits.LimitKind;
import io.althing.client.limits.Limits;
import java.math.BigInteger;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The `limit` commands, which set and show the resource limits of users and roles.
public final class LimitCommands {
    private static final Pattern VALUE = Pattern.compile("([1-9][0-9]{0,17}) ?([kMGT]B|[KMGT]iB)?");

    private LimitCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "set",
                        SetLimits::new,
                        "Set limits of a user, of each user with a role, or of a whole team. The other limits stay.",
                        "A user's own value is in force, else the greatest that one of its roles sets."),
                Subcommand.of(
                        "remove",
                        Remove::new,
                        "Remove limits of a user, a role or a team; without options, all of them."),
                Subcommand.of(
                        "show",
                        Show::new,
                        "Show the limits of all roles and users. A * marks a value that comes from a role."),
                Subcommand.of(
                        "usage",
                        UsageCommand::new,
                        "Show what each user has used at all members in the last 10 to 20 seconds, and"
                                + " which limits slow it."));
    }

    private static long parse(LimitKind kind, String text) {
        if (text.equals("unlimited")) {
            return Limits.UNLIMITED;
        }
        Matcher parts = VALUE.matcher(text);
        if (!parts.matches() || parts.group(2) != null && !isSize(kind)) {
            throw CommandFailure.misused("--" + kind.label() + " must be a whole number above 0"
                    + (isSize(kind) ? ", with a unit such as kB or MiB if you like," : "") + " or `unlimited`, not "
                    + text + "; `limit remove` removes a limit");
        }
        String unit = parts.group(2) == null ? "B" : parts.group(2).toUpperCase(Locale.ROOT);
        var factor = BigInteger.valueOf(unit.contains("I") ? 1024 : 1000).pow("BKMGT".indexOf(unit.charAt(0)));
        return new BigInteger(parts.group(1))
                .multiply(factor)
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValue();
    }

    /// The options that give values to limits.
    static final class Values implements HasArguments {
        private final Map<LimitKind, String> texts = new EnumMap<>(LimitKind.class);

        @Override
        public void declare(Arguments arguments) {
            for (LimitKind kind : LimitKind.values()) {
                arguments.option(
                        "--" + kind.label(),
                        isSize(kind) ? "SIZE" : "N",
                        (kind == LimitKind.STORED_BYTES ? "in the cluster" : "at each member")
                                + (isSize(kind) ? ", such as 10MB" : "") + "; or `unlimited`",
                        value -> texts.put(kind, value));
            }
        }

        Map<LimitKind, Long> parsed() {
            Map<LimitKind, Long> limits = new EnumMap<>(LimitKind.class);
            texts.forEach((kind, text) -> limits.put(kind, parse(kind, text)));
            return limits;
        }
    }

    private abstract static class Change extends ClusterCommand {
        final Map<LimitKind, Long> limits = new EnumMap<>(LimitKind.class);
        private final Argument<String> kind = parameter("KIND", "user, role or team");
        private final Argument<String> name = parameter("NAME");

        void change(Althing althing, String outcome) {
            var answer = switch (kind.get()) {
                case "user" -> althing.limits().setForUser(name.get(), limits);
                case "team" -> althing.limits().setForTeam(name.get(), limits);
                case "role" -> althing.limits().setForRole(name.get(), limits);
                default ->
                    throw CommandFailure.misused("the first argument must be `user`, `role` or `team`, not " + kind);
            };
            String subject = kind + " " + EscapedText.cell(name.get());
            try {
                commonOptions.print(subject + ": " + outcome, "revision", answer.await());
            } catch (RefusedException e) {
                if (String.valueOf(e.getMessage()).contains(" name not found")) {
                    throw CommandFailure.failed("there is no " + subject + ": `ctl " + kind + " list` shows all");
                }
                throw e;
            }
        }
    }

    private static final class SetLimits extends Change {
        private final Values values = include(new Values());

        @Override
        protected void execute(Althing althing) {
            limits.putAll(values.parsed());
            if (limits.isEmpty()) {
                throw CommandFailure.misused("name at least one limit, such as --requests-per-second 100");
            }
            var outcome = new StringJoiner(", ");

            limits.forEach((kind, value) -> outcome.add(kind.label() + " " + format(kind, value)));
            change(althing, outcome.toString());
        }
    }

    private static final class Remove extends Change {
        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            for (LimitKind kind : LimitKind.values()) {
                arguments.flag("--" + kind.label(), "remove this limit", isSet -> {
                    if (isSet) {
                        limits.put(kind, Limits.REMOVED);
                    }
                });
            }
        }

        @Override
        protected void execute(Althing althing) {
            if (limits.isEmpty()) {
                Stream.of(LimitKind.values()).forEach(kind -> limits.put(kind, Limits.REMOVED));
            }
            change(
                    althing,
                    "removed " + limits.keySet().stream().map(LimitKind::label).collect(Collectors.joining(", ")));
        }
    }

    private static final class Show extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            List<Limits.Entry> all = althing.limits().list().await();
            if (all.isEmpty() && !commonOptions.isStructured()) {
                commonOptions.print("no user or role has limits");
                return;
            }
            var listing = listing(all).fields("kind", "name");
            for (LimitKind kind : LimitKind.values()) {
                listing.column(UsageCommand.title(kind), each -> cell(each, kind));
            }
            listing.print();
        }

        private static String cell(Limits.Entry entry, LimitKind kind) {
            Long value = (entry.isRole() ? entry.own() : entry.inForce()).get(kind);
            return value == null ? "-" : format(kind, value) + (entry.own().containsKey(kind) ? "" : " *");
        }
    }
}
