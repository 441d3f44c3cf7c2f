package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.definition;
import static io.althing.feature.registry.state.RegistryFixture.instance;
import static io.althing.feature.registry.state.RegistryFixture.node;
import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.TaggedAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestsTest {
    private static final InstanceId WEB = new InstanceId("n1", "web-1");
    private static final CheckId CHECK = new CheckId("n1", "web-1-http");

    private final RegistryFixture registry = new RegistryFixture();

    @AfterEach
    void invariantsHold() {
        registry.checkInvariants();
    }

    @Test
    void aRequestIsReadAsItWasWritten() {
        var texts = new TreeMap<>(Map.of("a", "1", "b", ""));
        var all = new RegistryRequest(List.of(
                new RegistryOperation.PutNode(new Node("n1", "id", "10.0.0.1", texts, texts), ANY),
                new RegistryOperation.DeleteNode("n1", 0),
                new RegistryOperation.PutInstance(
                        new Instance(
                                WEB,
                                "web",
                                "10.0.0.2",
                                65_535,
                                List.of("b", "a"),
                                texts,
                                new TreeMap<>(Map.of("wan", new TaggedAddress("1.2.3.4", 80))),
                                10,
                                1,
                                true),
                        InstanceState.STARTING,
                        -5,
                        7),
                new RegistryOperation.DeleteInstance(WEB, 3),
                new RegistryOperation.SetState(WEB, InstanceState.DOWN),
                new RegistryOperation.OverrideState(WEB, InstanceState.DRAINING),
                new RegistryOperation.LoseOwner(-7),
                new RegistryOperation.PutCheck(
                        new Check(
                                CHECK,
                                "title",
                                "web-1",
                                Health.WARNING,
                                "output",
                                "notes",
                                new CheckDefinition(
                                        CheckKind.HTTP,
                                        "http://x",
                                        texts,
                                        Duration.ofSeconds(10),
                                        Duration.ofMillis(1_500),
                                        1,
                                        2,
                                        3,
                                        Duration.ofDays(1),
                                        "n2")),
                        ANY),
                new RegistryOperation.DeleteCheck(CHECK, ANY),
                new RegistryOperation.ReportHealth(CHECK, Health.CRITICAL, "output"),
                new RegistryOperation.LinkLease(5, "n1", List.of("a", "b")),
                new RegistryOperation.RunChecks(-1, 5),
                new RegistryOperation.ConfirmDrain(WEB, -1)));

        assertThat(RegistryModule.MACHINE.operationOf(all.command())).isEqualTo(all);
    }

    @Test
    void aRequestTakesEffectAsAWholeOrNotAtAll() {
        registry.done(putNode("n1"));
        var response = registry.send(put("web", WEB, 0), new RegistryOperation.DeleteCheck(CHECK, ANY));

        assertThat(response).isEqualTo(new RegistryResponse.Refused(Reason.NO_SUCH_CHECK, 1, CHECK.name()));
        assertThat(registry.find(WEB)).isNull();
    }

    @Test
    void conditionsCompareTheChangeRevision() {
        registry.done(new RegistryOperation.PutNode(node("n1", "10.0.0.1"), 0));
        long revision = registry.done(new RegistryOperation.PutInstance(instance("web", WEB), InstanceState.UP, 0, 0));
        assertThat(registry.refusal(new RegistryOperation.PutNode(node("n1", "10.0.0.9"), 0)))
                .isEqualTo(Reason.CHANGED);
        assertThat(registry.refusal(new RegistryOperation.DeleteInstance(WEB, revision - 1)))
                .isEqualTo(Reason.CHANGED);

        registry.done(new RegistryOperation.DeleteInstance(WEB, revision));
        assertThat(registry.refusal(new RegistryOperation.DeleteInstance(WEB, ANY)))
                .isEqualTo(Reason.NO_SUCH_INSTANCE);
    }

    @Test
    void whatAnOperationNeedsMustExist() {
        assertThat(registry.refusal(put("web", WEB, 0))).isEqualTo(Reason.NO_SUCH_NODE);
        assertThat(registry.refusal(new RegistryOperation.DeleteNode("n1", ANY)))
                .isEqualTo(Reason.NO_SUCH_NODE);
        registry.done(putNode("n1"));
        assertThat(registry.refusal(put("web", WEB, 99))).isEqualTo(Reason.NO_SUCH_LEASE);
        assertThat(registry.refusal(put(CHECK, "web-1", Health.PASSING))).isEqualTo(Reason.NO_SUCH_INSTANCE);
        assertThat(registry.refusal(report(CHECK, Health.PASSING))).isEqualTo(Reason.NO_SUCH_CHECK);
    }

    @Test
    void requestsThatCannotBeStoredAreRefused() {
        registry.done(putNode("n1"));
        assertThat(registry.refusal(putNode(""))).isEqualTo(Reason.INVALID);
        assertThat(registry.refusal(putNode("a\u0000b"))).isEqualTo(Reason.INVALID);
        assertThat(registry.refusal(putNode("x".repeat(513)))).isEqualTo(Reason.INVALID);
        assertThat(registry.refusal(put("web\n", WEB, 0))).isEqualTo(Reason.INVALID);
        assertThat(registry.refusal(put("web", WEB, 0, "tag\u0000"))).isEqualTo(Reason.INVALID);
        assertThat(registry.refusal(put("web", WEB, 0, "x".repeat(70_000)))).isEqualTo(Reason.TOO_LARGE);
        var negative = new Instance(WEB, "web", "", -1, List.of(), new TreeMap<>(), new TreeMap<>(), 1, 1, false);
        assertThat(registry.refusal(new RegistryOperation.PutInstance(negative, InstanceState.UP, 0, ANY)))
                .isEqualTo(Reason.INVALID);
        var noInterval = new CheckDefinition(
                CheckKind.TTL, "", new TreeMap<>(), Duration.ofSeconds(-1), Duration.ZERO, 1, 1, 1, Duration.ZERO, "");
        assertThat(registry.refusal(put(CHECK, "", Health.PASSING, noInterval))).isEqualTo(Reason.INVALID);

        var many = Collections.nCopies(RegistryRequest.OPERATIONS_MAX + 1, putNode("n1"));
        assertThat(registry.refusal(many.toArray(RegistryOperation[]::new))).isEqualTo(Reason.TOO_LARGE);

        registry.done(put(CHECK, "", Health.PASSING, definition(CheckKind.TTL, Duration.ofSeconds(Long.MAX_VALUE))));
    }

    @Test
    void subscribersOfAMemberConfirmADrain() {
        registry.done(putNode("n1"), put("web", WEB, 0));
        var confirm = new RegistryOperation.ConfirmDrain(WEB, 2);
        registry.done(confirm);
        assertThat(registry.view().drainConfirmations(WEB)).isEmpty();

        var drain = new RegistryOperation.SetState(WEB, InstanceState.DRAINING);
        registry.done(drain, confirm, new RegistryOperation.ConfirmDrain(WEB, 1));
        registry.done(drain, confirm);
        assertThat(registry.view().drainConfirmations(WEB)).containsExactly(1L, 2L);
        assertThat(registry.instance(WEB).isAvailable()).isFalse();

        registry.done(put("web", WEB, 0));
        assertThat(registry.view().drainConfirmations(WEB)).isEmpty();
    }

    @Test
    void aCallerNeedsPermissionForWhatARequestChanges() {
        var nodeCheck = new CheckId("n1", "disk");
        registry.done(putNode("n1"), put("web", WEB, 0), put(CHECK, "web-1", Health.PASSING));
        registry.done(put(nodeCheck, "", Health.PASSING));

        assertThat(names(putNode("n2"))).containsExactly("node/n2");
        assertThat(names(put("db", new InstanceId("n1", "db"), 0))).containsExactly("service/db");
        assertThat(names(put("db", WEB, 0))).containsExactly("service/db", "service/web");
        assertThat(names(report(CHECK, Health.PASSING))).containsExactly("service/web");
        assertThat(names(put(CHECK, "", Health.PASSING))).containsExactly("node/n1", "service/web");
        assertThat(names(new RegistryOperation.DeleteCheck(nodeCheck, ANY))).containsExactly("node/n1");
        assertThat(names(new RegistryOperation.ConfirmDrain(WEB, 1))).containsExactly("");

        var unknown = new InstanceId("n2", "db");
        var unknownCheck = new CheckId("n2", "db");
        assertThat(names(new RegistryOperation.DeleteInstance(unknown, ANY))).containsExactly("node/n2");
        assertThat(names(report(unknownCheck, Health.PASSING))).containsExactly("node/n2");
        assertThat(names(
                        put("db", unknown, 0),
                        put(unknownCheck, "db", Health.PASSING),
                        report(unknownCheck, Health.PASSING)))
                .containsExactly("service/db");

        long lease = registry.grantLease(7);
        registry.done(put("web", WEB, lease));
        assertThat(registry.module.namesOf(lease, registry.store.keys(RegistryModule.NUMBER)))
                .containsExactly(RegistryView.serviceName("web"));
    }

    private List<String> names(RegistryOperation... operations) {
        var command = RegistryRequest.of(operations).command();
        return registry.module.permissions(command, registry.store.keys(RegistryModule.NUMBER)).stream()
                .map(permission -> permission.range().from().toString())
                .toList();
    }

    @Test
    void theNodeOfAnAgentReportsTheChecksThatItRuns() {
        var ttl = new CheckId("n1", "ttl");
        var ofMembers = new CheckId("n1", "of-members");
        registry.done(
                putNode("n1"),
                put("web", WEB, 0),
                put(CHECK, "web-1", Health.CRITICAL, atAgent(CheckKind.HTTP)),
                put(ttl, "web-1", Health.CRITICAL, atAgent(CheckKind.TTL)),
                put(ofMembers, "web-1", Health.CRITICAL, definition(CheckKind.HTTP, Duration.ZERO)));

        assertThat(names(report(CHECK, Health.PASSING))).containsExactly("node/n1");
        assertThat(names(report(ttl, Health.PASSING))).containsExactly("service/web");
        assertThat(names(report(ofMembers, Health.PASSING))).containsExactly("service/web");
        assertThat(names(new RegistryOperation.DeleteCheck(CHECK, ANY))).containsExactly("service/web");
    }

    private static CheckDefinition atAgent(CheckKind kind) {
        CheckDefinition plain = definition(kind, Duration.ZERO);
        return new CheckDefinition(
                plain.kind(),
                plain.target(),
                plain.options(),
                plain.interval(),
                plain.timeout(),
                plain.successesBeforePassing(),
                plain.failuresBeforeWarning(),
                plain.failuresBeforeCritical(),
                plain.deregisterAfter(),
                "n1");
    }
}
