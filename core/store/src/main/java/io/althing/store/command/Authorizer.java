package io.althing.store.command;

import static io.althing.store.auth.PermissionSpace.KEYS;
import static io.althing.store.auth.PermissionSpace.PREFIXED;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DerivedNames;
import io.althing.store.auth.LeaseOwner;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserPermissions;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.StoreInvariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a caller has permission for a request. Anything that is not explicitly allowed
/// is denied. A transaction needs permission for all its branches, even those that are not
/// executed. The rules are etcd's, except that leases have owners.
///
/// Each `check` method returns null if the request is allowed, and otherwise the reason for the
/// refusal.
public final class Authorizer {
    /// The authorizer that allows everything, which is used while authentication is off.
    public static final Authorizer ALLOW_ALL = forReads(AuthState.OFF);

    private final AuthState authState;

    /// Returns the keys of clients that are attached to the lease with the given id.
    private final LongFunction<List<Bytes>> leaseKeys;

    private final LongFunction<String> leaseOwners;
    private final ModulePermissions modulePermissions;

    /// Creates an authorizer for one state of the store.
    ///
    /// @param leaseKeys returns the keys of clients that are attached to a lease
    /// @param leaseOwners returns the encoded [LeaseOwner] of a lease; empty if it is not known
    public Authorizer(
            AuthState authState,
            LongFunction<List<Bytes>> leaseKeys,
            LongFunction<String> leaseOwners,
            ModulePermissions modulePermissions) {
        this.authState = authState;
        this.leaseKeys = leaseKeys;
        this.leaseOwners = leaseOwners;
        this.modulePermissions = modulePermissions;
    }

    /// Creates an authorizer like the constructor, but returns [#ALLOW_ALL] if authentication is
    /// off.
    public static Authorizer of(
            AuthState authState,
            LongFunction<List<Bytes>> leaseKeys,
            LongFunction<String> leaseOwners,
            ModulePermissions modulePermissions) {
        return authState.isEnabled() ? new Authorizer(authState, leaseKeys, leaseOwners, modulePermissions) : ALLOW_ALL;
    }

    /// Creates an authorizer that is only suitable for reads of clients' keys, because it knows no
    /// leases and no modules.
    public static Authorizer forReads(AuthState authState) {
        return new Authorizer(authState, _ -> List.of(), _ -> "", ModulePermissions.NONE);
    }

    /// Returns null if the caller may read the whole range of a space, and otherwise the reason for
    /// the refusal.
    public @Nullable Failure checkRead(Caller caller, PermissionSpace space, KeyRange range) {
        return authorize(caller, granted -> allowsName(caller, range, name -> granted.mayRead(space, name)));
    }

    /// Returns null if the caller may write the whole range of a space, and otherwise the reason for
    /// the refusal.
    public @Nullable Failure checkWrite(Caller caller, PermissionSpace space, KeyRange range) {
        return authorize(caller, granted -> allowsName(caller, range, name -> granted.mayWrite(space, name)));
    }

    /// Checks that the caller may read a range of names whose prefix identifies their feature.
    public @Nullable Failure checkRead(Caller caller, KeyRange range) {
        return checkRead(caller, PREFIXED, range);
    }

    /// Checks that the caller may write a range of names whose prefix identifies their feature.
    public @Nullable Failure checkWrite(Caller caller, KeyRange range) {
        return checkWrite(caller, PREFIXED, range);
    }

    /// Checks that the caller may read at least one name of a prefixed range, which must not be
    /// empty.
    public @Nullable Failure checkReadPartOf(Caller caller, KeyRange range) {
        return authorize(caller, userPermissions -> userPermissions.mayReadPartOf(PREFIXED, range));
    }

    /// Checks that the caller may write at least one name of a prefixed range, which must not be
    /// empty.
    public @Nullable Failure checkWritePartOf(Caller caller, KeyRange range) {
        return authorize(caller, userPermissions -> userPermissions.mayWritePartOf(PREFIXED, range));
    }

    /// Checks that the caller may execute an operation on the keys of clients.
    public @Nullable Failure check(Caller caller, KeyOperation keyOperation) {
        return authorize(caller, userPermissions -> allows(caller, userPermissions, keyOperation));
    }

    /// Checks that the caller may end a lease or attach something to it. The owner of the lease
    /// always may. Another user may only if something is already attached and that user may write
    /// all of it, because such a user could delete it anyway.
    public @Nullable Failure checkLease(Caller caller, long leaseId) {
        return authorize(caller, userPermissions -> allowsLease(caller, userPermissions, leaseId));
    }

    /// Explains a refused command: returns the id of a lease that the command refers to and that
    /// the caller may not use, or 0 if there is none.
    public long forbiddenLease(Caller caller, Command command) {
        return leasesOf(command.unwrap())
                .filter(lease -> lease != 0 && checkLease(caller, lease) == Failure.PERMISSION_DENIED)
                .findFirst()
                .orElse(0);
    }

    private static LongStream leasesOf(Object operation) {
        return switch (operation) {
            case Command.Put put -> LongStream.of(put.lease());
            case Command.RevokeLease revoke -> LongStream.of(revoke.id());
            case Command.Transaction transaction ->
                Stream.concat(transaction.success().stream(), transaction.failure().stream())
                        .flatMapToLong(Authorizer::leasesOf);
            default -> LongStream.empty();
        };
    }

    /// Checks that the caller may renew a lease. The owner always may. Other users need permission
    /// to write everything that is attached to the lease.
    ///
    /// @param user the user to treat as the owner if the store has not recorded one; null if that
    ///     user is not known
    public @Nullable Failure checkLeaseRenewal(Caller caller, long leaseId, @Nullable String user) {
        boolean isOwn = user != null
                && user.equals(caller.user())
                && !authState
                        .deletedNames()
                        .isOutdated(
                                user,
                                LeaseOwner.decode(leaseOwners.apply(leaseId)).stamp());
        return authorize(
                caller,
                userPermissions -> userPermissions.isRoot()
                        || isOwn
                        || (user == null || !neededFor(leaseId).isEmpty())
                                && allowsLease(caller, userPermissions, leaseId));
    }

    /// Checks that the caller may read all keys of clients that are attached to a lease.
    public @Nullable Failure checkLeaseKeys(Caller caller, long leaseId) {
        return authorize(
                caller,
                userPermissions -> leaseKeys.apply(leaseId).stream()
                        .allMatch(key -> userPermissions.mayRead(KEYS, KeyRange.single(key))));
    }

    /// Returns whether authentication is on, and there are teams.
    public boolean separatesTeams() {
        return authState.isEnabled() && authState.hasTeams();
    }

    public boolean isInTeam(Caller caller) {
        return authState.teams().ofCaller(caller) != null;
    }

    /// Returns whether a lease must look to a caller as if it did not exist. A user of a team sees
    /// only its own leases, those whose keys it may all read, and the team's leases without keys.
    public boolean isLeaseHidden(Caller caller, long leaseId) {
        if (!isInTeam(caller)) {
            return false;
        }
        LeaseOwner owner = LeaseOwner.decode(leaseOwners.apply(leaseId));
        return !owner.is(authState, caller)
                && (leaseKeys.apply(leaseId).isEmpty()
                        ? owner.team() == null
                                || authState
                                        .teams()
                                        .isForeignId(caller, owner.team().name())
                        : checkLeaseKeys(caller, leaseId) != null);
    }

    /// Returns whether a request that refers to a lease must get the response for an absent lease,
    /// because a refusal would confirm it. This holds for a hidden lease, unless the caller may write
    /// all that is attached to it.
    public boolean isLeaseConcealed(Caller caller, long leaseId) {
        return modulePermissions.concealsLeases()
                && isLeaseHidden(caller, leaseId)
                && (neededFor(leaseId).isEmpty() || checkLease(caller, leaseId) != null);
    }

    /// Returns whether a list of leases or sessions must omit a lease. These are the hidden leases.
    /// For a user without a team, they are also the leases of each team whose keys it may not read.
    public boolean isLeaseUnlisted(Caller caller, long leaseId) {
        if (isInTeam(caller)) {
            return isLeaseHidden(caller, leaseId);
        }
        return LeaseOwner.decode(leaseOwners.apply(leaseId)).team() instanceof Team team
                && checkRead(caller, PermissionSpace.KEYS, KeyRange.prefix(Bytes.utf8(team.name() + "/"))) != null
                && (leaseKeys.apply(leaseId).isEmpty() || checkLeaseKeys(caller, leaseId) != null);
    }

    /// Checks that the caller is root.
    public @Nullable Failure checkRoot(Caller caller) {
        return authorizeUser(caller, user -> authState.permissions(user).isRoot());
    }

    /// Checks that the caller is root or an administrator of a team.
    public @Nullable Failure checkAdministrator(Caller caller) {
        return authorizeUser(
                caller,
                user -> authState.permissions(user).isRoot()
                        || !authState.teams().administeredBy(caller).isEmpty());
    }

    /// Checks that the caller may manage a user; see [io.althing.store.auth.TeamRules#mayManage].
    public @Nullable Failure checkManages(Caller caller, String user) {
        return authorizeUser(caller, _ -> authState.teams().mayManage(caller, user));
    }

    /// Checks that the caller is an existing user.
    public @Nullable Failure checkAuthenticated(Caller caller) {
        return authorizeUser(caller, _ -> true);
    }

    /// Checks that the caller may list and change the tokens of a user. Those are its own tokens,
    /// and those of the users that it manages.
    public @Nullable Failure checkTokensOf(Caller caller, String user) {
        return isSelf(caller, user) ? checkAuthenticated(caller) : checkManages(caller, user);
    }

    /// Checks that the caller may see a secret from which a user's clients derive their signatures.
    /// Only root may see its own secret by this rule, because that secret would outlast a token.
    public @Nullable Failure checkMaySeeSecret(Caller caller, String user) {
        return isSelf(caller, user) ? checkRoot(caller) : checkManages(caller, user);
    }

    private @Nullable Failure checkLogins(Caller caller, AuthChange.OfLogins change) {
        return switch (change) {
            case AuthChange.ChangeOwnPassword own -> authorizeUser(caller, _ -> isSelf(caller, own.name()));
            case AuthChange.AddToken add -> checkNewSecret(caller, add.user());
            case AuthChange.RotateToken rotate -> checkNewSecret(caller, rotate.user());
            case AuthChange.RevokeToken revoke -> checkTokensOf(caller, revoke.user());
            // Only members propose these.
            case AuthChange.ExpireTokens _, AuthChange.SignIn _ -> null;
        };
    }

    /// Only a provider's user itself may get its secrets, because the provider can give that user
    /// any role later.
    private @Nullable Failure checkNewSecret(Caller caller, String user) {
        boolean isForeign = !isSelf(caller, user)
                && authState.user(user) instanceof User holder
                && holder.logins().isOfProvider();
        Failure failure = checkTokensOf(caller, user);
        return failure == null && isForeign ? Failure.USER_OF_PROVIDER : failure;
    }

    private static boolean isSelf(Caller caller, String user) {
        return !caller.isAnonymous() && user.equals(caller.user());
    }

    /// Checks that the user who is named in a command of the log may execute that command.
    @Nullable
    public Failure check(Command command) {
        Command asked = command instanceof Command.Audited audited ? audited.command() : command;
        Caller caller = asked instanceof Command.Authenticated(var user, var _, var _, var _) && !user.isEmpty()
                ? Caller.of(user)
                : Caller.ANONYMOUS;
        if (asked instanceof Command.Authenticated named && checkProofs(named) instanceof Failure failure) {
            return failure;
        }
        return switch (command.unwrap()) {
            case Command.Put put -> check(caller, put);
            case Command.DeleteRange delete -> check(caller, delete);
            case Command.Transaction transaction -> check(caller, transaction);
            case Command.Batch batch -> check(caller, batch);
            case Command.GrantLease _ -> checkAuthenticated(caller);
            case Command.RevokeLease revoke ->
                isLeaseConcealed(caller, revoke.id()) ? checkAuthenticated(caller) : checkLease(caller, revoke.id());
            case Command.ModuleRequest moduleRequest ->
                check(
                        caller,
                        asked instanceof Command.Authenticated named ? named.otherUsers() : List.of(),
                        moduleRequest);
            case AuthChange.OfLogins change -> checkLogins(caller, change);
            case AuthChange change -> authorizeUser(caller, _ -> TeamDelegation.allows(authState, caller, change));
            case Command.RecordAudit(var action) when action.isFailedLogin() -> null;
            // A member records a refused request in the name of its user. No client can send this command.
            case Command.RecordAudit(var action) -> action.isRefusal() ? checkAuthenticated(caller) : checkRoot(caller);
            case Command.MoveLeader _, Command.AcceptClockJump _ -> checkRoot(caller);
            case Command.Compact _,
                    Command.RaiseAlarm _,
                    Command.ClearAlarm _,
                    MembershipChange.Replace _,
                    SiteChange _ -> asked instanceof Command.Authenticated ? checkRoot(caller) : null;
            // Only members propose these.
            case Command.ExpireLeases _,
                    Command.CheckState _,
                    Command.RaiseFeatureLevel _,
                    MembershipChange.Publish _ -> null;
            case MembershipChange _ -> checkRoot(caller);
            case Command.Authenticated _, Command.Audited _ ->
                throw new StoreInvariant.Violation("an unwrapped command has no user and no audit record");
        };
    }

    private @Nullable Failure checkProofs(Command.Authenticated command) {
        for (int i = 0; i < command.proofs().size(); i++) {
            String user = i == 0 ? command.user() : command.otherUsers().get(i - 1);
            LoginProof proof = command.proofs().get(i);
            if (!proof.equals(LoginProof.NONE)
                    && checkAuthenticated(Caller.of(user, proof)) instanceof Failure failure) {
                return failure;
            }
        }
        return null;
    }

    /// Checks a request to a module.
    ///
    /// @param otherUsers further users as whom the client has logged in; each needed permission may
    ///     come from any of the users
    private @Nullable Failure check(Caller caller, List<String> otherUsers, Command.ModuleRequest request) {
        String user = caller.user();
        if (!authState.isEnabled() || user == null) {
            return checkAuthenticated(caller);
        }
        List<UserPermissions> granted = Stream.concat(Stream.of(user), otherUsers.stream())
                .filter(name -> authState.user(name) != null)
                .map(name -> modulePermissions.ofUser(authState, name))
                .toList();
        boolean isAllowed = granted.stream().anyMatch(UserPermissions::isRoot)
                || !granted.isEmpty()
                        && modulePermissions.of(request).stream()
                                .allMatch(needed -> allows(caller, granted, request.module(), needed));
        return isAllowed ? null : Failure.PERMISSION_DENIED;
    }

    private @Nullable Failure check(Caller caller, Command.Batch batch) {
        for (Command each : batch.commands()) {
            var failure = each instanceof Command.ModuleRequest moduleRequest
                    ? check(caller, List.of(), moduleRequest)
                    : check(caller, (KeyOperation) each);
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private interface Rule {
        boolean allows(UserPermissions userPermissions);
    }

    private @Nullable Failure authorize(Caller caller, Rule rule) {
        return authorizeUser(caller, user -> rule.allows(modulePermissions.ofUser(authState, user)));
    }

    private @Nullable Failure authorizeUser(Caller caller, Predicate<String> rule) {
        if (!authState.isEnabled()) {
            return null;
        }
        String user = caller.user();
        if (user == null) {
            return Failure.UNAUTHENTICATED;
        }
        if (!authState.knows(caller)) {
            return authState.hasNewPassword(caller) ? Failure.PASSWORD_CHANGED : Failure.PERMISSION_DENIED;
        }
        return rule.test(user) ? null : Failure.PERMISSION_DENIED;
    }

    private boolean allows(Caller caller, UserPermissions userPermissions, KeyOperation keyOperation) {
        return userPermissions.isRoot()
                || switch (keyOperation) {
                    case RangeQuery query -> userPermissions.mayRead(KEYS, query.range());
                    case Command.Put put -> allowsPut(caller, userPermissions, put);
                    case Command.DeleteRange delete ->
                        userPermissions.mayWrite(KEYS, delete.range())
                                && (!delete.returnPrevious() || userPermissions.mayRead(KEYS, delete.range()));
                    case Command.Transaction transaction ->
                        transaction.keyConditions().stream()
                                        .map(KeyCondition::range)
                                        .allMatch(range -> userPermissions.mayRead(KEYS, range))
                                && transaction.success().stream()
                                        .allMatch(each -> allows(caller, userPermissions, each))
                                && transaction.failure().stream()
                                        .allMatch(each -> allows(caller, userPermissions, each));
                };
    }

    private boolean allows(Caller caller, List<UserPermissions> granted, int module, RangePermission needed) {
        return allowsName(caller, needed.range(), range -> {
            var permission = new RangePermission(needed.access(), range, needed.features());
            return granted.stream().anyMatch(each -> modulePermissions.isGranted(module, permission, each));
        });
    }

    private boolean allowsName(Caller caller, KeyRange range, Predicate<KeyRange> isGranted) {
        return modulePermissions.knowsDerivedNames() && caller.user() instanceof String user
                ? DerivedNames.allows(authState, user, range, modulePermissions::isMember, isGranted)
                : isGranted.test(range);
    }

    /// Checks a put. Attaching the key to a lease needs the same permission as ending that lease
    /// with all its keys.
    private boolean allowsPut(Caller caller, UserPermissions userPermissions, Command.Put put) {
        KeyRange key = KeyRange.single(put.key());
        return userPermissions.mayWrite(KEYS, key)
                && (!put.returnPrevious() || userPermissions.mayRead(KEYS, key))
                && (put.lease() == 0
                        || allowsLease(caller, userPermissions, put.lease())
                        || isLeaseConcealed(caller, put.lease()));
    }

    private boolean allowsLease(Caller caller, UserPermissions userPermissions, long leaseId) {
        String owner = leaseOwners.apply(leaseId);
        if (userPermissions.isRoot() || LeaseOwner.decode(owner).is(authState, caller)) {
            return true;
        }
        List<RangePermission> needed = neededFor(leaseId);
        return (owner.isEmpty() || !needed.isEmpty())
                && needed.stream()
                        .allMatch(each -> allowsName(
                                caller, each.range(), name -> userPermissions.mayWrite(each.neededSpace(), name)));
    }

    /// Returns the permissions that protect a lease: those for the keys of clients that are attached
    /// to it, and for the names that modules report for it.
    private List<RangePermission> neededFor(long leaseId) {
        List<RangePermission> needed = new ArrayList<>(KEYS.writing(leaseKeys.apply(leaseId)));
        needed.addAll(modulePermissions.ofLease(leaseId));
        return needed;
    }
}
