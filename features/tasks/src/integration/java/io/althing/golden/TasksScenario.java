package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Bundle;
import io.althing.feature.tasks.state.TaskTables.GroupSpec;
import io.althing.feature.tasks.state.TaskTables.Strategy;
import io.althing.platform.read.OwnState;
import io.althing.store.command.Command;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Every operation and table of the feature `tasks`.
record TasksScenario(Recording log) {
    private static final SortedMap<String, Long> CPU = new TreeMap<>(Map.of("CPU", 10_000L));

    void run() {
        long first = node("first");
        long second = node("second");
        long third = node("third");
        var program = new TaskTables.Program("shop", List.of("/opt/shop.jar"), Recording.LABELS);
        write(new TaskOperation.StartJob(first, program, ""));
        write(new TaskOperation.StartJob(second, program, ""));
        for (Strategy strategy : Strategy.values()) {
            var spec =
                    new GroupSpec(1, "shop", strategy.name(), strategy, List.of(new Bundle(CPU), new Bundle(CPU)), "");
            write(new TaskOperation.CreateGroup(strategy.name(), spec));
        }
        long token = actor("counter", 1, true, "SPREAD");
        write(new TaskOperation.StartActor("counter", token, "192.0.2.1:7000/2", ""));
        write(new TaskOperation.CheckIncarnation("counter", token));
        write(new TaskOperation.StopActor("counter", token, true, "its worker has ended", ""));
        log.writeRefused(TaskModule.MACHINE.command(new TaskOperation.CheckIncarnation("counter", token)));
        actor("attached", 2, false, "");
        actor("detached", 2, true, "");
        actor("packed", 1, false, "PACK");
        write(new TaskOperation.RemoveGroup("PACK", ""));
        log.expire(second);
        write(new TaskOperation.Close(node("fourth"), ""));
        log.write(new Command.RevokeLease(third));
        write(new TaskOperation.Place());
        useNamedPool("shop");
        // The first of these groups leave the list, and only their ids stay.
        for (int i = 0; i <= 200; i++) {
            write(new TaskOperation.CreateGroup(
                    "g" + i, new GroupSpec(1, "", "", Strategy.PACK, List.of(new Bundle(CPU)), "")));
            write(new TaskOperation.RemoveGroup("g" + i, ""));
        }
        write(new TaskOperation.Place());
    }

    private void useNamedPool(String pool) {
        long session = log.grantLease();
        write(new TaskOperation.Open(session, 3_600_000, "secret of the pool", pool));
        write(new TaskOperation.RegisterNode(
                session, "own", new TaskTables.Offer("own", "", "", new TreeMap<>(), new TreeMap<>()), pool));
        write(new TaskOperation.StartJob(session, new TaskTables.Program("", List.of(), new TreeMap<>()), pool));
        write(new TaskOperation.CreateGroup(
                "own", new GroupSpec(3, "", "own", Strategy.PACK, List.of(new Bundle(CPU)), pool)));
        var spec = new ActorSpec(3, "", "own", "shop.Counter", false, "", "", CPU, "", -1, 0, 0, 0, pool);
        write(new TaskOperation.CreateActor("own", spec, utf8("arguments")));
        write(new TaskOperation.StartActor("own", 1, "192.0.2.1:7000/4", pool));
        write(new TaskOperation.StopActor("own", 0, false, "killed", pool));
        write(new TaskOperation.RemoveGroup("own", pool));
        write(new TaskOperation.Close(log.grantLease(), pool));
    }

    private long node(String name) {
        long session = log.grantLease();
        write(new TaskOperation.Open(session, 3_600_000, "secret of " + name, ""));
        var offer = new TaskTables.Offer(
                name,
                "192.0.2.1:7000/1",
                "/dev/shm",
                new TreeMap<>(Map.of("CPU", 80_000L)),
                new TreeMap<>(Map.of("zone", "a")));
        write(new TaskOperation.RegisterNode(session, name, offer, ""));
        return session;
    }

    /// Returns its incarnation.
    private long actor(String id, int job, boolean isDetached, String group) {
        var spec = new ActorSpec(
                job,
                "shop",
                id,
                "shop.Counter",
                isDetached,
                "192.0.2.1:7000/3",
                "second",
                CPU,
                group,
                1,
                3,
                2,
                100,
                "");
        write(new TaskOperation.CreateActor(id, spec, utf8("arguments")));
        write(new TaskOperation.Place());
        return OwnState.read(
                log.member,
                TaskModule.NUMBER,
                keys -> requireNonNull(TaskTables.ACTORS.get(keys, id)).incarnation());
    }

    private void write(TaskOperation operation) {
        log.write(TaskModule.MACHINE, operation);
    }
}
