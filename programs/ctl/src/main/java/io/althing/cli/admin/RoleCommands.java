package io.althing.cli.admin;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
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

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new Add(terminal),
                new Delete(terminal),
                new Get(terminal),
                new ListRoles(terminal),
                new GrantPermission(terminal),
                new RevokePermission(terminal));
    }

    static void show(CommonOptions commonOptions, String role, List<Permission> permissions) {
        commonOptions.print("Role " + role);
        try (TextTable textTable = commonOptions.table("MAY", "KEYS")) {
            permissions.forEach(each -> textTable.row(name(each.kind()), describe(each.keys())));
        }
    }

    static JsonObject json(String role, List<Permission> permissions) {
        JsonArray all = new JsonArray();
        for (Permission each : permissions) {
            JsonObject out = Json.object("may", name(each.kind()));
            Json.add(out, "key", each.keys().from());
            Json.add(out, "rangeEnd", each.keys().end());
            all.add(out);
        }
        return Json.object("role", role, "permissions", all);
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
    static final class KeyRangeOptions implements HasArguments {
        private boolean isPrefix;
        private boolean isFromKey;

        @Override
        public void declare(Arguments arguments) {
            arguments.flag(
                    "--prefix", "all keys that begin with KEY; all keys if it is empty", value -> isPrefix = value);
            arguments.flag("--from-key", "KEY and all keys after it", value -> isFromKey = value);
        }

        Keys of(CommonOptions commonOptions, String key, String end) {
            boolean isRange = !end.isEmpty();
            if ((isPrefix ? 1 : 0) + (isFromKey ? 1 : 0) + (isRange ? 1 : 0) > 1) {
                throw CommandFailure.misused("--prefix, --from-key and ENDKEY exclude each other: use one of them");
            }
            if (isPrefix) {
                return Keys.prefix(commonOptions.bytes(key));
            }
            if (isFromKey && key.isEmpty()) {
                return Keys.all();
            }
            Bytes from = commonOptions.key(key);
            return isFromKey
                    ? Keys.from(from)
                    : isRange ? Keys.between(from, commonOptions.bytes(end)) : Keys.one(from);
        }
    }

    private static final class Add extends ClusterCommand {
        private String name = "";

        Add(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("add", "Add a role.");
            arguments.parameter("NAME", value -> name = value);
        }

        @Override
        protected void execute(Althing althing) {
            althing.access().addRole(name).await();
            commonOptions.print("Role " + name + " created", "role", name);
        }
    }

    private static final class Delete extends NameCommands.Delete {
        Delete(Terminal terminal) {
            super(terminal, "role", Access::deleteRole);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("delete", "Delete a role. Its users lose it.");
        }
    }

    private static final class Get extends ClusterCommand {
        private String name = "";

        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("get", "Show the permissions of a role.");
            arguments.parameter("NAME", value -> name = value);
        }

        @Override
        protected void execute(Althing althing) {
            List<Permission> permissions = althing.access().permissionsOf(name).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(json(name, permissions));
            } else {
                show(commonOptions, name, permissions);
            }
        }
    }

    private static final class ListRoles extends NameCommands.ListNames {
        ListRoles(Terminal terminal) {
            super(terminal, "role", Access::roles);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show all roles.");
        }
    }

    private static final class GrantPermission extends ClusterCommand {
        private String role = "";
        private Permission.Kind kind = Permission.Kind.READ;
        private String key = "";
        private String end = "";
        private final KeyRangeOptions keyRangeOptions = new KeyRangeOptions();

        GrantPermission(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("grant-permission", "Grant a role permission to read or write keys.");
            arguments.parameter("ROLE", value -> role = value);
            arguments.parameter("read|write|readwrite", "", Permission.Kind.class, value -> kind = value);
            arguments.parameter("KEY", value -> key = value);
            arguments
                    .parameter("ENDKEY", "end of the range, exclusive", value -> end = value)
                    .arity("0..1");
            keyRangeOptions.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            Keys keys = keyRangeOptions.of(commonOptions, key, end);
            althing.access().grant(role, new Permission(kind, keys)).await();
            commonOptions.print(
                    "Role " + role + " may " + name(kind) + " " + describe(keys), "role", role, "may", name(kind));
        }
    }

    private static final class RevokePermission extends ClusterCommand {
        private String role = "";
        private String key = "";
        private String end = "";
        private final KeyRangeOptions keyRangeOptions = new KeyRangeOptions();

        RevokePermission(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("revoke-permission", "Revoke the permission for exactly these keys.");
            arguments.parameter("ROLE", value -> role = value);
            arguments.parameter("KEY", value -> key = value);
            arguments
                    .parameter("ENDKEY", "end of the range, exclusive", value -> end = value)
                    .arity("0..1");
            keyRangeOptions.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            Keys keys = keyRangeOptions.of(commonOptions, key, end);
            althing.access().revoke(role, keys).await();
            commonOptions.print("Permission of " + describe(keys) + " is revoked from role " + role, "role", role);
        }
    }
}
