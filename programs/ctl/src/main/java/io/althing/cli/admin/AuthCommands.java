package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.AnonymousAccess;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Access;
import io.althing.client.admin.AccessState;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine;

/// The `auth` commands, which control whether clients must log in.
public final class AuthCommands {
    private AuthCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "enable",
                        Enable::new,
                        "Require clients to log in, except in protocols that allow-anonymous has named. A user"
                                + " root with the role root must exist."),
                Subcommand.of("disable", Disable::new, "Disable authentication: every client has all permissions."),
                Subcommand.of(
                        "status",
                        Status::new,
                        "Show whether authentication is enabled, and which protocols admit clients without a login."),
                Subcommand.of(
                        "allow-anonymous",
                        AllowAnonymous::new,
                        "Admit the clients of one protocol without a login, with the permissions of a role."),
                Subcommand.of(
                        "deny-anonymous", DenyAnonymous::new, "Require the clients of one protocol to log in again."));
    }

    private static final class Enable extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            long revision = althing.access().enable().await();
            commonOptions.print(
                    "Authentication Enabled", Json.of("enabled", true).with("revision", revision));
            var anonymous = AnonymousAccess.fetch(commonOptions);
            anonymous.describe().forEach(commonOptions::printNote);
            if (!anonymous.with("none").isEmpty()) {
                commonOptions.printNote(
                        "to admit those of a protocol: ctl auth allow-anonymous PROTOCOL ROLE --user root");
            }
        }
    }

    private static final class Disable extends ClusterCommand {
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            confirmation.ask(
                    "disable authentication, so that every client that reaches the cluster has all permissions,"
                            + " except for znodes whose ACL names only users of the cluster (digest:USER:*)");
            long revision = althing.access().disable().await();
            commonOptions.print(
                    "Authentication Disabled", Json.of("enabled", false).with("revision", revision));
        }
    }

    private static final class Status extends ClusterCommand {
        /// Connects without logging in, because the status request needs no login. A lazy client
        /// sends nothing before that request.
        @Override
        public Althing connect() {
            return commonOptions.connect(AlthingOptions::lazily);
        }

        @Override
        protected void execute(Althing althing) {
            AccessState state = althing.access().status().await();
            var anonymous = AnonymousAccess.fetch(commonOptions);

            String when = state.isEnabled() ? "\nNow, " : "\nOnce it is enabled, ";
            commonOptions.print(
                    "Authentication Status: " + state.isEnabled() + "\nAuthRevision: " + state.revision()
                            + anonymous.describe().stream()
                                    .map(line -> when + line)
                                    .collect(Collectors.joining()),
                    Json.of("enabled", state.isEnabled())
                            .with("authRevision", state.revision())
                            .with("anonymous", anonymous.byProtocol()));
        }
    }

    private static final class AllowAnonymous extends ClusterCommand {
        /// The names of the built-in protocols. They are accepted even if no member serves them, so
        /// that their clients can be admitted before a protocol is enabled.
        private static final List<String> BUILT_IN = List.of(
                "apollo",
                "consul",
                "dns",
                "etcd",
                "kubernetes",
                "metrics",
                "nacos",
                "native",
                "redis",
                "rocketmq",
                "seata",
                "spring",
                "terraform",
                "zookeeper");

        private final Argument<String> protocol = parameter("PROTOCOL", "as `auth status` lists it");
        private final Argument<String> role = parameter("ROLE", "replaces the role that they had");

        @Override
        protected void execute(Althing althing) {
            var served = AnonymousAccess.fetch(commonOptions).byProtocol().keySet();
            var known = new TreeSet<>(served);
            known.addAll(BUILT_IN);
            if (!known.contains(protocol.get())) {
                throw CommandFailure.misused(
                        "there is no protocol " + protocol + ": use one of " + String.join(", ", known));
            }
            Access access = althing.access();
            if (!role.get().equals("root") && !access.roles().await().contains(role.get())) {
                throw CommandFailure.failed("there is no role " + role + ": add it with `ctl role add " + role + "`");
            }
            String user = AnonymousAccess.USER_PREFIX + protocol.get();
            if (!access.users().await().contains(user)) {
                access.addUserWithoutPassword(user).await();
            }
            // Grant the new role before revoking the old ones, so that no request is rejected in between.
            access.grantRole(user, role.get()).await();
            for (String other : access.rolesOf(user).await()) {
                if (!other.equals(role.get())) {
                    access.revokeRole(user, other).await();
                }
            }
            commonOptions.print(
                    "Clients of " + protocol + " without a login act as the user " + user + " with the role " + role,
                    Json.of("user", user).with("role", role.get()));
            if (!served.isEmpty() && !served.contains(protocol.get())) {
                commonOptions.printNote("this has no effect yet: the members serve " + String.join(", ", served)
                        + ", but not " + protocol);
            }
        }
    }

    private static final class DenyAnonymous extends ClusterCommand {
        private final Argument<String> protocol = parameter("PROTOCOL", "as `auth status` lists it");

        @Override
        protected void execute(Althing althing) {
            String user = AnonymousAccess.USER_PREFIX + protocol.get();
            if (!althing.access().users().await().contains(user)) {
                throw CommandFailure.failed("clients of " + protocol
                        + " are not admitted without a login: `ctl auth status` lists those that are");
            }
            althing.access().deleteUser(user).await();
            commonOptions.print("Clients of " + protocol + " must log in", "protocol", protocol.get());
        }
    }
}
