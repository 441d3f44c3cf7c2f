package io.althing.feature.consul.state.acl;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import io.althing.store.module.AsciiCase;
import java.util.List;
import java.util.UUID;

/// The tables of policies, roles and tokens.
public final class AclTables {
    record Named(String lowerCase, UUID id) {}

    /// The key of the index that finds a token by the hash of its secret. It contains everything
    /// needed to authenticate a request, so that no value must be read.
    record Secret(Bytes hash, UUID accessor, long expiresMillis) {}

    record Holder(String role, UUID accessor) {}

    enum Mark {
        /// This row is written with every change of a policy, role or token, so that blocking
        /// queries can watch it.
        CHANGED,
        BOOTSTRAPPED
    }

    static final Table<Named, Empty> POLICY_NAMES = Table.ofKeys(9, "acl_policy_names", Named.class);
    static final Table<UUID, AclPolicy> POLICIES = Table.of(10, "acl_policies", UUID.class, AclPolicy.class)
            .indexedBy(POLICY_NAMES, (id, policy) -> List.of(new Named(AsciiCase.lower(policy.name()), id)))
            .retention(Retention.ownedByUsers("A user deletes the policy or role."));

    static final Table<Named, Empty> ROLE_NAMES = Table.ofKeys(11, "acl_role_names", Named.class);
    static final Table<UUID, AclRole> ROLES = Table.of(12, "acl_roles", UUID.class, AclRole.class)
            .indexedBy(ROLE_NAMES, (id, role) -> List.of(new Named(AsciiCase.lower(role.name()), id)))
            .retention(Retention.ownedByUsers("A user deletes the policy or role."));

    static final Table<Secret, Empty> SECRETS = Table.ofKeys(13, "acl_secrets", Secret.class);
    static final Table<Holder, Empty> HOLDERS = Table.ofKeys(14, "acl_holders", Holder.class);

    /// The tokens by accessor id. A token with an expiry time is attached to a lease.
    static final Table<UUID, AclToken> TOKENS = Table.of(15, "acl_tokens", UUID.class, AclToken.class)
            .indexedBy(SECRETS, (id, token) -> List.of(new Secret(token.secretHash(), id, token.expiresMillis())))
            .indexedBy(HOLDERS, (id, token) -> List.of(new Holder(token.links().roleName(), id)))
            .retention(Retention.ownedByUsers("A user deletes the token, or the token expires."));

    /// The distinct sets of links that tokens use, keyed by [AclLinks#roleName].
    static final Table<String, AclLinks> GRANTS = Table.of(16, "acl_grants", String.class, AclLinks.class)
            .retention(Retention.automatic("The last token with these policies and roles is deleted."));

    /// The permissions of each cluster role in [#GRANTS].
    static final Table<String, RolePermissions> PERMISSIONS = Table.of(
                    18, "acl_permissions", String.class, RolePermissions.class)
            .retention(Retention.automatic("The last token with these policies and roles is deleted."));

    static final Table<Mark, Empty> MARKS =
            Table.ofKeys(17, "acl_marks", Mark.class).retention(Retention.fixedRows(Mark.values().length));

    public static final List<Table<?, ?>> ALL = List.of(POLICIES, ROLES, TOKENS, GRANTS, PERMISSIONS, MARKS);

    private AclTables() {}
}
