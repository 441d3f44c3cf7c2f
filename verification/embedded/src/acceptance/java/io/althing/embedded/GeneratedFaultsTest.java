package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applies random sequences of faults to a cluster of each kit, and compares the cluster with a model
/// after each fault. Each fault can hit a member in any state, so it may also be repeated or pointless.
@Timeout(1_200)
@ExtendWith(CheckoutServer.class)
class GeneratedFaultsTest {
    private static final int STEPS = 25;

    private enum State {
        RUNNING,
        PAUSED,
        STOPPED
    }

    private enum Fault {
        STOP,
        KILL,
        PAUSE,
        RESUME,
        RESTART,
        HEAL,
        RESET
    }

    private final List<String> steps = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final List<String> erased = new ArrayList<>();
    private State[] model;

    @Test
    void oneProcessFollowsTheModelThroughEachFault() {
        try (var cluster = EmbeddedCluster.start(ClusterSettings.defaults().flags("--protocols=redis"))) {
            begin(cluster);
            for (Fault fault : List.of(Fault.PAUSE, Fault.RESUME, Fault.KILL, Fault.RESTART, Fault.STOP, Fault.RESET)) {
                step(cluster, fault, 0);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    @Tag("thorough")
    void processesFollowTheModel(int seed) {
        try (var cluster = EmbeddedCluster.start(ClusterSettings.defaults().members(3))) {
            search(cluster, seed);
        }
        assertThat(ProcessHandle.current()
                        .children()
                        .map(each -> each.info().commandLine().orElse("")))
                .noneMatch(command -> command.contains("althing-embedded-"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    @Tag("thorough")
    void membersInThisJvmFollowTheModel(int seed) {
        try (var cluster = TestCluster.start(3)) {
            search(cluster, seed);
        }
    }

    private void begin(AlthingCluster cluster) {
        model = new State[cluster.size()];
        Arrays.fill(model, State.RUNNING);
    }

    private void search(AlthingCluster cluster, int seed) {
        var random = new Random(seed);
        begin(cluster);
        for (int i = 0; i < STEPS; i++) {
            step(cluster, Fault.values()[random.nextInt(Fault.values().length)], random.nextInt(cluster.size()));
        }
    }

    private void step(AlthingCluster cluster, Fault fault, int member) {
        steps.add(fault + " " + member);
        try {
            apply(cluster, fault, member);
            check(cluster);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("after " + steps + ": " + e.getMessage(), e);
        }
    }

    private void apply(AlthingCluster cluster, Fault fault, int member) {
        State before = model[member];
        switch (fault) {
            case STOP -> {
                // A member that is stopped while it starts has no handler for the signal yet.
                int exitCode = cluster.stop(member);
                assertThat(before == State.RUNNING && hasMajority() ? exitCode : 0)
                        .isZero();
                model[member] = State.STOPPED;
            }
            case KILL -> {
                cluster.kill(member);
                model[member] = State.STOPPED;
            }
            case PAUSE -> {
                if (before == State.STOPPED) {
                    assertThatThrownBy(() -> cluster.pause(member)).isInstanceOf(IllegalStateException.class);
                } else {
                    cluster.pause(member);
                    model[member] = State.PAUSED;
                }
            }
            case RESUME -> {
                cluster.resume(member);
                model[member] = before == State.PAUSED ? State.RUNNING : before;
            }
            case RESTART -> {
                cluster.restart(member);
                model[member] = before == State.STOPPED ? State.RUNNING : before;
            }
            case HEAL, RESET -> renew(cluster, fault == Fault.RESET);
        }
    }

    private void renew(AlthingCluster cluster, boolean isReset) {
        if (!(cluster instanceof EmbeddedCluster embedded)) {
            IntStream.range(0, cluster.size()).forEach(cluster::resume);
            IntStream.range(0, cluster.size()).forEach(cluster::restart);
        } else if (isReset) {
            embedded.reset();
            erased.addAll(written);
            written.clear();
        } else {
            embedded.heal();
        }
        Arrays.fill(model, State.RUNNING);
    }

    private boolean hasMajority() {
        return Arrays.stream(model).filter(State.RUNNING::equals).count() > model.length / 2;
    }

    private void check(AlthingCluster cluster) {
        for (int member = 0; member < model.length; member++) {
            assertThat(cluster.isRunning(member))
                    .as("member %d runs", member)
                    .isEqualTo(model[member] != State.STOPPED);
        }
        if (!hasMajority()) {
            if (cluster instanceof EmbeddedCluster) {
                assertThatThrownBy(cluster::leader).hasMessageContaining("are running and not paused");
            }
            return;
        }
        int leader = cluster.leader();
        assertThat(model[leader]).as("the leader").isEqualTo(State.RUNNING);
        IntStream.range(0, model.length)
                .filter(each -> model[each] == State.RUNNING)
                .forEach(cluster::awaitServing);
        var options = AlthingOptions.defaults().timeout(Duration.ofMinutes(2));
        try (var client =
                Althing.connect(List.of(cluster.endpoints().get(leader).toString()), options)) {
            written.forEach(
                    key -> assertThat(client.kv().get(key).await()).as(key).isPresent());
            erased.forEach(
                    key -> assertThat(client.kv().get(key).await()).as(key).isEmpty());
            written.add("key " + steps.size());
            client.kv().put(written.getLast(), "").await();
        }
    }
}
