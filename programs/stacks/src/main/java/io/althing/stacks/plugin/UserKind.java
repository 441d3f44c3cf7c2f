package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;
import static io.althing.stacks.plugin.ManagedKind.texts;

import io.althing.client.Althing;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;
import java.util.List;
import java.util.Optional;

/// The resource type `althing_user`, which manages a user and its roles. The cluster never returns
/// a password, so the password in the state is assumed to be current.
final class UserKind implements ManagedKind {
    private static final Value NO_ROLES = Value.set(Type.STRING, List.of());

    @Override
    public List<ResourceArgument> arguments() {
        var password = Field.of(
                Type.STRING, "Without one, the user logs in with a certificate.", Flag.OPTIONAL, Flag.SENSITIVE);
        return List.of(
                ResourceArgument.identity("name", "The user's name."),
                new ResourceArgument("password", password, Value.nullOf(Type.STRING), false),
                ResourceArgument.optional("roles", NO_ROLES, "All roles of the user."));
    }

    @Override
    public void validate(Value wanted) {
        if (text(wanted, "name").isEmpty()
                || wanted.get("password").equals(Value.of(""))
                || texts(wanted, "roles").contains("")) {
            throw new IllegalArgumentException("a name, a password or a role cannot be empty");
        }
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        String name = text(known, "name");
        return Optional.of(name)
                .filter(althing.access().users().await()::contains)
                .map(_ -> known.with(
                        "roles",
                        Value.set(
                                Type.STRING,
                                Value.strings(althing.access().rolesOf(name).await())
                                        .elements())));
    }

    @Override
    public Value create(Althing althing, Value wanted) {
        String name = text(wanted, "name");
        (wanted.get("password").isNull()
                        ? althing.access().addUserWithoutPassword(name)
                        : althing.access().addUser(name, text(wanted, "password")))
                .await();
        return wanted.with("roles", NO_ROLES);
    }

    @Override
    public void update(Althing althing, Value current, Value wanted) {
        String name = text(wanted, "name");
        List<String> before = texts(current, "roles");
        List<String> after = texts(wanted, "roles");
        after.stream()
                .filter(role -> !before.contains(role))
                .forEach(role -> althing.access().grantRole(name, role).await());
        if (!after.containsAll(before)) {
            // Read the roles again, because a role that this apply has deleted was already removed from the user.
            althing.access().rolesOf(name).await().stream()
                    .filter(role -> !after.contains(role))
                    .forEach(role -> althing.access().revokeRole(name, role).await());
        }
        // Change the password last, because the provider may be logged in as this user.
        if (!wanted.get("password").equals(current.get("password"))) {
            althing.access().changePassword(name, text(wanted, "password")).await();
        }
    }

    @Override
    public void delete(Althing althing, Value current) {
        althing.access().deleteUser(text(current, "name")).await();
    }
}
