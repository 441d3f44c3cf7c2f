package io.althing.feature.consul.state.acl;

import static io.althing.feature.consul.state.acl.AclTables.GRANTS;
import static io.althing.feature.consul.state.acl.AclTables.HOLDERS;
import static io.althing.feature.consul.state.acl.AclTables.MARKS;
import static io.althing.feature.consul.state.acl.AclTables.PERMISSIONS;
import static io.althing.feature.consul.state.acl.AclTables.POLICIES;
import static io.althing.feature.consul.state.acl.AclTables.ROLES;
import static io.althing.feature.consul.state.acl.AclTables.SECRETS;
import static io.althing.feature.consul.state.acl.AclTables.TOKENS;

import io.althing.feature.consul.state.acl.AclTables.Mark;
import io.althing.platform.state.Refusal.Kind;
import io.althing.platform.state.Table;
import io.althing.store.auth.User;
import io.althing.store.auth.UserIdentity;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/// Changes ACL policies, roles and tokens. In the same command, it updates the cluster users and
/// roles that represent them. Each operation uses a new writer.
public final class AclWriter {
    /// The maximum number of tokens, and also of policies and of roles. It is limited because all
    /// users are kept in memory, and every change copies all of them.
    @Limit(
            of = "ACL tokens, and as many policies and roles",
            per = Limit.Per.CLUSTER,
            unshared = "the roles of a team have no permission for ACLs")
    private static final int COUNT_MAX = 10_000;

    @Limit(of = "rules of all policies of an ACL token", per = Limit.Per.OWNER)
    private static final int RULES_MAX = 5_000;

    private static final int STEPS_PER_RULE = 20;
    private static final int STEPS_PER_USER = 5;
    private static final Duration LEASE_MAX = Duration.ofDays(3_650);

    /// The number of Consul's state machine, to which the derived roles refer.
    public static final int MODULE = 4;

    private final Workspace keys;
    private final AclView view;
    private final SortedMap<String, User> users;
    private final SortedMap<String, UserRole> roles;

    private AclWriter(Workspace keys) {
        this.keys = keys;
        this.view = new AclView(keys);
        this.users = new TreeMap<>(keys.auth().users());
        this.roles = new TreeMap<>(keys.auth().roles());
        keys.budget().step((long) STEPS_PER_USER * (users.size() + roles.size()));
    }

    public static void change(Workspace keys, Consumer<AclWriter> change) {
        var writer = new AclWriter(keys);
        change.accept(writer);
        MARKS.add(keys, Mark.CHANGED);
        if (!writer.users.equals(keys.auth().users())
                || !writer.roles.equals(keys.auth().roles())) {
            keys.replaceUsersAndRoles(writer.users, writer.roles);
        }
    }

    /// Deletes the token that is attached to the ended lease, if there is one.
    public static void leaseEnded(long lease, Workspace keys) {
        TOKENS.attachedTo(keys, lease).forEach(id -> change(keys, writer -> writer.remove(id)));
    }

    public void putPolicy(AclPolicy policy, boolean isNew) {
        requireNotBuiltIn(policy.id());
        if (!policy.rules().stream().allMatch(AclRule::isOfConsul)) {
            throw Kind.INVALID_ARGUMENT.because("Invalid Policy: a rule is about a name of another protocol");
        }
        if (view.policyNamed(policy.name())
                .filter(other -> !other.value().id().equals(policy.id()))
                .isPresent()) {
            throw Kind.ALREADY_EXISTS.because(
                    "Invalid Policy: A Policy with Name \"" + policy.name() + "\" already exists");
        }
        requireState(POLICIES, policy.id(), isNew, "policy");
        POLICIES.put(keys, policy.id(), policy);
        refresh(policy.id());
    }

    public void deletePolicy(UUID id) {
        requireNotBuiltIn(id);
        POLICIES.delete(keys, id);
        refresh(id);
    }

    private static void requireNotBuiltIn(UUID id) {
        if (AclPolicy.BUILT_IN.stream().anyMatch(policy -> policy.id().equals(id))) {
            throw Kind.INVALID_ARGUMENT.because("Changing or deleting a builtin policy is not permitted");
        }
    }

    public void putRole(AclRole role, boolean isNew) {
        if (view.roleNamed(role.name())
                .filter(other -> !other.value().id().equals(role.id()))
                .isPresent()) {
            throw Kind.ALREADY_EXISTS.because("Invalid Role: A Role with Name \"" + role.name() + "\" already exists");
        }
        requireState(ROLES, role.id(), isNew, "role");
        ROLES.put(keys, role.id(), role);
        refresh(role.id());
    }

    public void deleteRole(UUID id) {
        ROLES.delete(keys, id);
        refresh(id);
    }

    private void requireState(Table<UUID, ?> table, UUID id, boolean isNew, String kind) {
        if (isNew == table.contains(keys, id)) {
            throw isNew
                    ? Kind.ALREADY_EXISTS.because("Invalid " + kind + ": the ID " + id + " is already in use")
                    : Kind.NOT_FOUND.because("Cannot find " + kind + " " + id);
        }
        if (isNew && table.all().count(keys) >= COUNT_MAX) {
            throw Kind.RESOURCE_EXHAUSTED.because(
                    "no further " + kind + " is allowed beyond " + COUNT_MAX + ": delete some");
        }
    }

    public void putToken(AclToken token, AclToken.Change change) {
        if (change == AclToken.Change.UPDATE) {
            update(token);
            return;
        }
        if (change == AclToken.Change.BOOTSTRAP && MARKS.contains(keys, Mark.BOOTSTRAPPED)) {
            throw Kind.PERMISSION_DENIED.because("Permission denied: ACL bootstrap no longer allowed: create a token"
                    + " with the policy global-management, and send root:PASSWORD as the token for that");
        }
        requireState(TOKENS, token.accessor(), true, "token");
        if (token.isAnonymous() || SECRETS.where(token.secretHash()).count(keys) > 0) {
            throw Kind.ALREADY_EXISTS.because("Invalid Token: its AccessorID or SecretID is already in use");
        }
        // A new leader restarts the TTL of all leases, so the lease may end late. It only deletes the token; each
        // request checks the expiry time itself.
        long leftMillis = Math.clamp(token.expiresMillis() - keys.calendarMillis(), 1, LEASE_MAX.toMillis());
        long lease = token.expiresMillis() == 0 ? 0 : keys.grantLease(Duration.ofMillis(leftMillis));
        MARKS.add(keys, Mark.BOOTSTRAPPED);
        // An existing user with this name may have roles that the creator of the token must not gain.
        users.remove(AclToken.userOf(token.accessor()));
        store(token, lease);
    }

    private void update(AclToken token) {
        AclToken old = view.token(token.accessor())
                .orElseThrow(() -> Kind.NOT_FOUND.because("Cannot find token " + token.accessor()))
                .value();
        if (keys.featureLevel() >= FeatureLevel.SECOND
                && !old.isAnonymous()
                && !users.containsKey(AclToken.userOf(old.accessor()))) {
            throw Kind.INVALID_ARGUMENT.because("The token is revoked, because its user was deleted: create a new one");
        }
        var row = TOKENS.row(keys, token.accessor());
        for (String name : old.users()) {
            users.computeIfPresent(
                    name, (_, user) -> user.withoutRole(old.links().roleName()));
        }
        store(
                new AclToken(
                        old.accessor(),
                        old.secretHash(),
                        token.description(),
                        token.links(),
                        old.isLocal(),
                        old.createdMillis(),
                        old.expiresMillis()),
                row == null ? 0 : row.lease());
        release(old.links().roleName());
    }

    private void store(AclToken token, long lease) {
        TOKENS.put(keys, token.accessor(), token, lease);
        String role = token.links().roleName();
        if (!GRANTS.contains(keys, role) || !roles.containsKey(role) || lacksFeatures(role)) {
            GRANTS.put(keys, role, token.links());
            grant(role, token.links());
        }
        for (String name : token.users()) {
            long id = token.isAnonymous() || keys.featureLevel() < FeatureLevel.SECOND
                    ? 0
                    : AclToken.userIdOf(token.secretHash());
            User user = users.getOrDefault(
                    name, new User(name, "", 0, new TreeSet<>()).withIdentity(new UserIdentity(id, 0)));
            if (!token.isAnonymous() || !token.links().equals(AclLinks.NONE)) {
                users.put(name, user.withRole(role));
            } else if (user.roles().isEmpty()) {
                // Remove the user, because even a user without permissions may make some calls.
                users.remove(name);
            }
        }
    }

    /// Returns whether a role is from below feature level 3, and can now be restricted to its features.
    private boolean lacksFeatures(String role) {
        return keys.featureLevel() >= FeatureLevel.THIRD
                && PERMISSIONS.get(keys, role) instanceof RolePermissions stored
                && !stored.hasFeatures();
    }

    public void deleteToken(UUID accessor) {
        if (accessor.equals(AclToken.ANONYMOUS.accessor())) {
            throw Kind.INVALID_ARGUMENT.because("Delete operation not permitted on the anonymous token");
        }
        var row = TOKENS.row(keys, accessor);
        long lease = row == null ? 0 : row.lease();
        remove(accessor);
        if (lease != 0) {
            keys.endLease(lease);
        }
    }

    private void remove(UUID accessor) {
        AclToken token = TOKENS.get(keys, accessor);
        if (token != null) {
            TOKENS.delete(keys, accessor);
            users.remove(AclToken.userOf(accessor));
            release(token.links().roleName());
        }
    }

    private void release(String role) {
        if (HOLDERS.where(role).count(keys) == 0) {
            GRANTS.delete(keys, role);
            PERMISSIONS.delete(keys, role);
            roles.remove(role);
            users.replaceAll((_, user) -> user.roles().contains(role) ? user.withoutRole(role) : user);
        }
    }

    /// Recomputes every cluster role that depends on the changed ACL policy or ACL role.
    private void refresh(UUID changed) {
        var concerned = new TreeSet<>(List.of(changed));
        view.roles()
                .map(AclView.Stored::value)
                .filter(role -> role.links().policies().contains(changed))
                .forEach(role -> concerned.add(role.id()));
        for (var row : GRANTS.all().rows(keys, Integer.MAX_VALUE)) {
            AclLinks links = row.value();
            if (links.policies().contains(changed) || links.roles().stream().anyMatch(concerned::contains)) {
                grant(row.key(), links);
            }
        }
    }

    private void grant(String role, AclLinks links) {
        List<AclLinks> all = new ArrayList<>(List.of(links));
        links.roles()
                .forEach(id ->
                        view.role(id).ifPresent(found -> all.add(found.value().links())));
        List<AclRule> rules = new ArrayList<>();
        all.stream()
                .flatMap(each -> each.policies().stream())
                .distinct()
                .forEach(id -> view.policy(id)
                        .ifPresent(found -> rules.addAll(found.value().rules())));
        all.forEach(each -> each.identities().forEach(identity -> rules.addAll(identity.rules())));
        if (rules.size() > RULES_MAX) {
            throw Kind.RESOURCE_EXHAUSTED.because("a token would have " + rules.size() + " rules, and at most "
                    + RULES_MAX + " are allowed: use prefixes");
        }
        keys.budget().step((long) STEPS_PER_RULE * rules.size());
        var stored = RolePermissions.of(AclRule.permissions(rules), keys.featureLevel() >= FeatureLevel.THIRD);
        var derivation = UserRole.Derivation.of(MODULE, stored.permissions());
        UserRole old = roles.get(role);
        if (old == null || !derivation.equals(old.derivation()) || !PERMISSIONS.contains(keys, role)) {
            PERMISSIONS.put(keys, role, stored);
        }
        roles.put(role, new UserRole(role, List.of(), old == null ? UserLimits.NONE : old.limits(), derivation, 0));
    }
}
