package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.StorageQuota;
import io.althing.node.maintenance.HistoryRetention;
import io.althing.node.maintenance.SavedSamples;
import io.althing.raft.membership.MemberId;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.ScriptModule;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Neither one member nor one team can shorten what the cluster keeps for all.
@Tag("extended")
class SharedRetentionTest {
    private static final long SECOND = VirtualCluster.SECOND;
    private static final MemberId ONE = new MemberId(1);
    private static final ScriptModule SCRIPTS = new ScriptModule(7, "scripts");

    @TempDir
    Path root;

    private VirtualCluster cluster;

    private void restart(long id, StorageQuota quota) {
        cluster.quota = quota;
        cluster.crash(new MemberId(id));
        cluster.start(new MemberId(id));
        cluster.awaitLeader();
        pass(10);
    }

    private void pass(int seconds) {
        cluster.virtualEnvironment.run(seconds * SECOND, () -> false);
    }

    private boolean isApplied(Command command) {
        var pending = new VirtualCluster.Pending<CommandResult>();
        cluster.member(ONE).write(command, pending::set);
        return cluster.await(pending) instanceof Outcome.Answered<CommandResult>(var result)
                && !(result instanceof CommandResult.Failed);
    }

    private List<Long> placesAfterARecord() {
        var action = new AuditAction("test", "", "");
        assertThat(isApplied(new Command.Audited(new RequestOrigin(1, 1, ""), action, new Command.RecordAudit(action))))
                .isTrue();
        var places = new ArrayList<Long>();
        cluster.member(ONE).store().auditLog().read(0, (place, _) -> places.add(place));
        return places;
    }

    @Test
    void theLongestAuditRetentionOfAllMembersApplies() {
        cluster = new VirtualCluster(root, 71, 3, 5, FeatureLevel.NEWEST);
        cluster.awaitLeader();
        StorageQuota brief = StorageQuota.NONE.withRetention(1_000, Duration.ZERO);
        restart(3, StorageQuota.NONE.withRetention(3_600_000, Duration.ZERO));
        restart(2, brief);
        assertThat(placesAfterARecord()).containsExactly(1L);
        cluster.member(ONE).store().flush();
        restart(1, brief);
        assertThat(placesAfterARecord()).containsExactly(1L, 2L);

        restart(3, brief);
        assertThat(placesAfterARecord()).containsExactly(3L);
    }

    @Test
    void aMemberPublishesNoAuditRetentionAtTheFirstLevel() {
        cluster = new VirtualCluster(root, 73, 1, 5, FeatureLevel.FIRST);
        pass(10);
        var before = cluster.member(ONE).store().membership().members();
        restart(1, StorageQuota.NONE.withRetention(1_000, Duration.ZERO));
        assertThat(cluster.member(ONE).store().membership().members()).isEqualTo(before);
    }

    /// Overwrites a key once a second, and returns how many of 40 writes were applied.
    private int overwrites(String user, boolean takesSpace) {
        return overwrites(SCRIPTS.number(), user, takesSpace);
    }

    private int overwrites(int module, String user, boolean takesSpace) {
        var request = new Command.ModuleRequest(
                module, List.of(Bytes.utf8(user)), takesSpace, Bytes.utf8("put " + user + " " + "x".repeat(10_000)));
        int applied = 0;
        for (int i = 0; i < 40; i++) {
            applied += isApplied(request.onBehalfOf(Caller.of(user))) ? 1 : 0;
            pass(1);
        }
        return applied;
    }

    private void startWithTeams(StorageQuota quota, StateMachineModule... modules) {
        cluster = new VirtualCluster(root, 72, 1, 5, FeatureLevel.NEWEST);
        cluster.modules = StateMachineModules.of(modules);
        restart(1, quota);
        addTeams();
        var member = cluster.member(ONE);
        var time = cluster.virtualEnvironment;
        HistoryRetention.start(
                member,
                time.scheduler(new VirtualEnvironment.MemberRun()),
                time::nowNanos,
                time::nowMillis,
                SavedSamples.in(root));
    }

    private void startWithFourHistories() {
        var quota = new StorageQuota(800_000, Map.of(), 600_000, 1_000, Duration.ofHours(1));
        startWithTeams(quota, new LongHistory(7), new LongHistory(8), new LongHistory(9), new LongHistory(10));
    }

    @Test
    void theGuaranteedHistoriesStayWithinTheCommonQuotaOfTheFeatures() {
        startWithFourHistories();
        List.of(7, 8, 9, 10).forEach(module -> overwrites(module, "root", true));
        pass(10);
        assertThat(cluster.member(ONE).store().usage().all().stream()
                        .mapToLong(KeyspaceUsage::totalBytes)
                        .sum())
                .isBetween(400_000L, 600_000L);
    }

    @Test
    void aTeamGetsItsLimitOnceForAllHistories() {
        startWithFourHistories();
        assertThat(overwrites(7, "shop", true)).isEqualTo(16);
        assertThat(overwrites(8, "shop", true))
                .as("only the size of the history")
                .isEqualTo(6);
        assertThat(cluster.member(ONE).store().usage().oldBytesOfAccount(User.account("shop:team")))
                .as("the metric")
                .isBetween(200_000L, 210_000L);
    }

    @Test
    void aBusyTeamIsRefusedBeforeAnotherLosesItsRecentHistory() {
        var module = new LongHistory(SCRIPTS.number());
        startWithTeams(new StorageQuota(800_000), module);
        var member = cluster.member(ONE);
        Command ofBank = SCRIPTS.request("put bank 1").onBehalfOf(Caller.of("bank"));
        assertThat(isApplied(ofBank)).isTrue();
        long revision = member.store().revision();

        int applied = overwrites("shop", true);
        module.workClass = WorkClass.LIVENESS;
        int renewals = overwrites("shop", true);
        module.workClass = WorkClass.ORDINARY;
        int finishing = overwrites("shop", false);
        assertThat(member.store().compactedRevision(SCRIPTS.number())).isLessThan(revision);
        assertThat(applied)
                .as("the size of the history plus the limit, and the current version")
                .isEqualTo(16);
        assertThat(renewals).as("they leave a part of the reserve to releases").isEqualTo(3);
        assertThat(renewals + finishing).as("half of the limit more").isEqualTo(5);
        assertThat(isApplied(ofBank)).isTrue();
        assertThat(isApplied(new Command.Put(Bytes.utf8("key"), Bytes.EMPTY, 0, false, false, false)
                        .onBehalfOf(Caller.of("shop"))))
                .isTrue();

        pass(3_460);
        assertThat(member.store().compactedRevision(SCRIPTS.number())).isLessThan(revision);
        pass(100);
        assertThat(overwrites("shop", true)).isGreaterThanOrEqualTo(10);

        assertThat(overwrites("root", true)).isEqualTo(40);
        assertThat(member.store().usage().of(SCRIPTS.number()).totalBytes())
                .as("the quota still holds")
                .isLessThan(420_000);
    }

    private void addTeams() {
        var all = List.of(new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.EMPTY)));
        for (String team : List.of("shop", "bank")) {
            isApplied(new AuthChange.PutTeam(team, true, all, all, List.of()));
            isApplied(new AuthChange.LimitRole(team + ":team", UserLimits.of(UserLimit.STORED_BYTES, 100_000)));
            isApplied(new AuthChange.AddUser(team, ""));
            isApplied(new AuthChange.GrantRole(team, team + ":writer"));
        }
        isApplied(new AuthChange.AddUser("root", ""));
        isApplied(new AuthChange.GrantRole("root", "root"));
        assertThat(isApplied(new AuthChange.Enable(Bytes.utf8("key")))).isTrue();
    }

    private static final class LongHistory implements StateMachineModule {
        private final int number;
        WorkClass workClass = WorkClass.ORDINARY;

        LongHistory(int number) {
            this.number = number;
        }

        @Override
        public WorkClass workClass(Command.ModuleRequest request) {
            return workClass;
        }

        @Override
        public int number() {
            return number;
        }

        @Override
        public String name() {
            return SCRIPTS.name() + number;
        }

        @Override
        public HistoryPolicy history() {
            return new HistoryPolicy(Duration.ofDays(3), 50_000);
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            return SCRIPTS.apply(request, keys);
        }
    }
}
