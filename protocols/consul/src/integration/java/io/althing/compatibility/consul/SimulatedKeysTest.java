package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.ScriptText;
import io.althing.simulation.script.SimulationScript;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Locks, sessions and their ends in simulated clusters with crashes, partitions and clock drift.
class SimulatedKeysTest {
    private static final int SEEDS = Integer.getInteger("althing.effort", 1);
    private static final List<String> KEYS = List.of("a/1", "a/2", "b/1");

    private static KvOperation operation(ConsulView view, RandomGenerator random) {
        var sessions = view.sessions();
        var session = sessions.isEmpty()
                ? null
                : sessions.get(random.nextInt(sessions.size())).value().id();
        var verb = Verb.values()[random.nextInt(Verb.values().length)];
        String key = KEYS.get(random.nextInt(KEYS.size()));
        return new KvOperation(verb, key, Bytes.utf8("" + random.nextInt(3)), 0, view.revisionOfKey(key), session);
    }

    private static ConsulSession session(RandomGenerator random) {
        return new ConsulSession(
                new UUID(random.nextLong(), random.nextLong()),
                random.nextLong() >>> 1 | 1,
                "",
                "node",
                List.of(),
                List.of(),
                Duration.ofMillis(random.nextInt(3) * 500L),
                random.nextBoolean(),
                Duration.ofMillis(500 + random.nextInt(2_000)));
    }

    static Command next(StoreView store, RandomGenerator random) {
        var view = new ConsulView(store.keys(ConsulModule.NUMBER));
        var sessions = view.sessions();
        if (sessions.size() < 3) {
            return ConsulModule.MACHINE.command(new ConsulRequest.CreateSession(session(random)));
        }
        if (random.nextInt(20) == 0) {
            return ConsulModule.MACHINE.command(
                    new ConsulRequest.DestroySession(sessions.getFirst().value().id(), "node"));
        }
        var operations = random.nextBoolean()
                ? List.of(operation(view, random))
                : List.of(operation(view, random), operation(view, random));
        return ConsulModule.MACHINE.command(new ConsulRequest.Execute(operations));
    }

    @Test
    void invariantsHoldAfterCrashesAndPartitions() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            // The simulator's own clients of this state would find changes that they cannot explain.
            String script = ScriptText.format(SimulationScript.draw(seed)).replaceAll("consulClients .*\n", "");
            var result = Simulation.run(ScriptText.parse(script), TraceListener.NONE, SimulatedKeysTest::next);
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }
    }
}
