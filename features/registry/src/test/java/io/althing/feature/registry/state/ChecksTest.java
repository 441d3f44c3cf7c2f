package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.definition;
import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.StorageQuota;
import io.althing.node.WriteAdmission;
import io.althing.platform.CompetingTeams;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksTest {
    private static final InstanceId WEB = new InstanceId("n1", "web-1");
    private static final CheckId CHECK = new CheckId("n1", "web-1-ttl");

    private final RegistryFixture registry = new RegistryFixture();

    @BeforeEach
    void registerInstance() {
        registry.done(putNode("n1"), put("web", WEB, 0));
    }

    @AfterEach
    void invariantsHold() {
        registry.checkInvariants();
    }

    private void putTtl(Health health, Duration deregisterAfter) {
        registry.done(put(CHECK, "web-1", health, definition(CheckKind.TTL, deregisterAfter)));
    }

    private void expireTtl() {
        registry.expire(registry.view().ttlLease(CHECK));
    }

    @Test
    void aTtlCheckIsCriticalWhenNothingIsReportedInTime() {
        putTtl(Health.PASSING, Duration.ZERO);

        expireTtl();
        assertThat(registry.check(CHECK).health()).isEqualTo(Health.CRITICAL);
        assertThat(registry.check(CHECK).output()).isEqualTo("nothing was reported in time");
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.CRITICAL);
        assertThat(registry.view().ttlLease(CHECK)).isZero();

        registry.done(report(CHECK, Health.PASSING));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.PASSING);
        assertThat(registry.view().ttlLease(CHECK)).isNotZero();
    }

    @Test
    void aReportRestartsTheTimeWithoutAChangeOfTheCheck() {
        putTtl(Health.PASSING, Duration.ZERO);
        registry.done(report(CHECK, Health.PASSING));
        long lease = registry.view().ttlLease(CHECK);
        long revision = registry.view().revisionOfChecks();

        registry.done(report(CHECK, Health.PASSING));

        assertThat(registry.view().ttlLease(CHECK)).isNotIn(0L, lease);
        assertThat(registry.hasLease(lease)).isFalse();
        assertThat(registry.view().revisionOfChecks()).isEqualTo(revision);
        assertThat(registry.view().check(CHECK))
                .extracting(Registered::changeRevision)
                .isEqualTo(revision);
    }

    @Test
    void anInstanceIsRemovedWhenItsCheckStaysCritical() {
        putTtl(Health.PASSING, Duration.ofMinutes(1));
        expireTtl();
        long timer = timer();
        registry.done(report(CHECK, Health.CRITICAL));
        assertThat(timer()).isEqualTo(timer);

        registry.done(report(CHECK, Health.WARNING));
        assertThat(registry.hasLease(timer)).isFalse();
        registry.done(report(CHECK, Health.CRITICAL));
        registry.expire(timer());

        assertThat(registry.find(WEB)).isNull();
        assertThat(registry.view().checks()).isEmpty();
    }

    @Test
    void anInstanceCannotBeAttachedToATimer() {
        putTtl(Health.PASSING, Duration.ZERO);
        long timer = timer();

        assertThat(registry.refusal(put("web", WEB, timer))).isEqualTo(RegistryResponse.Reason.NO_SUCH_LEASE);

        registry.expire(timer);
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.CRITICAL);
    }

    /// The lease that the check is attached to.
    private long timer() {
        var pair = RegistryTables.findCheck(CHECK, registry.store.keys(RegistryModule.NUMBER));
        assertThat(pair).isNotNull();
        return pair.lease();
    }

    @Test
    void aFlappingCheckStaysCriticalUntilItIsStable() {
        registry.done(put(CHECK, "web-1", Health.PASSING));
        for (int i = 1; i < FlapDamping.FAILURES_MAX; i++) {
            registry.done(report(CHECK, Health.CRITICAL));
            registry.done(report(CHECK, Health.PASSING));
            assertThat(registry.instance(WEB).health()).isEqualTo(Health.PASSING);
        }
        registry.done(report(CHECK, Health.CRITICAL));
        registry.done(report(CHECK, Health.PASSING));
        assertThat(registry.view().isFlapping(CHECK)).isTrue();
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.CRITICAL);

        long timer = failuresTimer();
        registry.done(report(CHECK, Health.CRITICAL));
        registry.done(report(CHECK, Health.WARNING));
        assertThat(registry.hasLease(timer)).isFalse();

        registry.expire(failuresTimer());
        assertThat(registry.view().isFlapping(CHECK)).isFalse();
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.WARNING);
    }

    private long failuresTimer() {
        return RegistryTables.FAILURES
                .all()
                .rows(registry.store.keys(RegistryModule.NUMBER), 1)
                .getFirst()
                .lease();
    }

    @Test
    void aCheckCanMoveToAnotherInstance() {
        registry.done(put("db", new InstanceId("n1", "db"), 0), put(CHECK, "web-1", Health.CRITICAL));
        registry.done(put(CHECK, "db", Health.WARNING));

        assertThat(registry.instance(WEB).health()).isEqualTo(Health.PASSING);
        assertThat(registry.instance(new InstanceId("n1", "db")).health()).isEqualTo(Health.WARNING);
        assertThat(registry.view().checks("n1")).hasSize(1);
    }

    @Test
    void membersFindTheChecksThatTheyRun() {
        var http = put(CHECK, "web-1", Health.CRITICAL, definition(CheckKind.HTTP, Duration.ZERO));
        long revision = registry.done(http);
        registry.done(put(new CheckId("n1", "other"), "", Health.PASSING), report(CHECK, Health.PASSING));
        assertThat(revisionOfChecksToRun()).isEqualTo(revision);
        assertThat(registry.view().checksToRun()).containsExactly(registry.check(CHECK));

        long lease = registry.grantLease(7);
        registry.done(new RegistryOperation.RunChecks(3, lease), new RegistryOperation.RunChecks(2, lease));
        assertThat(registry.view().checkRunners()).containsExactly(2L, 3L);
        registry.expire(lease);
        assertThat(registry.view().checkRunners()).isEmpty();

        revision = registry.done(new RegistryOperation.DeleteCheck(CHECK, ANY));
        assertThat(revisionOfChecksToRun()).isEqualTo(revision);
        assertThat(registry.view().checksToRun()).isEqualTo(List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, '', CRITICAL",
        "10.0.0.1, 10.0.0.1, CRITICAL",
        "10.0.0.1, localhost, CRITICAL",
        "10.0.0.1, 10.0.0.7, PASSING",
        "127.0.0.1, '', PASSING",
        "::1, ::1, PASSING"
    })
    void aFailedMemberCountsForTheInstancesOnItsMachine(String member, String address, Health expected) {
        var instance = new Instance(WEB, "web", address, 80, List.of(), new TreeMap<>(), new TreeMap<>(), 1, 1, false);
        var check = MemberCheck.passing("n1");
        registry.done(
                new RegistryOperation.PutNode(RegistryFixture.node("n1", member), RegistryOperation.ANY),
                new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY),
                new RegistryOperation.PutCheck(check, RegistryOperation.ANY));

        registry.done(report(check.id(), Health.CRITICAL));
        assertThat(registry.instance(WEB).health()).isEqualTo(expected);
        putTtl(Health.PASSING, Duration.ZERO);
        assertThat(registry.instance(WEB).health()).isEqualTo(expected);

        registry.done(report(check.id(), Health.PASSING));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.PASSING);
    }

    /// A client without a login can ask for the metrics that have these counts.
    @Test
    void failingInstancesAreCountedWithoutLoadingThem() {
        registry.done(put(CHECK, "web-1", Health.CRITICAL));
        var keys = registry.store.keys(RegistryModule.NUMBER).charging(WorkBudget.forRead(1_000, 0));

        assertThat(FailingInstances.byService(keys, _ -> true, 10))
                .containsOnlyKeys("web")
                .containsValue(1);
    }

    @Test
    void theNodeOfAnAgentIsRemovedAfterItHasBeenFailedFor72Hours() {
        var agent = new CheckId("n1", MemberCheck.NAME);
        registry.done(put(agent, "", Health.PASSING));
        registry.done(report(agent, Health.CRITICAL));
        long first = nodeTimer(agent);
        assertThat(registry.store.lease(first)).extracting(GrantedLease::ttl).isEqualTo(Duration.ofDays(3));

        registry.done(report(agent, Health.PASSING));
        assertThat(registry.hasLease(first))
                .as("an agent that returns keeps its node")
                .isFalse();

        registry.done(report(agent, Health.CRITICAL));
        registry.expire(nodeTimer(agent));
        assertThat(registry.view().totals()).isEqualTo(new RegistryView.Totals(0, 0, 0, 0));
    }

    @Test
    void theNodeOfAFailedMemberAndANodeWithAnotherFailedCheckHaveNoTimer() {
        var member = MemberCheck.passing("n1");
        var disk = new CheckId("n1", "disk");
        registry.done(
                new RegistryOperation.PutCheck(member, ANY),
                report(member.id(), Health.CRITICAL),
                put(disk, "", Health.CRITICAL));

        assertThat(List.of(nodeTimer(member.id()), nodeTimer(disk))).containsOnly(0L);
    }

    private long nodeTimer(CheckId id) {
        return Objects.requireNonNull(RegistryTables.findCheck(id, registry.store.keys(RegistryModule.NUMBER)))
                .lease();
    }

    @Test
    void registeringChecksDoesNotDecodeTheirNodeOrInstanceForEach() {
        var labels = new TreeMap<String, String>();
        IntStream.range(0, 8_000).forEach(i -> labels.put("k" + i, ""));
        var large = new Node("large", "", "10.0.0.1", new TreeMap<>(), labels);
        var id = new InstanceId("large", "one");
        var fresh = new RegistryFixture();
        var instance = new Instance(id, "web", "", 80, List.of(), labels, new TreeMap<>(), 1, 1, false);
        fresh.done(
                new RegistryOperation.PutNode(large, RegistryOperation.ANY),
                new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY));

        fresh.done(IntStream.range(0, 500)
                .mapToObj(i -> RegistryFixture.put(new CheckId("large", "check-" + i), "one", Health.WARNING))
                .toArray(RegistryOperation[]::new));

        assertThat(fresh.store.lastSharedSteps()[0]).isLessThan(1_000_000);
        assertThat(fresh.instance(id).health()).isEqualTo(Health.WARNING);
    }

    @Test
    void membersReportOnlyFailuresForATeamWithTooMuchHistory() {
        Caller member = Caller.of("root");
        var ofBank = new CheckId("n1", "bank");
        CompetingTeams.commands().forEach(registry::apply);
        registry.apply(new AuthChange.LimitRole("shop:team", UserLimits.of(UserLimit.STORED_BYTES, 10_000))
                .onBehalfOf(member));
        isAdmitted(CompetingTeams.SHOP, put(CHECK, "web-1", Health.PASSING));
        isAdmitted(CompetingTeams.BANK, put(ofBank, "web-1", Health.PASSING));
        for (int i = 0; i < 40; i++) {
            isAdmitted(member, new RegistryOperation.ReportHealth(CHECK, Health.PASSING, i + "x".repeat(1_000)));
        }
        assertThat(isAdmitted(member, report(CHECK, Health.PASSING))).isFalse();
        assertThat(isAdmitted(member, report(ofBank, Health.PASSING))).isTrue();
        assertThat(isAdmitted(member, report(CHECK, Health.CRITICAL))).isTrue();
        assertThat(isAdmitted(member, report(CHECK, Health.CRITICAL))).isFalse();
    }

    private boolean isAdmitted(Caller caller, RegistryOperation operation) {
        var quota = new StorageQuota(0, Map.of("registry", 40_000L));
        var admission = new WriteAdmission(quota, new MemoryPools().get(HeapShare.LEASES), registry.store, 1);
        var command = registry.module.command(caller, RegistryRequest.of(operation));
        if (admission.refusal(command, _ -> {}) != null) {
            return false;
        }
        registry.apply(command);
        return true;
    }

    private long revisionOfChecksToRun() {
        return registry.view()
                .keys()
                .range(RegistryView.changesOfChecksToRun(), 1)
                .getFirst()
                .modRevision();
    }

    private void addTeamsWithSmallLimits() {
        CompetingTeams.commands().forEach(registry::apply);
        for (String role : List.of("shop:team", "bank:team")) {
            registry.apply(new AuthChange.LimitRole(role, UserLimits.of(UserLimit.STORED_BYTES, 10_000))
                    .onBehalfOf(Caller.of("root")));
        }
    }

    private boolean registersEndpoint(String namespace, int id, int version) {
        var endpoint = new InstanceId("n1", namespace + id);
        return isAdmitted(Caller.of("root"), put("web." + namespace + ".svc", endpoint, 0, version + "x".repeat(200)));
    }

    @Test
    void theEndpointsOfAKubernetesServiceCountForTheHistoryOfItsTeam() {
        addTeamsWithSmallLimits();
        assertThat(IntStream.range(0, 100).allMatch(i -> registersEndpoint("shop-eu", 0, i)))
                .isFalse();
        assertThat(registersEndpoint("bank", 0, 0)).isTrue();
        assertThat(isAdmitted(
                        Caller.of("root"), new RegistryOperation.DeleteInstance(new InstanceId("n1", "shop-eu0"), ANY)))
                .isTrue();
    }

    @Test
    void theEndpointsOfAKubernetesServiceCannotFillTheRegistry() {
        addTeamsWithSmallLimits();
        for (int batch = 0; batch < 10; batch++) {
            var puts = IntStream.range(500 * batch, 500 * batch + 500)
                    .<RegistryOperation>mapToObj(
                            i -> put("web.shop.svc", new InstanceId("n1", "e" + i), 0, "x".repeat(200)));
            registry.apply(registry.module.command(Caller.of("root"), new RegistryRequest(puts.toList())));
        }
        assertThat(registry.view().instances("web.shop.svc").size()).isBetween(1_000, 3_000);
    }

    @Test
    void aTeamDoesNotPayForWhatOthersNameLikeItsKubernetesServices() {
        addTeamsWithSmallLimits();
        var root = Caller.of("root");
        var permission = new RangePermission(
                RangePermission.Access.READ_WRITE, KeyRange.prefix(RegistryView.serviceName("app-")));
        registry.apply(new AuthChange.AddUser("app", "").onBehalfOf(root));
        registry.apply(new AuthChange.AddRole("app").onBehalfOf(root));
        registry.apply(new AuthChange.GrantPermission("app", permission).onBehalfOf(root));
        registry.apply(new AuthChange.GrantRole("app", "app").onBehalfOf(root));
        LongSupplier ofBank = () -> registry.store.account(Team.accountOfName("bank")).storedBytes;

        // A member creates this node for the client that registers the service.
        isAdmitted(root, new RegistryOperation.PutNode(Node.shared("sdk-app-a.bank.svc"), ANY));
        long afterNode = ofBank.getAsLong();
        isAdmitted(root, put("shop-a_b.bank.svc", new InstanceId("n1", "shop-1"), 0));
        long afterServiceOfShop = ofBank.getAsLong();
        isAdmitted(Caller.of("app"), put("app-a.bank.svc", new InstanceId("n1", "app-1"), 0));

        assertThat(registry.view().instances("app-a.bank.svc")).hasSize(1);
        assertThat(List.of(afterNode, afterServiceOfShop, ofBank.getAsLong())).containsOnly(0L);
    }
}
