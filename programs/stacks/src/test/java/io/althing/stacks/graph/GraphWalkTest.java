package io.althing.stacks.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GraphWalkTest {
    private static final int SEEDS = 60 * Integer.getInteger("althing.effort", 1);

    @Test
    void randomGraphsKeepOrderAndLimitsAndAFailureSkipsOnlyItsDependants() {
        for (int seed = 0; seed < SEEDS; seed++) {
            walk(seed);
        }
    }

    private static void walk(int seed) {
        Random random = new Random(seed);
        DependencyGraph<Integer> graph = new DependencyGraph<>();
        Set<Integer> failing = new HashSet<>();
        Set<Integer> lost = new HashSet<>();
        for (int node = 0; node < 40; node++) {
            graph.add(node);
            for (int edges = node == 0 ? 0 : random.nextInt(3); edges > 0; edges--) {
                graph.depend(node, random.nextInt(node));
            }
            if (graph.dependenciesOf(node).stream().anyMatch(each -> failing.contains(each) || lost.contains(each))) {
                lost.add(node);
            } else if (random.nextInt(15) == 0) {
                failing.add(node);
            }
        }
        Parallelism limits = new Parallelism(1 + random.nextInt(6), Map.of("0", 1 + random.nextInt(2)));
        Recorder recorder = new Recorder(graph, limits, failing);
        assertThat(GraphWalk.run(graph, limits, recorder)).as("seed %d", seed).isEqualTo(failing.isEmpty());
        assertThat(recorder.failed).as("seed %d", seed).isEqualTo(failing);
        assertThat(recorder.skipped).as("seed %d", seed).isEqualTo(lost);
        assertThat(recorder.done).as("seed %d", seed).hasSize(40 - failing.size() - lost.size());
    }

    private static final class Recorder implements GraphWalk.Visitor<Integer> {
        final Set<Integer> done = ConcurrentHashMap.newKeySet();
        final Set<Integer> failed = new HashSet<>();
        final Set<Integer> skipped = new HashSet<>();
        private final AtomicInteger running = new AtomicInteger();
        private final List<AtomicInteger> byGroup = List.of(new AtomicInteger(), new AtomicInteger());
        private final DependencyGraph<Integer> graph;
        private final Parallelism limits;
        private final Set<Integer> failing;

        Recorder(DependencyGraph<Integer> graph, Parallelism limits, Set<Integer> failing) {
            this.graph = graph;
            this.limits = limits;
            this.failing = failing;
        }

        @Override
        public List<GraphWalk.Task> tasksOf(Integer node) {
            String group = String.valueOf(node % 2);
            return List.of(new GraphWalk.Task(group, () -> {
                boolean isWithinTotal = running.incrementAndGet() <= limits.total();
                boolean isWithinGroup = byGroup.get(node % 2).incrementAndGet() <= limits.of(group);
                boolean isInOrder = done.containsAll(graph.dependenciesOf(node));
                LockSupport.parkNanos(50_000);
                running.decrementAndGet();
                byGroup.get(node % 2).decrementAndGet();
                if (!isWithinTotal || !isWithinGroup || !isInOrder || failing.contains(node)) {
                    throw new IllegalStateException();
                }
                done.add(node);
            }));
        }

        @Override
        public void failed(Integer node, Throwable failure) {
            failed.add(node);
        }

        @Override
        public void skipped(Integer node, Integer becauseOf) {
            assertThat(graph.allDependenciesOf(node)).contains(becauseOf);
            skipped.add(node);
        }
    }

    @Test
    void tenTasksRunAtTheSameTime() {
        DependencyGraph<Integer> graph = new DependencyGraph<>();
        IntStream.range(0, 10).forEach(graph::add);
        var all = new Phaser(10);
        assertThat(GraphWalk.run(graph, Parallelism.DEFAULT, new GraphWalk.Visitor<>() {
                    @Override
                    public List<GraphWalk.Task> tasksOf(Integer node) {
                        return List.of(new GraphWalk.Task("", all::arriveAndAwaitAdvance));
                    }

                    @Override
                    public void failed(Integer node, Throwable failure) {}
                }))
                .isTrue();
    }
}
