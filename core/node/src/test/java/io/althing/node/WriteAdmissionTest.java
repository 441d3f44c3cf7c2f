package io.althing.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.GrowthLimit;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.ScriptModule;
import io.althing.store.module.StateMachineModules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteAdmissionTest {
    private final MemoryPool leases = new MemoryPools().get(HeapShare.LEASES);

    private static final long SELF = 7;
    private static final MemberAlarm OWN = new MemberAlarm(SELF, MemberAlarm.Kind.QUOTA_FULL);
    private static final MemberAlarm OTHERS = new MemberAlarm(8, MemberAlarm.Kind.QUOTA_FULL);

    private static final ScriptModule FIRST = new ScriptModule(7, "first");
    private static final ScriptModule SECOND = new ScriptModule(9, "second");

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(FIRST, SECOND));
    private long index;

    private void apply(Command command) {
        store.apply(1, ++index, List.of(command));
        store.publish();
    }

    private static Command.Put put(String key, int bytes) {
        return new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[bytes]), 0, false, false, false);
    }

    private List<Command> alarmsFor(StorageQuota quota, Command command) {
        return new WriteAdmission(quota, leases, store, SELF).alarmCommands(command);
    }

    @Test
    void theProofOfALoginEntersTheLogOnlyAtTheSecondLevel() {
        Command write = put("a", 1).onBehalfOf(Caller.of("ann", new LoginProof(0, 2, 0)));
        var admission = new WriteAdmission(StorageQuota.NONE, leases, store, SELF);
        assertThat(admission.limited(write)).isEqualTo(new Command.Authenticated("ann", put("a", 1)));

        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        assertThat(admission.limited(write)).isEqualTo(write);
    }

    @Test
    void aWriteThatFitsNeedsNoAlarm() {
        StorageQuota quota = new StorageQuota(10_000);
        assertThat(alarmsFor(quota, put("a", 9_000))).isEmpty();
        assertThat(alarmsFor(StorageQuota.NONE, put("a", 1 << 20))).isEmpty();
        assertThat(alarmsFor(new StorageQuota(-1), put("a", 1 << 20))).isEmpty();
    }

    @Test
    void aWriteThatDoesNotFitRaisesTheAlarmOnce() {
        StorageQuota quota = new StorageQuota(10_000);
        apply(put("a", 9_000));
        assertThat(alarmsFor(quota, put("b", 1_000))).containsExactly(new Command.RaiseAlarm(OWN));
        assertThat(alarmsFor(quota, new Command.Authenticated("ann", put("b", 1_000))))
                .containsExactly(new Command.RaiseAlarm(OWN));
        apply(new Command.RaiseAlarm(OWN));
        assertThat(alarmsFor(quota, put("b", 1_000))).isEmpty();
    }

    @Test
    void aTransactionCountsWithItsLargerBranch() {
        StorageQuota quota = new StorageQuota(2_000);
        var nested = new Command.Transaction(List.of(), List.of(put("a", 800), put("b", 800)), List.of());
        assertThat(alarmsFor(quota, new Command.Transaction(List.of(), List.of(nested), List.of(put("a", 1)))))
                .hasSize(1);
        assertThat(alarmsFor(quota, new Command.Transaction(List.of(), List.of(put("a", 800)), List.of(put("b", 800)))))
                .isEmpty();
    }

    @Test
    void commandsThatUseNoSpaceAreAlwaysAllowed() {
        StorageQuota quota = new StorageQuota(10_000);
        apply(put("a", 10_000));
        assertThat(alarmsFor(quota, new Command.DeleteRange(KeyRange.single(Bytes.utf8("a")), false)))
                .isEmpty();
        assertThat(alarmsFor(quota, new Command.Compact(1))).isEmpty();
        assertThat(alarmsFor(quota, new Command.RevokeLease(1))).isEmpty();
        assertThat(alarmsFor(quota, Command.GrantLease.ofSeconds(1, 60))).isEmpty();
    }

    @Test
    void theAlarmIsClearedOnceATenthIsFreeUnlessAnOperatorHasRaisedIt() {
        apply(put("a", 8_000));
        apply(new Command.RaiseAlarm(OWN));
        apply(new Command.RaiseAlarm(OTHERS));
        apply(new Command.RaiseAlarm(new MemberAlarm(SELF, MemberAlarm.Kind.NO_SPACE)));
        StorageQuota quota = new StorageQuota(10_000);
        assertThat(alarmsFor(quota, put("b", 1_200)))
                .as("it fits, but less than a tenth stays free")
                .isEmpty();
        assertThat(alarmsFor(quota, put("b", 100)))
                .containsExactly(new Command.ClearAlarm(OWN), new Command.ClearAlarm(OTHERS))
                .isEqualTo(new WriteAdmission(quota, leases, store, SELF).clearingCommands());
    }

    @Test
    void oldVersionsOfKeysCountUntilTheyAreCompacted() {
        StorageQuota quota = new StorageQuota(10_000);
        apply(put("a", 4_000));
        apply(put("a", 4_000));
        assertThat(alarmsFor(quota, put("a", 4_000))).hasSize(1);
        compact();
        assertThat(alarmsFor(quota, put("a", 4_000))).isEmpty();
    }

    private void compact() {
        apply(new Command.Compact(store.revision()));
        assertThat(store.maintenance().compactStep()).isFalse();
    }

    private GrowthLimit limitFor(StorageQuota quota, Command command) {
        Command limited =
                new WriteAdmission(quota, leases, store, SELF).limited(command).unwrap();
        return ((Command.ModuleRequest) (limited instanceof Command.Batch(var all) ? all.getLast() : limited))
                .growthLimit();
    }

    private void addUsers() {
        apply(new AuthChange.AddRole("writers"));
        var everything = new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null));
        apply(new AuthChange.GrantPermission("writers", everything));
        for (String user : List.of("root", "ann", "bob")) {
            apply(new AuthChange.AddUser(user, "hash"));
            apply(new AuthChange.GrantRole(user, user.equals("root") ? "root" : "writers"));
        }
        apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    @Test
    void aFullFeatureRefusesTheUserWhoHasFilledIt() {
        addUsers();
        var admission = new WriteAdmission(new StorageQuota(0, Map.of("first", 100_000L)), leases, store, SELF);
        var accepted = new TreeMap<String, Integer>();
        for (String user : List.of("bob", "ann", "bob", "root")) {
            int wanted = user.equals("bob") && accepted.isEmpty() ? 100 : 2_000;
            for (int i = 0; i < wanted; i++) {
                long before = store.revision();
                apply(admission.limited(
                        new Command.Authenticated(user, FIRST.request("put " + index + " " + "x".repeat(100)))));
                accepted.merge(user, store.revision() > before ? 1 : 0, Integer::sum);
            }
            if (user.equals("ann")) {
                assertThat(store.usage().of(FIRST.number()).liveBytes()).isBetween(100_000L, 100_200L);
            }
        }
        assertThat(accepted.get("bob")).isGreaterThan(120);
        assertThat(accepted.get("root")).isZero();
        assertThat(store.usage().of(FIRST.number()).liveBytes()).isLessThan(105_000);
    }

    @Test
    void aFullAuditLogRefusesTheUserWhoHasFilledItUntilRecordsExpire() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        addUsers();
        var quota = new StorageQuota(0, Map.of(StorageQuota.AUDIT, 10_000L));
        var admission = new WriteAdmission(quota, leases, store, SELF);
        var origin = new RequestOrigin(1, SELF, "");
        Function<String, Command> release = user -> FIRST.request("put a 1")
                .onBehalfOf(Caller.of(user).withOrigin(origin), new AuditAction("release", "a", ""));
        for (int i = 0; i < 100 && !admission.isAuditLogFull(release.apply("ann")); i++) {
            apply(release.apply("ann"));
        }
        assertThat(admission.isAuditLogFull(release.apply("ann"))).isTrue();
        assertThat(admission.isAuditLogFull(release.apply("bob"))).isFalse();
        assertThat(admission.isAuditLogFull(new Command.Authenticated("ann", put("a", 1))))
                .isFalse();

        for (int i = 0; i < 100; i++) {
            Command repair = new AuthChange.AddRole("role" + i)
                    .onBehalfOf(Caller.of("root").withOrigin(origin));
            assertThat(admission.isAuditLogFull(repair)).isFalse();
            apply(repair);
        }
        assertThat(admission.isAuditLogFull(release.apply("root"))).isTrue();

        store.apply(1, ++index, AuditRecord.RETENTION_MILLIS_DEFAULT + 1, List.of(put("time", 1)));
        store.publish();
        assertThat(admission.isAuditLogFull(release.apply("ann"))).isFalse();
        var longer = quota.withRetention(2 * AuditRecord.RETENTION_MILLIS_DEFAULT, Duration.ZERO);
        assertThat(new WriteAdmission(longer, leases, store, SELF).isAuditLogFull(release.apply("ann")))
                .isTrue();
    }

    @Test
    void auditRecordsExpireAfterTheConfiguredTimeFromTheSecondLevelOn() {
        long yearMillis = 365 * 86_400_000L;
        var admission =
                new WriteAdmission(StorageQuota.NONE.withRetention(yearMillis, Duration.ZERO), leases, store, SELF);
        Command change = audited("ann", put("a", 1));
        assertThat(admission.limited(change)).isEqualTo(change);

        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        assertThat(auditPlacesAfter(admission.limited(change), 1_000)).containsExactly(1L);
        assertThat(auditPlacesAfter(admission.limited(change), 999 + yearMillis))
                .containsExactly(1L, 2L);
        assertThat(auditPlacesAfter(admission.limited(change), 1_000 + yearMillis))
                .containsExactly(2L, 3L);

        var shorter = new WriteAdmission(StorageQuota.NONE.withRetention(500, Duration.ZERO), leases, store, SELF);
        assertThat(auditPlacesAfter(shorter.limited(change), 1_499 + yearMillis))
                .containsExactly(3L, 4L);
    }

    private List<Long> auditPlacesAfter(Command command, long timeMillis) {
        store.apply(1, ++index, timeMillis, List.of(command));
        store.publish();
        var places = new ArrayList<Long>();
        store.auditLog().read(0, (place, _) -> places.add(place));
        return places;
    }

    private static Command audited(String user, Command command) {
        var caller = Caller.of(user).withOrigin(new RequestOrigin(1, SELF, ""));
        return command.onBehalfOf(caller, new AuditAction("change", "a", ""));
    }

    @Test
    void auditRecordsCountAgainstTheirUserEvenIfAnotherTeamPaysForThatUser() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        addUsers();
        for (String team : List.of("bank", "shop")) {
            apply(new AuthChange.PutTeam(team, true, List.of(), List.of(), List.of()).onBehalfOf(Caller.of("root")));
            apply(new AuthChange.GrantRole("ann", team + ":admin").onBehalfOf(Caller.of("root")));
        }
        assertThat(store.auth().payerOf("ann")).startsWith("bank");
        var quota = new StorageQuota(0, Map.of(StorageQuota.AUDIT, 10_000L));
        var admission = new WriteAdmission(quota, leases, store, SELF);
        Command add = audited("ann", new AuthChange.AddRole("shop:extra"));
        for (int i = 0; i < 100 && !admission.isAuditLogFull(add); i++) {
            apply(add);
            apply(new AuthChange.DeleteRole("shop:extra").onBehalfOf(Caller.of("root")));
        }
        assertThat(store.usage().auditBytes()).isBetween(10_000L, 10_250L);
    }

    @Test
    void aBurstThatOverfillsTheAuditLogDoesNotLockOutSmallUsers() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        addUsers();
        var quota = new StorageQuota(0, Map.of(StorageQuota.AUDIT, 100_000L));
        var admission = new WriteAdmission(quota, leases, store, SELF);
        Command ofAnn = audited("ann", FIRST.request("put a 1"));
        Command ofBob = audited("bob", FIRST.request("put b 1"));
        // A member admits all concurrent requests before it applies the first one.
        for (int i = 0; i < 800; i++) {
            apply(ofAnn);
        }
        long burstBytes = store.usage().auditBytes();
        assertThat(burstBytes).isGreaterThan(105_000);
        assertThat(admission.isAuditLogFull(ofAnn)).isTrue();

        for (int i = 0; i < 100 && !admission.isAuditLogFull(ofBob); i++) {
            apply(ofBob);
        }
        assertThat(store.usage().auditBytes() - burstBytes).isBetween(1_000L, 1_250L);

        for (int i = 0; i < 800; i++) {
            apply(ofAnn);
        }
        assertThat(admission.isAuditLogFull(audited("root", FIRST.request("put c 1"))))
                .as("beyond twice the quota")
                .isTrue();
    }

    @Test
    void aFullFeatureLimitsOnlyItsOwnRequests() {
        apply(FIRST.request("put a " + "x".repeat(5_000)));
        Command.ModuleRequest more = FIRST.request("put b 1");
        StorageQuota quota = new StorageQuota(10_000);

        assertThat(limitFor(quota, more)).isEqualTo(GrowthLimit.FEATURE_FULL);
        assertThat(limitFor(quota, new Command.Authenticated("ann", new Command.Batch(List.of(put("a", 1), more)))))
                .isEqualTo(GrowthLimit.FEATURE_FULL);
        assertThat(limitFor(new StorageQuota(8_600), more)).isEqualTo(GrowthLimit.RESERVE_FULL);
        assertThat(limitFor(new StorageQuota(7_000), more)).isEqualTo(GrowthLimit.FEATURE_OVERFULL);
        assertThat(limitFor(new StorageQuota(10_000, Map.of("first", -1L)), more))
                .isEqualTo(GrowthLimit.NONE);
        assertThat(limitFor(quota, SECOND.request("put b 1"))).isEqualTo(GrowthLimit.NONE);
        assertThat(alarmsFor(quota, put("a", 9_000))).isEmpty();
    }

    @Test
    void featuresWithDefaultQuotasNeverTakeTheGuaranteedPartOfAnother() {
        ScriptModule[] modules = IntStream.rangeClosed(1, 10)
                .mapToObj(i -> new ScriptModule(i, "m" + i))
                .toArray(ScriptModule[]::new);
        var quota = new StorageQuota(100_000);
        var kilobytes = new ArrayList<Long>();
        try (Store many = Store.open(new MemoryDirectory().open(), StateMachineModules.of(modules))) {
            for (ScriptModule module : modules) {
                for (int i = 0; i < 200; i++) {
                    Command put = module.request("put k" + i + " " + "x".repeat(300));
                    many.apply(1, ++index, List.of(new WriteAdmission(quota, leases, many, SELF).limited(put)));
                    many.publish();
                }
                kilobytes.add(many.usage().of(module.number()).liveBytes() / 1_000);
            }
        }
        assertThat(kilobytes.subList(0, 2)).containsOnly(50L);
        assertThat(kilobytes.get(2)).isBetween(29L, 30L);
        assertThat(kilobytes.subList(3, 10)).containsOnly(10L);
    }

    @Test
    void leasesThatFillTheHeapLimitOnlyNewLeases() {
        StorageQuota quota = StorageQuota.NONE;
        leases.limit(400, 400);
        apply(Command.GrantLease.ofSeconds(1, 60));
        assertThat(limitFor(quota, FIRST.request("timer t 1"))).isEqualTo(GrowthLimit.NONE);
        apply(Command.GrantLease.ofSeconds(2, 60));
        assertThat(limitFor(quota, FIRST.request("timer t 1"))).isEqualTo(GrowthLimit.LEASES_FULL);
        assertThat(alarmsFor(quota, put("b", 1))).isEmpty();
    }

    @Test
    void theOldVersionsOfAUserCountForItsLimit() {
        for (String user : List.of("root", "ann", "bob")) {
            apply(new AuthChange.AddUser(user, "hash"));
        }
        apply(new AuthChange.GrantRole("root", "root"));
        apply(new AuthChange.AddRole("team"));
        var all = new KeyRange(Bytes.EMPTY, null);
        apply(new AuthChange.GrantPermission("team", new RangePermission(RangePermission.Access.READ_WRITE, all)));
        apply(new AuthChange.GrantRole("ann", "team"));
        apply(new AuthChange.LimitRole("team", UserLimits.of(UserLimit.STORED_BYTES, 200_000)));
        apply(new AuthChange.Enable(Bytes.utf8("key")));
        var admission = new WriteAdmission(StorageQuota.NONE, leases, store, SELF);
        var overwrite = new Command.Authenticated("ann", put("a", 100_000));
        int accepted = 0;
        for (; admission.userOverLimit(overwrite) == null && accepted < 100; accepted++) {
            apply(overwrite);
        }

        assertThat(accepted).as("twice the limit, and 1 MiB").isEqualTo(15);
        assertThat(limitFor(StorageQuota.NONE, new Command.Authenticated("ann", FIRST.request("put b 1"))))
                .isEqualTo(GrowthLimit.USER_FULL);
        assertThat(admission.userOverLimit(new Command.Authenticated("bob", put("a", 1))))
                .isNull();
        assertThat(admission.userOverLimit(overwrite)).isEqualTo("ann");
        compact();
        assertThat(admission.userOverLimit(overwrite)).isNull();
    }

    private GrowthLimit limitOf(String user, WriteAdmission admission) {
        return ((Command.ModuleRequest) admission
                        .limited(new Command.Authenticated(user, FIRST.request("put a b")))
                        .unwrap())
                .growthLimit();
    }

    private void addTeamOfAnn() {
        apply(new AuthChange.PutTeam("shop", true, List.of(), List.of(), List.of()));
        addUsers();
        apply(new Command.Authenticated("root", new AuthChange.GrantRole("ann", "shop:writer")));
    }

    @Test
    void theTeamThatHasFilledAFeatureGetsOnlyAPartOfItsReserve() {
        addTeamOfAnn();
        var admission = new WriteAdmission(new StorageQuota(0, Map.of("first", 100_000L)), leases, store, SELF);
        apply(new Command.Authenticated("ann", FIRST.request("put x " + "x".repeat(101_000))));
        assertThat(limitOf("ann", admission)).isEqualTo(GrowthLimit.FEATURE_FULL);

        apply(new Command.Authenticated("ann", FIRST.request("put y " + "x".repeat(1_500))));

        assertThat(limitOf("ann", admission)).isEqualTo(GrowthLimit.RESERVE_FULL);
        assertThat(limitOf("bob", admission)).isEqualTo(GrowthLimit.NONE);
    }

    @Test
    void failedLoginsAndTheRefusalsOfAUserEachFillOnlyAQuarterOfTheAuditLog() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        addUsers();
        var admission =
                new WriteAdmission(new StorageQuota(0, Map.of(StorageQuota.AUDIT, 10_000L)), leases, store, SELF);
        Map.of(AuditAction.LOGIN_FAILED, Caller.ANONYMOUS, AuditAction.REFUSED, Caller.of("ann"))
                .forEach((type, caller) -> {
                    long beforeBytes = store.usage().auditBytes();
                    for (int i = 0; i < 100; i++) {
                        Command record = new Command.RecordAudit(new AuditAction(type, "user" + i, ""))
                                .onBehalfOf(caller.withOrigin(new RequestOrigin(1, SELF, "")));
                        if (!admission.isAuditLogFull(record)) {
                            apply(record);
                        }
                    }
                    assertThat(store.usage().auditBytes() - beforeBytes).isBetween(2_500L, 2_700L);
                });
        assertThat(admission.isAuditLogFull(audited("ann", FIRST.request("put a 1"))))
                .isFalse();
    }

    @Test
    void theFailedLoginsOfAllUsersOfATeamLeaveSpaceForThoseOfOthers() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        apply(new AuthChange.PutTeam("shop", true, List.of(), List.of(), List.of()));
        addUsers();
        var admission =
                new WriteAdmission(new StorageQuota(0, Map.of(StorageQuota.AUDIT, 10_000L)), leases, store, SELF);
        Function<String, Command> failure =
                user -> new Command.RecordAudit(new AuditAction(AuditAction.LOGIN_FAILED, user, ""))
                        .onBehalfOf(Caller.ANONYMOUS.withOrigin(new RequestOrigin(1, SELF, "")));
        for (int i = 0; i < 100 && !admission.isAuditLogFull(failure.apply("shop-" + i)); i++) {
            apply(failure.apply("shop-" + i));
        }
        assertThat(admission.isAuditLogFull(failure.apply("shop-new"))).isTrue();
        assertThat(admission.isAuditLogFull(failure.apply("bob"))).isFalse();
    }
}
