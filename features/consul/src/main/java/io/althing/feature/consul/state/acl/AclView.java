package io.althing.feature.consul.state.acl;

import static io.althing.feature.consul.state.acl.AclTables.MARKS;
import static io.althing.feature.consul.state.acl.AclTables.POLICIES;
import static io.althing.feature.consul.state.acl.AclTables.POLICY_NAMES;
import static io.althing.feature.consul.state.acl.AclTables.ROLES;
import static io.althing.feature.consul.state.acl.AclTables.ROLE_NAMES;
import static io.althing.feature.consul.state.acl.AclTables.SECRETS;
import static io.althing.feature.consul.state.acl.AclTables.TOKENS;

import io.althing.feature.consul.state.acl.AclTables.Mark;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.data.KeyRange;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Reads ACL policies, roles and tokens, including the built-in ones, from one state of the store.
public record AclView(KeyspaceView keys) {
    /// A policy, role or token with the revisions of its creation and of its last change.
    public record Stored<T>(T value, long createIndex, long modifyIndex) {
        static <T> Stored<T> of(Row<?, T> row) {
            return new Stored<>(row.value(), row.createRevision(), row.modRevision());
        }

        static <T> Stored<T> builtIn(T value) {
            return new Stored<>(value, 1, 1);
        }
    }

    private <T> Optional<Stored<T>> find(Table<UUID, T> table, UUID id) {
        return Optional.ofNullable(table.row(keys, id)).map(Stored::of);
    }

    private Optional<UUID> idOf(Table<AclTables.Named, ?> names, String name) {
        return Optional.ofNullable(names.where(AsciiCase.lower(name)).first(keys))
                .map(row -> row.key().id());
    }

    private static Optional<Stored<AclPolicy>> builtIn(Predicate<AclPolicy> isMeant) {
        return AclPolicy.BUILT_IN.stream().filter(isMeant).findFirst().map(Stored::builtIn);
    }

    public Optional<Stored<AclPolicy>> policy(UUID id) {
        return builtIn(policy -> policy.id().equals(id)).or(() -> find(POLICIES, id));
    }

    /// Returns the policy with this name, ignoring case.
    public Optional<Stored<AclPolicy>> policyNamed(String name) {
        return builtIn(policy -> policy.name().equals(AsciiCase.lower(name)))
                .or(() -> idOf(POLICY_NAMES, name).flatMap(this::policy));
    }

    public Stream<Stored<AclPolicy>> policies() {
        return Stream.concat(
                AclPolicy.BUILT_IN.stream().map(Stored::builtIn),
                POLICIES.all().scan(keys).map(Stored::of));
    }

    public Optional<Stored<AclRole>> role(UUID id) {
        return find(ROLES, id);
    }

    /// Returns the role with this name, ignoring case.
    public Optional<Stored<AclRole>> roleNamed(String name) {
        return idOf(ROLE_NAMES, name).flatMap(this::role);
    }

    public Stream<Stored<AclRole>> roles() {
        return ROLES.all().scan(keys).map(Stored::of);
    }

    /// Returns the token with this accessor id. The result can be a token that has expired but has
    /// not been deleted yet.
    public Optional<Stored<AclToken>> token(UUID accessor) {
        return find(TOKENS, accessor)
                .or(() -> Optional.of(AclToken.ANONYMOUS)
                        .filter(token -> token.accessor().equals(accessor))
                        .map(Stored::builtIn));
    }

    public Stream<Stored<AclToken>> tokens() {
        return Stream.concat(
                token(AclToken.ANONYMOUS.accessor()).stream(),
                TOKENS.all()
                        .scan(keys)
                        .map(Stored::of)
                        .filter(each -> !each.value().isAnonymous()));
    }

    /// Returns the accessor id of the token with this secret; empty if there is no such token or it
    /// has expired. Reads nothing from the disk.
    public Optional<UUID> accessorOf(String secret, long nowMillis) {
        return SECRETS.where(AclToken.hash(secret)).keys(keys, 1).stream()
                .filter(key -> key.expiresMillis() == 0 || key.expiresMillis() > nowMillis)
                .map(AclTables.Secret::accessor)
                .findFirst();
    }

    /// Returns the revision of the latest change of any policy, role or token, or 0 if there was
    /// none.
    public long revision() {
        var row = MARKS.row(keys, Mark.CHANGED);
        return row == null ? 0 : row.modRevision();
    }

    public static KeyRange changes() {
        return KeyRange.single(MARKS.bytesOf(Mark.CHANGED));
    }
}
