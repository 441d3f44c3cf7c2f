package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;

import io.althing.client.Althing;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The resource type `althing_role`, which manages a role and all its permissions.
final class RoleKind implements ManagedKind {
    private static final Type FEATURES = Value.set(Type.STRING, List.of()).type();
    private static final BlockSchema PERMISSION = new BlockSchema(
            0,
            Map.of(
                    "access", Field.of(Type.STRING, "read, write or readwrite.", Flag.REQUIRED),
                    "key", Field.of(Type.STRING, "One key, or the first of a range.", Flag.OPTIONAL),
                    "range_end",
                            Field.of(Type.STRING, "The end of the range that starts at key, exclusive.", Flag.OPTIONAL),
                    "prefix", Field.of(Type.STRING, "All keys that begin with it; empty for all keys.", Flag.OPTIONAL),
                    "features",
                            Field.of(
                                    FEATURES,
                                    "The features to which it applies; all if it is left out.",
                                    Flag.OPTIONAL)),
            Map.of());
    private static final Value NONE = Value.set(PERMISSION.type(), List.of());

    @Override
    public List<ResourceArgument> arguments() {
        var permissions = new Field(
                NONE.type(),
                Set.of(Flag.OPTIONAL, Flag.COMPUTED),
                new BlockSchema.Nested(BlockSchema.Nesting.SET, PERMISSION, 0, 0),
                "All permissions of the role.");
        return List.of(
                ResourceArgument.identity("name", "The role's name."),
                new ResourceArgument("permissions", permissions, NONE, false));
    }

    @Override
    public void validate(Value wanted) {
        List<Permission> permissions = permissions(wanted);
        if (permissions.stream().map(Permission::keys).distinct().count() < permissions.size()) {
            throw new IllegalArgumentException(
                    "two permissions name the same keys; use one with access = \"readwrite\" and all the features");
        }
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        String name = text(known, "name");
        // The same key range can be written in several ways. Keep the form in the state, so that the plan shows no
        // false difference.
        Function<Permission, Value> spelling = permission -> known.get("permissions").parts().stream()
                .filter(each -> isSpellingOf(permission(each), permission, name))
                .findFirst()
                .orElseGet(() -> value(permission));
        return Optional.of(name)
                .filter(althing.access().roles().await()::contains)
                .map(_ -> known.with(
                        "permissions",
                        NONE.withElements(althing.access().permissionsOf(name).await().stream()
                                .map(spelling)
                                .toList())));
    }

    /// A permission without features that a team's administrator grants gets the features of the
    /// team. That is no difference, because granting it again would have the same result.
    private static boolean isSpellingOf(Permission written, Permission stored, String role) {
        boolean mayBeOfTeam = role.contains(":");
        return written.equals(stored) || mayBeOfTeam && written.equals(new Permission(stored.kind(), stored.keys()));
    }

    @Override
    public Value create(Althing althing, Value wanted) {
        althing.access().addRole(text(wanted, "name")).await();
        return wanted.with("permissions", NONE);
    }

    @Override
    public void update(Althing althing, Value current, Value wanted) {
        String name = text(wanted, "name");
        List<Permission> before = permissions(current);
        List<Permission> after = permissions(wanted);
        // Grant before revoking, so that users never lose access in between. A grant replaces an earlier grant for
        // the same keys.
        after.stream()
                .filter(permission -> !before.contains(permission))
                .forEach(permission -> althing.access().grant(name, permission).await());
        before.stream()
                .map(Permission::keys)
                .filter(keys -> after.stream().map(Permission::keys).noneMatch(keys::equals))
                .forEach(keys -> althing.access().revoke(name, keys).await());
    }

    @Override
    public void delete(Althing althing, Value current) {
        althing.access().deleteRole(text(current, "name")).await();
    }

    private static List<Permission> permissions(Value role) {
        return role.get("permissions").elements().stream()
                .map(RoleKind::permission)
                .toList();
    }

    private static Permission permission(Value value) {
        boolean prefix = !value.get("prefix").isNull();
        boolean range = !value.get("range_end").isNull();
        if (prefix != value.get("key").isNull() || (prefix && range)) {
            throw new IllegalArgumentException("a permission has either prefix, or key with or without range_end");
        }
        Keys keys = prefix
                ? Keys.prefix(text(value, "prefix"))
                : new Keys(Bytes.of(text(value, "key")), Bytes.of(range ? text(value, "range_end") : ""));
        return new Permission(
                ManagedKind.choice(value, "access", Permission.Kind.values()), keys, features(value.get("features")));
    }

    private static List<String> features(Value names) {
        if (names.isNull()) {
            return List.of();
        }
        if (names.elements().isEmpty()) {
            throw new IllegalArgumentException("features is empty: name a feature, or leave it out for all features");
        }
        return names.elements().stream().map(Value::asString).toList();
    }

    private static Value value(Permission permission) {
        Keys keys = permission.keys();
        String from = keys.equals(Keys.all()) ? "" : keys.from().utf8();
        boolean prefix = keys.equals(Keys.prefix(from));
        Value absent = Value.nullOf(Type.STRING);
        return Value.object(Map.ofEntries(
                Map.entry("access", ManagedKind.word(permission.kind())),
                Map.entry(
                        "features",
                        permission.features().isEmpty()
                                ? Value.nullOf(FEATURES)
                                : Value.set(
                                        Type.STRING,
                                        permission.features().stream()
                                                .map(Value::of)
                                                .toList())),
                Map.entry("prefix", prefix ? Value.of(from) : absent),
                Map.entry("key", prefix ? absent : Value.of(from)),
                Map.entry(
                        "range_end",
                        prefix || keys.end().isEmpty()
                                ? absent
                                : Value.of(keys.end().utf8()))));
    }
}
