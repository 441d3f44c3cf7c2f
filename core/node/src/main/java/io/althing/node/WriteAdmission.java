package io.althing.node;

import io.althing.node.condition.DiskReserveUse;
import io.althing.store.StoreView;
import io.althing.store.account.StoredBytesLimit;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.GrowthLimit;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.StateMachineModule;
import io.althing.store.share.FairShares;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Checks writes against the quotas before a member proposes them. Each member checks the writes of
/// its own clients against its own state, so concurrent writes may slightly exceed a quota.
///
/// As in etcd, the first put that does not fit raises an alarm, which makes all members refuse
/// puts. The other features need no alarm. The member adds a [GrowthLimit] to each command for a
/// full feature, and stops doing so when the feature has space again.
///
/// @param leases the pool of memory that leases and timers may fill. New leases are refused when it
///     is full, because leases that exceeded the heap would stop all members, and again after each
///     restart
public record WriteAdmission(
        StorageQuota quota, MemoryPool leases, StoreView store, long memberId, DiskReserveUse diskReserve) {
    /// The overhead in bytes that etcd assumes for a key-value pair.
    private static final long PAIR_BYTES = 256;

    /// The alarm is cleared when the usage has fallen to this fraction of the quota.
    private static final double CLEARED_BELOW = 0.9;

    @Limit(
            of = "percentage of a feature's quota up to which existing items may grow a little",
            per = Limit.Per.CLUSTER,
            unshared = "the limit `stored-bytes` stops a team earlier")
    private static final int OVERFULL_PERCENT = 125;

    @Limit(
            of = "percentage of a feature's quota up to which sessions, consumer groups and started work may add data",
            per = Limit.Per.CLUSTER,
            shared = true)
    private static final int RESERVE_PERCENT = 110;

    /// In a cluster with teams, the reserve ends here for the owners who have filled the quota.
    private static final int LARGE_OWNERS_PERCENT = 102;

    @Limit(
            of = "percentage of the audit log for all failed logins, or for one owner's refusals",
            per = Limit.Per.OWNER,
            beyond = "not recorded; one owner's failed logins get half of what the others leave")
    private static final int REJECTIONS_PERCENT = 25;

    /// Creates a check that does not know about earlier writes to full disks.
    public WriteAdmission(StorageQuota quota, MemoryPool leases, StoreView store, long memberId) {
        this(quota, leases, store, memberId, new DiskReserveUse());
    }

    /// Returns the commands that must precede a write: one that raises the alarm if its puts would
    /// exceed the quota, or those that clear the alarm if there is space again. Usually the list is
    /// empty.
    public List<Command> alarmCommands(Command command) {
        long putBytes = putBytes(command.unwrap());
        return putBytes == 0 ? List.of() : alarmCommands(putBytes);
    }

    /// Returns the commands that clear the alarm, if it is raised and there is space again.
    public List<Command> clearingCommands() {
        return shareInUse(0) > CLEARED_BELOW ? List.of() : alarmCommands(0);
    }

    private List<Command> alarmCommands(long putBytes) {
        double share = shareInUse(putBytes);
        if (share > 1) {
            var own = new MemberAlarm(memberId, MemberAlarm.Kind.QUOTA_FULL);
            return store.alarms().contains(own) ? List.of() : List.of(new Command.RaiseAlarm(own));
        }
        if (share > CLEARED_BELOW || store.alarms().isEmpty()) {
            return List.of();
        }
        return store.alarms().stream()
                .filter(alarm -> alarm.kind() == MemberAlarm.Kind.QUOTA_FULL)
                .<Command>map(Command.ClearAlarm::new)
                .toList();
    }

    private double shareInUse(long putBytes) {
        long usedBytes = StorageQuota.countedBytes(store.usage().ofClients());
        return quota.bytesMax() <= 0 ? 0 : (double) (usedBytes + putBytes) / quota.bytesMax();
    }

    /// Returns why a command must not be proposed, or null if it may be.
    ///
    /// @param onOverLimit receives the team or user whose limit `stored-bytes` refuses the command
    public @Nullable Failure refusal(Command command, Consumer<String> onOverLimit) {
        if (userOverLimit(command) instanceof String user) {
            onOverLimit.accept(store.auth().payerOf(user));
            return Failure.STORED_BYTES_LIMIT;
        }
        return isAuditLogFull(command) ? Failure.AUDIT_LOG_FULL : null;
    }

    /// Returns the team or user for which a write is refused, because it adds versions to too
    /// many old versions. Returns null if the write may go on. Even an overwrite is refused,
    /// because its old version stays until a compaction.
    public @Nullable String userOverLimit(Command command) {
        Command asked = command instanceof Command.Audited audited ? audited.command() : command;
        if (!(asked instanceof Command.Authenticated(var user, var _, var _, var plain))) {
            return null;
        }
        return isFull(user) && putBytes(plain) > 0 ? user : payerOverHistory(user, plain);
    }

    /// Returns the age up to which long histories are kept beyond their size.
    public Duration guaranteedHistory() {
        boolean isGuaranteed = store.auth().hasTeams()
                && store.auth().isEnabled()
                && !store.fullDisks().refusesNewData();
        return isGuaranteed ? quota.teamHistory() : Duration.ZERO;
    }

    /// Returns the team or user that a command writes for, if it has too many versions in a long
    /// history. Only the [guaranteed][#guaranteedHistory] versions can exceed the size of the
    /// history, so the refusal ends after that time.
    private @Nullable String payerOverHistory(String user, Command command) {
        if (command instanceof Command.Batch(var commands)) {
            return commands.stream()
                    .map(each -> payerOverHistory(user, each))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        if (!store.auth().hasTeams()
                || !(command instanceof Command.ModuleRequest request)
                || !(store.usage().module(request.module()) instanceof StateMachineModule module)
                || excessBytes(module, store.usage().of(module.number()).oldBytes()) == 0
                || guaranteedHistory().isZero()) {
            return null;
        }
        long caller = accountOf(user);
        long account = historyAccount(module, request, caller);
        ToLongFunction<StateMachineModule> excess =
                each -> excessBytes(each, store.usage().oldBytesOfAccount(account, each.number()));
        if (excess.applyAsLong(module) == 0) {
            return null;
        }
        String payer = account == caller
                ? store.auth().payerOf(user)
                : store.auth().payers().stream()
                        .filter(each -> User.account(each) == account)
                        .findFirst()
                        .orElse(User.ROOT);
        long limit = store.auth().limitsOfPayer(payer).get(UserLimit.STORED_BYTES);
        // Upkeep and releases go on for longer, but they leave old versions too.
        // Releases end last, so that a team can release the locks that it has taken.
        long reserveBytes =
                !request.takesSpace() ? limit / 2 : !request.isTeamData() && module.isUpkeep(request) ? limit / 4 : 0;
        long excessBytes = store.usage().modules().stream().mapToLong(excess).sum();
        return limit != UserLimits.UNLIMITED && excessBytes - limit > reserveBytes ? payer : null;
    }

    private long historyAccount(StateMachineModule module, Command.ModuleRequest request, long caller) {
        try {
            return request.isTeamData()
                    ? caller
                    : store.read(module.number(), keys -> module.historyAccount(request, caller, keys));
        } catch (RuntimeException _) {
            // A snapshot has replaced the store, or the request has a fault that is reported when it is applied.
            return caller;
        }
    }

    /// Returns by how much old versions exceed the size of a module's history, if that is a long one.
    private long excessBytes(StateMachineModule module, long oldBytes) {
        if (module.history().isChargedToUsers()) {
            return 0;
        }
        long quotaBytes = quota.bytesMax(store.usage().of(module.number()), store.usage());
        return Math.max(0, oldBytes - module.history().bytesMaxWithTeams(quotaBytes));
    }

    /// Returns whether a command must be refused, because it needs a record in an audit log that
    /// its user has filled.
    public boolean isAuditLogFull(Command command) {
        if (!(command instanceof Command.Audited(var _, var action, var asked, var _))) {
            return false;
        }
        String user = asked instanceof Command.Authenticated named ? named.user() : "";
        boolean isAdministrator =
                !store.auth().isEnabled() || store.auth().permissions(user).isRoot();
        if (isAdministrator && isRepair(command.unwrap(), action)) {
            return false;
        }
        var usage = store.usage().ofAudit(user, action, auditRetentionMillis());
        long rejectionBytesMax = quota.auditBytesMax() / 100 * REJECTIONS_PERCENT;
        boolean isShareFull = action.isRefusal()
                && rejectionBytesMax > 0
                && (action.isFailedLogin()
                        ? FairShares.isHalfReached(rejectionBytesMax, usage.failedLoginBytes(), usage.ownBytes())
                        : usage.ownBytes() >= rejectionBytesMax);
        // Expired records are deleted by the next record, so they must not keep it out.
        return !usage.hasExpired() && (isShareFull || !quota.hasAuditSpace(usage.bytes(), usage.ownBytes()));
    }

    /// Returns whether an administrator may need a command to keep the cluster running or secure.
    private static boolean isRepair(Command plain, AuditAction action) {
        return switch (plain) {
            case Command.ModuleRequest request -> !request.takesSpace();
            case Command.Batch _, AuthChange.SignIn _ -> false;
            default -> !action.isRefusal();
        };
    }

    /// Returns the command with the growth limit that each of its requests to a module needs. At
    /// feature level 1, the command loses the proofs of its logins, which version 1.0 cannot read.
    public Command limited(Command command) {
        return limited(command, "");
    }

    private Command limited(Command command, String user) {
        return switch (command) {
            case Command.ModuleRequest request -> request.limitedBy(limitOf(request, user));
            case Command.Batch(var commands) ->
                new Command.Batch(
                        commands.stream().map(each -> limited(each, user)).toList());
            case Command.Authenticated(var name, var others, var proofs, var plain) ->
                new Command.Authenticated(
                        name,
                        others,
                        store.membership().featureLevel() < FeatureLevel.SECOND ? List.of() : proofs,
                        limited(plain, name));
            case Command.Audited(var origin, var action, var asked, var _) ->
                new Command.Audited(origin, action, limited(asked, user), auditRetentionMillis());
            default -> command;
        };
    }

    /// Returns the longest retention of all members, so that one wrong flag deletes no records.
    /// Version 1.0 cannot read a command with another retention than the default.
    private long auditRetentionMillis() {
        return store.membership().featureLevel() < FeatureLevel.SECOND
                ? AuditRecord.RETENTION_MILLIS_DEFAULT
                : Math.max(quota.auditRetentionMillis(), store.membership().auditRetentionMillis());
    }

    private GrowthLimit limitOf(Command.ModuleRequest request, String user) {
        KeyspaceUsage usage = store.usage().of(request.module());
        long usedBytes = StorageQuota.countedBytes(usage);
        long guaranteedBytes = quota.guaranteedBytes(usage, store.usage());
        // Most writes are within the guaranteed part, and need not look at the other features.
        long bytesMax = usedBytes < guaranteedBytes ? guaranteedBytes : quota.bytesMax(usage, store.usage());
        double percent = bytesMax > 0 ? 100.0 * usedBytes / bytesMax : 0;
        long ownBytes = percent < 100 ? 0 : storedBytes(user, request.module());
        if (percent > RESERVE_PERCENT || hasUsedItsReserve(user, bytesMax, usedBytes, ownBytes)) {
            boolean isOverfull = percent > OVERFULL_PERCENT && request.takesSpace();
            return isOverfull ? GrowthLimit.FEATURE_OVERFULL : GrowthLimit.RESERVE_FULL;
        }
        if (!request.takesSpace()) {
            return GrowthLimit.NONE;
        }
        if (percent >= 100 && !StorageQuota.hasSpace(bytesMax, usedBytes, ownBytes)) {
            return GrowthLimit.FEATURE_FULL;
        }
        if (isFull(user)) {
            return GrowthLimit.USER_FULL;
        }
        return store.memoryBytes() > leases.capacityBytes() ? GrowthLimit.LEASES_FULL : GrowthLimit.NONE;
    }

    /// Returns whether a user has used its share of the reserve above a quota, or of the disks'.
    private boolean hasUsedItsReserve(String user, long bytesMax, long usedBytes, long ownBytes) {
        long account = store.auth().hasTeams() ? accountOf(user) : 0;
        if (account == 0) {
            return false;
        }
        return diskReserve.isUsedUp(store, account)
                || FairShares.isLarge(bytesMax, ownBytes)
                        && !StorageQuota.hasSpace(bytesMax / 100 * LARGE_OWNERS_PERCENT, usedBytes, ownBytes);
    }

    private long accountOf(String user) {
        return user.isEmpty() || !store.auth().isEnabled()
                ? 0
                : store.auth().permissions(user).account();
    }

    /// Returns what a user stores in a feature. What root stores is not counted, and neither is
    /// anything while authentication is off, so these callers may have stored everything.
    private long storedBytes(String user, int module) {
        long account = accountOf(user);
        return account == 0 ? Long.MAX_VALUE : store.usage().bytesOfAccount(account, module);
    }

    private boolean isFull(String user) {
        if (user.isEmpty() || !store.auth().isEnabled()) {
            return false;
        }
        UserPermissions permissions = store.auth().permissions(user);
        long oldBytes = store.usage().limitedOldBytes(permissions.account());
        return oldBytes > 0
                && StoredBytesLimit.isExceededWithOldVersions(
                        permissions.limits().get(UserLimit.STORED_BYTES),
                        store.account(permissions.account()).storedBytes,
                        oldBytes);
    }

    /// Estimates how many bytes an unwrapped command adds to the keys of clients.
    private static long putBytes(Command command) {
        return switch (command) {
            case KeyOperation operation -> putBytes(List.of(operation));
            case Command.Batch(var commands) ->
                commands.stream().mapToLong(WriteAdmission::putBytes).sum();
            default -> 0;
        };
    }

    private static long putBytes(List<KeyOperation> operations) {
        long sum = 0;
        for (KeyOperation operation : operations) {
            sum += switch (operation) {
                case Command.Put put ->
                    PAIR_BYTES + put.key().length() + put.value().length();
                case Command.Transaction nested -> Math.max(putBytes(nested.success()), putBytes(nested.failure()));
                case Command.DeleteRange _, RangeQuery _ -> 0;
            };
        }
        return sum;
    }
}
