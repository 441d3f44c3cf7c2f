package io.althing.feature.registry.state.datacenter;

import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.RegistryView.Changed;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// A registry and its copy in one store.
class CopyTest {
    private static final Predicate<Bytes> ALL = _ -> true;
    private static final int RUNS = 8 * Integer.getInteger("althing.effort", 1);

    private final DatacentersModule module = DatacentersModule.MACHINE;
    private Store store =
            Store.open(new MemoryDirectory().open(), StateMachineModules.of(RegistryModule.MACHINE, module));
    private long index;
    private Random random = new Random(1);

    private RegistryResponse apply(Command command) {
        var result = store.apply(1, ++index, List.of(command)).getFirst();
        store.publish();
        return (RegistryResponse) ((CommandResult.ModuleResult) result).response();
    }

    private RegistryResponse register(RegistryOperation... operations) {
        return apply(RegistryRequest.of(operations).command());
    }

    private RegistryView source() {
        return RegistryLocation.LOCAL.view(store);
    }

    private RegistryView copy() {
        return RegistryLocation.copyOf("dc2").view(store);
    }

    private RegistryResponse update(List<RegistryOperation> operations) {
        var known = new DatacentersView(store).find("dc2");
        long revision = known == null ? 0 : known.changeRevision();
        var datacenter = new Datacenter("dc2", 7, store.revision(), 1_000, 50, "");
        return apply(module.command(new DatacenterRequest.Update(datacenter, revision, operations)));
    }

    /// Reads the source in pages of a few entries.
    private void copyList(Predicate<Bytes> mayRead) {
        var comparison = new CopyComparison();
        InstanceId next = null;
        do {
            var page = RegistryExport.list(source(), mayRead, next, 200);
            assertDone(update(comparison.changes(copy(), page.operations())));
            next = page.next();
        } while (next != null);
        assertDone(update(comparison.deletions(copy())));
    }

    private static void assertDone(RegistryResponse response) {
        assertThat(response).isInstanceOf(RegistryResponse.Done.class);
    }

    private void copyChanges(long from, Predicate<Bytes> mayRead) {
        var changed = new LinkedHashSet<Changed>();
        try (var watcher = store.watches(RegistryModule.NUMBER)
                .open(new KeyRange(Bytes.EMPTY, null), from, true, true, false, () -> {})) {
            while (watcher.poll(1 << 20) instanceof PollResult.Events events) {
                events.keyEvents()
                        .forEach(event ->
                                changed.add(RegistryView.changed(event.pair().key())));
            }
        }
        changed.remove(null);
        var operations = RegistryExport.changes(source(), mayRead, changed);
        assertThat(operations).isNotNull();
        assertDone(update(new CopyComparison().changes(copy(), operations)));
    }

    private static List<Object> content(RegistryView registry) {
        var content = new ArrayList<>();
        for (Registered<Node> node : registry.nodes()) {
            content.add(node.value());
            registry.instancesOn(node.value().name()).forEach(each -> {
                content.add(each.value().definition());
                content.add(each.value().state());
                content.add(each.value().health());
                content.add(each.value().host());
            });
            registry.checks(node.value().name()).forEach(each -> content.add(each.value()));
        }
        content.add(registry.services());
        return content;
    }

    @Test
    void aCopyEqualsItsSourceAfterEachUpdate() {
        for (int run = 0; run < RUNS; run++) {
            random = new Random(run);
            store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(RegistryModule.MACHINE, module));
            index = 0;
            copyList(ALL);
            for (int i = 0; i < 60; i++) {
                long from = store.revision() + 1;
                for (int j = random.nextInt(8); j >= 0; j--) {
                    register(operation());
                }
                if (random.nextInt(4) == 0) {
                    copyList(ALL);
                } else {
                    copyChanges(from, ALL);
                }
                assertThat(content(copy())).as("run " + run).isEqualTo(content(source()));
                module.checkInvariants(store.keys(DatacentersModule.NUMBER));
            }
        }
    }

    private RegistryOperation operation() {
        String node = "n" + random.nextInt(3);
        var instance = new InstanceId(node, "i" + random.nextInt(6));
        var check = new CheckId(node, "c" + random.nextInt(6));
        return switch (random.nextInt(12)) {
            case 0, 1 -> new RegistryOperation.PutNode(node(node), ANY);
            case 2 -> new RegistryOperation.DeleteNode(node, ANY);
            case 3, 4, 5 -> put("s" + random.nextInt(3), instance);
            case 6 -> new RegistryOperation.DeleteInstance(instance, ANY);
            case 7 -> new RegistryOperation.SetState(instance, one(InstanceState.values()));
            case 8, 9 ->
                new RegistryOperation.PutCheck(
                        new Check(
                                check,
                                "title",
                                random.nextInt(3) == 0 ? "" : instance.name(),
                                one(Health.values()),
                                "",
                                "",
                                definition(one(CheckKind.values()))),
                        ANY);
            case 10 -> new RegistryOperation.DeleteCheck(check, ANY);
            default -> new RegistryOperation.ReportHealth(check, one(Health.values()), "output");
        };
    }

    private <T> T one(T[] all) {
        return all[random.nextInt(all.length)];
    }

    private Node node(String name) {
        return new Node(
                name, "", "10.0.0." + random.nextInt(3), Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    private RegistryOperation put(String service, InstanceId id) {
        var instance = new Instance(
                id, service, "", 80, List.of("t" + random.nextInt(2)), new TreeMap<>(), new TreeMap<>(), 1, 1, false);
        return new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, ANY);
    }

    private static CheckDefinition definition(CheckKind kind) {
        return new CheckDefinition(
                kind, "", new TreeMap<>(), Duration.ofSeconds(10), Duration.ZERO, 1, 1, 1, Duration.ofMinutes(1), "");
    }

    @Test
    void whatIsEqualAlreadyIsNotWrittenAgain() {
        register(new RegistryOperation.PutNode(node("n1"), ANY), put("web", new InstanceId("n1", "web1")));
        copyList(ALL);
        var page = RegistryExport.list(source(), ALL, null);
        assertThat(page.operations()).hasSize(2);
        assertThat(new CopyComparison().changes(copy(), page.operations())).isEmpty();
    }

    @Test
    void theOtherClusterGetsOnlyWhatItMayRead() {
        register(
                new RegistryOperation.PutNode(node("n1"), ANY),
                new RegistryOperation.PutNode(node("n2"), ANY),
                put("web", new InstanceId("n1", "web1")),
                put("secret", new InstanceId("n2", "secret1")));
        copyList(RegistryView.serviceName("web")::equals);
        assertThat(copy().services()).containsOnlyKeys("web");
        assertThat(copy().nodes()).extracting(each -> each.value().name()).containsExactly("n1");
    }

    @Test
    void aPageDoesNotEndAtAnInstanceThatTheOtherClusterMayNotRead() {
        register(new RegistryOperation.PutNode(node("n1"), ANY), put("secret", new InstanceId("n1", "secret1")));

        var page = RegistryExport.list(source(), RegistryView.nodeName("n1")::equals, null, 1);
        assertThat(page.operations()).hasSize(1);
        assertThat(String.valueOf(page.next())).doesNotContain("secret");
    }

    @Test
    void anInstanceThatMovesToASecretServiceLeavesTheCopy() {
        Predicate<Bytes> mayRead = RegistryView.serviceName("web")::equals;
        var id = new InstanceId("n1", "i1");
        register(new RegistryOperation.PutNode(node("n1"), ANY), put("web", id));
        copyList(mayRead);
        long from = store.revision() + 1;
        register(put("secret", id));
        copyChanges(from, mayRead);
        assertThat(copy().services()).isEmpty();
    }

    @Test
    void whatAnotherBuildSendsIsRefusedUnlessAllOfItIsUnderstood() {
        List<RegistryOperation> known = List.of(new RegistryOperation.PutNode(node("n1"), ANY));
        byte[] bytes = RegistryExport.encode(known).array();
        assertThat(RegistryExport.decode(Bytes.wrap(bytes))).isEqualTo(known);

        // The last byte ends the operation; a later build would have written its third field there.
        byte[] laterField = Arrays.copyOf(bytes, bytes.length + 2);
        laterField[bytes.length - 1] = 3;
        byte[] laterOperation = bytes.clone();
        laterOperation[3]++;
        Bytes notOfCopies = RegistryExport.encode(List.of(new RegistryOperation.LoseOwner(1)));
        for (Bytes each : List.of(Bytes.wrap(laterField), Bytes.wrap(laterOperation), notOfCopies, Bytes.EMPTY)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RegistryExport.decode(each))
                    .withMessageContaining("upgrade the older of the two clusters");
        }
    }

    @Test
    void aCopyHasNoLeases() {
        store.apply(1, ++index, List.of(Command.GrantLease.ofSeconds(5, 10)));
        var put = (RegistryOperation.PutInstance) put("web", new InstanceId("n1", "web1"));
        var leased = new RegistryOperation.PutInstance(put.instance(), InstanceState.UP, 5, ANY);

        assertThat(update(List.of(new RegistryOperation.PutNode(node("n1"), ANY), leased)))
                .isEqualTo(new RegistryResponse.Refused(RegistryResponse.Reason.NO_SUCH_LEASE, 1, "web1"));
        assertThat(new DatacentersView(store).all()).isEmpty();
    }

    @Test
    void aMemberThatHasReadAnOldStateCannotWrite() {
        assertDone(update(List.of()));
        var outdated = new DatacenterRequest.Update(Datacenter.unknown("dc2"), 0, List.of());
        assertThat(apply(module.command(outdated)))
                .isEqualTo(new RegistryResponse.Refused(RegistryResponse.Reason.CHANGED, 0, "dc2"));
    }

    @Test
    void aDatacenterIsForgottenAfterItsNodes() {
        register(new RegistryOperation.PutNode(node("n1"), ANY), put("web", new InstanceId("n1", "web1")));
        copyList(ALL);
        update(List.of(new RegistryOperation.DeleteNode("n1", ANY)));
        long revision = new DatacentersView(store).find("dc2").changeRevision();
        assertDone(apply(module.command(new DatacenterRequest.Forget("dc2", revision))));
        assertThat(store.keys(DatacentersModule.NUMBER).count(new KeyRange(Bytes.EMPTY, null)))
                .isZero();
    }

    @Test
    void theReaderOfAServiceGetsNoSecretOfItsChecksAndNoDetailOfThoseOfItsNode() {
        var options = new TreeMap<>(Map.of("header.Authorization", "secret", "body", "secret", "method", "POST"));
        var http = new CheckDefinition(
                CheckKind.HTTP,
                "http://ann:secret@web/",
                options,
                Duration.ofSeconds(9),
                Duration.ZERO,
                1,
                1,
                1,
                Duration.ZERO,
                "");
        var web = new Instance(
                new InstanceId("n1", "web-1"), "web", "", 80, List.of(), new TreeMap<>(), new TreeMap<>(), 1, 1, false);
        var own = new Check(new CheckId("n1", "http"), "", "web-1", Health.PASSING, "", "", http);
        var ofNode = new Check(new CheckId("n1", "disk"), "secret", "", Health.CRITICAL, "secret", "secret", http);
        assertDone(register(
                new RegistryOperation.PutNode(
                        new Node("n1", "", "10.0.0.1", new TreeMap<>(), new TreeMap<>()), RegistryOperation.ANY),
                new RegistryOperation.PutInstance(web, InstanceState.UP, 0, RegistryOperation.ANY),
                new RegistryOperation.PutCheck(own, RegistryOperation.ANY),
                new RegistryOperation.PutCheck(ofNode, RegistryOperation.ANY)));

        copyList(RegistryView.serviceName("web")::equals);

        assertThat(content(copy()).toString())
                .contains("disk", "POST", "CRITICAL")
                .doesNotContain("secret");
    }
}
