package io.althing.golden;

import static io.althing.feature.registry.state.RegistryOperation.ANY;

import io.althing.feature.registry.state.HistoryMark;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryOperation.ConfirmDrain;
import io.althing.feature.registry.state.RegistryOperation.DeleteCheck;
import io.althing.feature.registry.state.RegistryOperation.DeleteInstance;
import io.althing.feature.registry.state.RegistryOperation.DeleteNode;
import io.althing.feature.registry.state.RegistryOperation.DeleteOwnInstance;
import io.althing.feature.registry.state.RegistryOperation.LinkLease;
import io.althing.feature.registry.state.RegistryOperation.LoseOwner;
import io.althing.feature.registry.state.RegistryOperation.OverrideState;
import io.althing.feature.registry.state.RegistryOperation.PutCheck;
import io.althing.feature.registry.state.RegistryOperation.PutInstance;
import io.althing.feature.registry.state.RegistryOperation.PutNode;
import io.althing.feature.registry.state.RegistryOperation.ReportHealth;
import io.althing.feature.registry.state.RegistryOperation.RunChecks;
import io.althing.feature.registry.state.RegistryOperation.SetState;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacenterRequest;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.feature.registry.state.model.Adjustment;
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
import io.althing.store.cluster.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Every operation and table of the feature `registry`, which has two state machines.

record RegistryScenario(Recording log) {
    private static final String NODE = "Node";
    private static final long OTHER_MEMBER = 7;

    void run() {
        long lease = log.grantLease();
        write(node(NODE), instance("shop", "kept", lease), instance("shop", "drained", 0));
        write(check("ttl", CheckKind.TTL), check("tcp", CheckKind.TCP), check("deleted", CheckKind.REPORTED));
        write(new ReportHealth(new CheckId(NODE, "tcp"), Health.CRITICAL, "refused"));
        write(new DeleteCheck(new CheckId(NODE, "deleted"), ANY));
        write(new LinkLease(log.grantLease(), NODE, List.of("ttl")), new RunChecks(OTHER_MEMBER, lease));
        write(new OverrideState(id("kept"), InstanceState.DOWN));
        write(new RegistryOperation.AdjustInstance(
                id("kept"), new Adjustment(5, Recording.LABELS, List.of("hidden")), true));
        write(new SetState(id("drained"), InstanceState.DRAINING), new ConfirmDrain(id("drained"), OTHER_MEMBER));

        long lost = log.grantLease();
        write(node("deleted"), instance("shop", "deleted", 0), instance("shop", "own", lease));
        write(instance("shop", "lost", lost));
        write(new DeleteNode("deleted", ANY), new DeleteInstance(id("deleted"), ANY));
        write(new DeleteOwnInstance(id("own"), lease), new LoseOwner(lost));

        // So many instances expire at once that the last ones are kept as overdue.
        long expired = log.grantLease();
        IntStream.range(0, 7).forEach(i -> write(instance("search", "search-" + i, expired)));
        log.expire(expired);

        var forgotten = new DatacenterRequest.Update(Datacenter.unknown("west"), 0, List.of());
        long revision = log.write(DatacentersModule.MACHINE, forgotten).revision();
        log.write(DatacentersModule.MACHINE, new DatacenterRequest.Forget("west", revision));
        var copied = List.of(node(NODE), instance("shop", "kept", 0), check("ttl", CheckKind.TTL));
        var east = new Datacenter("east", 5, 9, log.laterMillis(), 800, "");
        if (log.member.store().membership().featureLevel() >= FeatureLevel.SECOND) {
            east = east.withMark(new HistoryMark(1_000, 8));
        }
        log.write(DatacentersModule.MACHINE, new DatacenterRequest.Update(east, 0, copied));
    }

    private void write(RegistryOperation... operations) {
        log.write(RegistryModule.MACHINE, RegistryRequest.of(operations));
    }

    private static InstanceId id(String name) {
        return new InstanceId(NODE, name);
    }

    private static RegistryOperation node(String name) {
        var addresses = new TreeMap<>(Map.of("wan", "198.51.100.1"));
        return new PutNode(new Node(name, "id of " + name, "192.0.2.1", addresses, Recording.LABELS), ANY);
    }

    private static RegistryOperation instance(String service, String name, long lease) {
        var addresses = new TreeMap<>(Map.of("wan", new TaggedAddress("198.51.100.2", 443)));
        var instance = new Instance(
                id(name), service, "192.0.2.2", 80, List.of("blue"), Recording.LABELS, addresses, 3, 1, true);
        return new PutInstance(instance, InstanceState.UP, lease, ANY);
    }

    private static RegistryOperation check(String name, CheckKind kind) {
        Duration time = Recording.LONG;
        var definition = new CheckDefinition(kind, "127.0.0.1:1", Recording.LABELS, time, time, 1, 2, 3, time, "");
        return new PutCheck(
                new Check(new CheckId(NODE, name), "title", "kept", Health.PASSING, "fine", "notes", definition), ANY);
    }
}
