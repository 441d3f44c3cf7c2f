package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;

/// The `role` commands, which manage roles and their permissions.
public final class RoleCommands {
    private RoleCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("add", Add::new, "Add a role."),
                Subcommand.of(
                        "delete",
                        () -> new NameCommands.Delete("role", Access::deleteRole),
                        "Delete a role. Its users lose it."),
                Subcommand.of("get", Get::new, "Show the permissions of a role."),
                Subcommand.of("list", () -> new NameCommands.ListNames("role", Access::roles), "Show all roles."),
                Subcommand.of("features", Features::new, "Show the features to which a permission can be restricted."),
                Subcommand.of(
                        "grant-permission", GrantPermission::new, "Grant a role permission to read or write keys."),
                Subcommand.of(
                        "revoke-permission", RevokePermission::new, "Revoke the permission for exactly these keys."));
    }

    static void show(CommonOptions commonOptions, String role, List<Permission> permissions) {
        commonOptions.print("Role " + role);
        try (TextTable textTable = commonOptions.table("MAY", "KEYS", "FEATURES")) {
            permissions.forEach(each -> textTable.row(
                    name(each.kind()),
                    describe(each.keys()),
                    each.features().isEmpty() ? "all" : String.join(",", each.features())));
        }
    }

    static Json json(String role, List<Permission> permissions) {
        return Json.of("role", role).with("permissions", permissions);
    }

    private static String name(Permission.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static String describe(Keys keys) {
        String from = EscapedText.escaped(keys.from());
        if (keys.equals(Keys.all())) {
            return "all keys";
        }
        if (keys.equals(Keys.one(keys.from()))) {
            return from;
        }
        if (keys.equals(Keys.prefix(keys.from()))) {
            return from + "* (prefix " + from + ")";
        }
        String end = keys.equals(Keys.from(keys.from())) ? "the end" : EscapedText.escaped(keys.end());
        return "from " + from + " to before " + end;
    }

    /// The options `--prefix` and `--from-key`, which select the key range of a permission as in
    /// etcdctl.
    static final class KeyRangeOptions extends ArgumentGroup {
        private final Argument<Boolean> isPrefix =
                flag("--prefix", "all keys that begin with KEY; all keys if it is empty");
        private final Argument<Boolean> isFromKey = flag("--from-key", "KEY and all keys after it");

        Keys of(CommonOptions commonOptions, String key, String end) {
            boolean isRange = !end.isEmpty();
            if ((isPrefix.get() ? 1 : 0) + (isFromKey.get() ? 1 : 0) + (isRange ? 1 : 0) > 1) {
                throw CommandFailure.misused("--prefix, --from-key and ENDKEY exclude each other: use one of them");
            }
            if (isPrefix.get()) {
                return Keys.prefix(commonOptions.bytes(key));
            }
            if (isFromKey.get() && key.isEmpty()) {
                return Keys.all();
            }
            Bytes from = commonOptions.key(key);
            return isFromKey.get()
                    ? Keys.from(from)
                    : isRange ? Keys.between(from, commonOptions.bytes(end)) : Keys.one(from);
        }
    }

    private static final class Add extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");

        @Override
        protected void execute(Althing althing) {
            althing.access().addRole(name.get()).await();
            commonOptions.print("Role " + name + " created", "role", name.get());
        }
    }

    private static final class Get extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");

        @Override
        protected void execute(Althing althing) {
            List<Permission> permissions =
                    althing.access().permissionsOf(name.get()).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(json(name.get(), permissions));
            } else {
                show(commonOptions, name.get(), permissions);
            }
        }
    }

    private static final class Features extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            List<Access.Feature> features = althing.access().features().await();
            if (commonOptions.isStructured()) {
                features.forEach(each ->
                        commonOptions.print(Json.of("feature", each.name()).with("patterns", each.patterns())));
                return;
            }
            try (TextTable textTable = commonOptions.table("FEATURE", "NAMES")) {
                features.forEach(each -> textTable.row(
                        each.name(), each.patterns().isEmpty() ? "any" : String.join(" ", each.patterns())));
            }
        }
    }

    private static final class GrantPermission extends ClusterCommand {
        private final Argument<String> role = parameter("ROLE");
        private final Argument<Permission.Kind> kind = parameter("read|write|readwrite", "", Permission.Kind.class);
        private final Argument<String> key = parameter("KEY");
        private final Argument<String> end = optionalParameter("ENDKEY", "end of the range, exclusive", "");
        private final KeyRangeOptions keyRangeOptions = include(new KeyRangeOptions());
        private final Argument<List<String>> features = listOption(
                "--feature", "NAME", "restrict the permission to these features; `role features` lists them");

        @Override
        protected void execute(Althing althing) {
            Keys keys = keyRangeOptions.of(commonOptions, key.get(), end.get());
            var permission = new Permission(kind.get(), keys, features.get());
            althing.access().grant(role.get(), permission).await();
            String where =
                    permission.features().isEmpty() ? "" : " only in " + String.join(", ", permission.features());
            commonOptions.print(
                    "Role " + role + " may " + name(kind.get()) + " " + describe(keys) + where,
                    Json.of("role", role.get()).with("may", name(kind.get())));
        }
    }

    private static final class RevokePermission extends ClusterCommand {
        private final Argument<String> role = parameter("ROLE");
        private final Argument<String> key = parameter("KEY");
        private final Argument<String> end = optionalParameter("ENDKEY", "end of the range, exclusive", "");
        private final KeyRangeOptions keyRangeOptions = include(new KeyRangeOptions());

        @Override
        protected void execute(Althing althing) {
            Keys keys = keyRangeOptions.of(commonOptions, key.get(), end.get());
            althing.access().revoke(role.get(), keys).await();
            commonOptions.print(
                    "Permission of " + describe(keys) + " is revoked from role " + role, "role", role.get());
        }
    }
}
