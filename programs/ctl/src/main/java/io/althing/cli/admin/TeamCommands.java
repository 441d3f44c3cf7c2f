package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.UsageCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.limits.LimitKind;
import io.althing.client.limits.Teams;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/// The `team` commands, which add, show and delete teams.
public final class TeamCommands {

    private TeamCommands() {}

    /// @param more further commands of the group, which need the server's libraries
    public static CommandLine of(List<Subcommand> more) {
        CommandLine group = CommandGroup.of(
                Subcommand.of(
                        "add",
                        Add::new,
                        "Add a team with its own names in every feature, and roles for admins, writers and readers."),
                Subcommand.of("list", ListTeams::new, "Show your teams; for root, all teams."),
                Subcommand.of(
                        "show",
                        Show::new,
                        "Show a team's users, its limits and usage, and its names in each feature and protocol."),
                Subcommand.of(
                        "update",
                        Update::new,
                        "Give a team what it lacks of a new team, such as its names in a new feature."),
                Subcommand.of(
                        "delete",
                        Delete::new,
                        "Delete a team's roles, and its users who have no other roles. Its data stays."));
        more.forEach(
                each -> group.addSubcommand(Arguments.commandLine(each.command().get())));
        return group;
    }

    private abstract static class OfTeam extends ClusterCommand {
        final Argument<String> name = parameter("NAME", "the team: 2 to 24 lower-case letters and digits");
    }

    private static final class Add extends OfTeam {
        private final Argument<String> admin = option(
                "--admin", "USER", "the team's first administrator; a new user gets a random password, which is shown");
        private final LimitCommands.Values limits = include(new LimitCommands.Values());

        @Override
        protected void execute(Althing althing) {
            Map<LimitKind, Long> values = limits.parsed();
            althing.teams().add(name.get()).await();
            if (!values.isEmpty()) {
                althing.limits().setForTeam(name.get(), values).await();
            }
            String password = admin.get().isEmpty() ? "" : addAdmin(althing.access());
            if (commonOptions.isStructured()) {
                commonOptions.print(
                        Json.of("team", name.get()).with("admin", admin.get()).with("password", password));
                return;
            }
            commonOptions.print("Team " + name + " created: `ctl team show " + name + "` lists its names");
            if (!admin.get().isEmpty()) {
                commonOptions.print("Its administrator is " + EscapedText.cell(admin.get())
                        + (password.isEmpty() ? "" : ", with the password " + password));
            }
            if (!admin.get().isEmpty() && password.isEmpty()) {
                commonOptions.printNote("this user existed: if others may know its password or tokens, replace them");
            }
            if (values.isEmpty()) {
                commonOptions.printNote(
                        "the team has default limits: change them with `ctl limit set team " + name + "`");
            }
            if (!althing.access().status().await().isEnabled()) {
                commonOptions.printNote("authentication is off, so nothing separates the teams: run `ctl auth enable`");
            }
        }

        /// Returns the password of a new user, or an empty text if the user existed.
        private String addAdmin(Access access) {
            String password = "";
            if (!access.users().await().contains(admin.get())) {
                byte[] random = new byte[16];
                new SecureRandom().nextBytes(random);
                password = HexFormat.of().formatHex(random);
                access.addUser(admin.get(), password).await();
            }
            access.grantRole(admin.get(), name + ":admin").await();
            return password;
        }
    }

    private static final class Update extends OfTeam {
        @Override
        protected void execute(Althing althing) {
            althing.teams().update(name.get()).await();
            commonOptions.print("Team " + name + " updated", "team", name.get());
        }
    }

    private static final class Delete extends OfTeam {
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            confirmation.ask("delete the team " + name + " with its users");
            althing.teams().delete(name.get()).await();
            commonOptions.print("Team " + name + " deleted; its data stays", "team", name.get());
        }
    }

    private static final class ListTeams extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            listing(althing.teams().list().await())
                    .fields("team", "users")
                    .column("STORED", each -> UsageCommand.format(LimitKind.STORED_BYTES, each.storedBytes()))
                    .column("YOUR ROLES", each -> String.join(" ", each.ownRoles()))
                    .printOr("there is no team that you may see: root adds one with `ctl team add NAME`");
        }
    }

    private static final class Show extends OfTeam {
        @Override
        protected void execute(Althing althing) {
            Teams.Details team = althing.teams().get(name.get()).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(team));
                return;
            }
            listing(team.users())
                    .fields("user")
                    .column("ROLES", each -> String.join(" ", each.roles()))
                    .print();
            commonOptions.print("");
            try (TextTable table = commonOptions.table("LIMIT", "USED", "MAXIMUM", "DELAYED", "REFUSED", "COUNTED")) {
                team.usage()
                        .forEach((kind, use) -> table.row(
                                kind.label(),
                                UsageCommand.format(kind, use.used()),
                                use.max() == 0 ? "-" : UsageCommand.format(kind, use.max()),
                                Long.toString(use.delayed()),
                                Long.toString(use.refused()),
                                kind == LimitKind.STORED_BYTES ? "in the cluster" : "at one member"));
            }
            commonOptions.print("");
            for (Teams.Area area : team.areas()) {
                commonOptions.print((area.isProtocol() ? "protocol " : "feature ") + area.name() + ": " + area.usage());
                if (!area.keys().isEmpty()) {
                    commonOptions.print("    permissions: " + String.join(" ", area.keys()));
                }
            }
            if (team.isFrozen()) {
                commonOptions.printNote("the team is frozen, so its clients cannot write:"
                        + " if no export, restore or deletion is running, root runs that command again");
            }
            if (team.isOutdated()) {
                commonOptions.printNote(
                        "the team lacks some of these permissions: root grants them with `ctl team update " + name
                                + "`");
            }
        }
    }
}
