package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/// The `user` commands, which manage users and their roles.
///
/// A new password is typed twice at the terminal, or read from standard input. As in etcdctl, it
/// may also be given on the command line, but other users of the machine can read it there.
public final class UserCommands {
    private UserCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("add", Add::new, "Add a user; asks for the password."),
                Subcommand.of("delete", () -> new NameCommands.Delete("user", Access::deleteUser), "Delete a user."),
                Subcommand.of("get", Get::new, "Show the roles of a user."),
                Subcommand.of("list", () -> new NameCommands.ListNames("user", Access::users), "Show all users."),
                Subcommand.of("passwd", Passwd::new, "Change your own password, or that of a user you manage."),
                Subcommand.of("grant-role", GrantRole::new, "Grant a role to a user."),
                Subcommand.of("revoke-role", RevokeRole::new, "Revoke a role from a user."));
    }

    /// Reads a new password from the terminal or from standard input.
    private static final class NewPassword extends ArgumentGroup {
        private final Argument<Boolean> isInteractive =
                flagWithValue("--interactive", "ask for the password; =false reads it from standard input", true);

        String of(CommonOptions commonOptions, String user) throws IOException {
            if (!isInteractive.get()) {
                String line = new BufferedReader(
                                new InputStreamReader(commonOptions.terminal().in(), StandardCharsets.UTF_8))
                        .readLine();
                return nonEmpty(line == null ? "" : line);
            }
            String first = commonOptions.terminal().input().askPassword("Password of " + user + ": ");
            if (first == null) {
                throw CommandFailure.misused("no terminal to read the password of " + user
                        + ": write it to standard input and use --interactive=false");
            }
            String second = commonOptions
                    .terminal()
                    .input()
                    .askPassword("Type password of " + user + " again for confirmation: ");
            if (!first.equals(second)) {
                throw CommandFailure.failed("the two passwords differ, so nothing was changed: try again");
            }
            return nonEmpty(first);
        }
    }

    private static String nonEmpty(String password) {
        if (password.isEmpty()) {
            throw CommandFailure.misused(
                    "the password must not be empty; for a user without a password use --no-password");
        }
        return password;
    }

    private static final class Add extends ClusterCommand {
        private final Argument<String> name =
                parameter("NAME", "the user; NAME:PASSWORD works, but other users of the machine can read it");
        private final NewPassword password = include(new NewPassword());
        private final Argument<Boolean> isWithoutPassword =
                flag("--no-password", "a user that logs in with tokens or a client certificate only");
        private final Argument<String> given =
                option("--new-user-password", "PASSWORD", "as in etcdctl; other users of the machine can read it");

        @Override
        protected void execute(Althing althing) throws IOException {
            int colon = name.get().indexOf(':');
            boolean isGiven = !given.get().isEmpty() || colon >= 0;
            if (isWithoutPassword.get() && isGiven) {
                throw CommandFailure.misused("--no-password and a password exclude each other");
            }
            String user = isGiven && given.get().isEmpty() ? name.get().substring(0, colon) : name.get();
            Access access = althing.access();
            if (isWithoutPassword.get()) {
                access.addUserWithoutPassword(user).await();
            } else if (isGiven) {
                access.addUser(user, nonEmpty(given.get().isEmpty() ? name.get().substring(colon + 1) : given.get()))
                        .await();
            } else {
                access.addUser(user, password.of(commonOptions, user)).await();
            }
            commonOptions.print("User " + user + " created", "user", user);
        }
    }

    private static final class Get extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");
        private final Argument<Boolean> isDetailed = flag("--detail", "with the permissions of each role");

        @Override
        protected void execute(Althing althing) {
            Access access = althing.access();
            List<String> roles = access.rolesOf(name.get()).await();
            if (commonOptions.isStructured()) {
                var all = roles.stream()
                        .map(role -> isDetailed.get()
                                ? RoleCommands.json(
                                        role, access.permissionsOf(role).await())
                                : Json.of("role", role));
                commonOptions.print(Json.of("user", name.get()).with("roles", all.toList()));
                return;
            }
            commonOptions.print("User: " + name);
            commonOptions.print("Roles:" + (roles.isEmpty() ? "" : " " + String.join(" ", roles)));
            if (isDetailed.get()) {
                roles.forEach(role -> RoleCommands.show(
                        commonOptions, role, access.permissionsOf(role).await()));
            }
        }
    }

    private static final class Passwd extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");
        private final NewPassword password = include(new NewPassword());

        @Override
        protected void execute(Althing althing) throws IOException {
            if (name.get().equals(commonOptions.userName()) && !isRoot(althing)) {
                String old = commonOptions.password();
                if (old.startsWith("althing_")) {
                    old = commonOptions.terminal().input().askPassword("Current password of " + name + ": ");
                }
                if (old == null) {
                    throw CommandFailure.misused(
                            "a token cannot change the password: log in with the current password");
                }
                althing.logins()
                        .changePassword(old, password.of(commonOptions, name.get()))
                        .await();
            } else {
                althing.access()
                        .changePassword(name.get(), password.of(commonOptions, name.get()))
                        .await();
            }
            commonOptions.print("Password updated", "user", name.get());
        }

        /// Root needs no current password, and neither does anyone while authentication is off.
        private boolean isRoot(Althing althing) {
            return !althing.access().status().await().isEnabled()
                    || althing.access().rolesOf(name.get()).await().contains("root");
        }
    }

    private static final class GrantRole extends ClusterCommand {
        private final Argument<String> user = parameter("USER");
        private final Argument<String> role = parameter("ROLE");

        @Override
        protected void execute(Althing althing) {
            althing.access().grantRole(user.get(), role.get()).await();
            commonOptions.print(
                    "Role " + role + " is granted to user " + user,
                    Json.of("user", user.get()).with("role", role.get()));
        }
    }

    private static final class RevokeRole extends ClusterCommand {
        private final Argument<String> user = parameter("USER");
        private final Argument<String> role = parameter("ROLE");

        @Override
        protected void execute(Althing althing) {
            althing.access().revokeRole(user.get(), role.get()).await();
            commonOptions.print(
                    "Role " + role + " is revoked from user " + user,
                    Json.of("user", user.get()).with("role", role.get()));
        }
    }
}
