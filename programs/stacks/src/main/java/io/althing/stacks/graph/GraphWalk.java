package io.althing.stacks.graph;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of each node of a graph without cycles, after those of its dependencies.
///
/// A failure skips the dependants of its node and nothing else. All bookkeeping and all calls of
/// the [Visitor] happen in the caller's thread; only tasks run in others.
public final class GraphWalk<N> {
    /// Work that counts against the total limit and that of its group. It fails by throwing.
    public record Task(String group, Runnable work) {}

    /// Supplies the tasks, and is told about failures.
    public interface Visitor<N> {
        /// Called when all dependencies are done. The tasks of one node may run in parallel.
        List<Task> tasksOf(N node);

        /// Called for each task that throws, and when [#tasksOf] throws.
        void failed(N node, Throwable failure);

        default void skipped(N node, N becauseOf) {}

        /// Once this is true no further task starts, and the walk ends with those that run.
        default boolean isStopped() {
            return false;
        }
    }

    private record Job<N>(N node, Task task) {}

    private record Outcome<N>(Job<N> job, @Nullable Throwable failure) {}

    private final Visitor<N> visitor;
    private final Parallelism limits;
    private final Map<N, List<N>> dependants;
    private final Map<N, Integer> missingDependencies = new HashMap<>();
    private final Map<N, Integer> missingTasks = new HashMap<>();
    private final Set<N> lost = new HashSet<>();
    private final Deque<N> ready = new ArrayDeque<>();
    private final Map<String, Deque<Job<N>>> queues = new LinkedHashMap<>();
    private final Map<String, Integer> runningByGroup = new HashMap<>();
    private final BlockingQueue<Outcome<N>> outcomes = new LinkedBlockingQueue<>();
    private int running;
    private int unfinished;
    private boolean isInterrupted;

    private GraphWalk(DependencyGraph<N> graph, Parallelism limits, Visitor<N> visitor) {
        this.visitor = visitor;
        this.limits = limits;
        this.dependants = graph.dependants();
        for (N node : graph.nodes()) {
            unfinished++;
            missingDependencies.put(node, graph.dependenciesOf(node).size());
            if (graph.dependenciesOf(node).isEmpty()) {
                ready.add(node);
            }
        }
    }

    /// Returns when no task runs any more. An interrupt stops the walk, but not its running tasks.
    ///
    /// @return whether all nodes are done
    public static <N> boolean run(DependencyGraph<N> graph, Parallelism limits, Visitor<N> visitor) {
        return new GraphWalk<>(graph, limits, visitor).run();
    }

    private boolean run() {
        while (true) {
            if (!isInterrupted && !visitor.isStopped()) {
                while (!ready.isEmpty()) {
                    expand(ready.removeFirst());
                }
                startJobs();
            }
            if (running == 0) {
                break;
            }
            try {
                finish(outcomes.take());
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return unfinished == 0;
    }

    private void expand(N node) {
        List<Task> tasks;
        try {
            tasks = visitor.tasksOf(node);
        } catch (RuntimeException e) {
            fail(node, e);
            return;
        }
        missingTasks.put(node, tasks.size());
        tasks.forEach(task ->
                queues.computeIfAbsent(task.group(), _ -> new ArrayDeque<>()).add(new Job<>(node, task)));
        if (tasks.isEmpty()) {
            complete(node);
        }
    }

    private void startJobs() {
        queues.forEach((group, queue) -> {
            while (!queue.isEmpty()
                    && running < limits.total()
                    && runningByGroup.getOrDefault(group, 0) < limits.of(group)) {
                Job<N> job = queue.removeFirst();
                running++;
                runningByGroup.merge(group, 1, Integer::sum);
                Thread.ofVirtual().start(() -> outcomes.add(attempt(job)));
            }
        });
    }

    private Outcome<N> attempt(Job<N> job) {
        try {
            job.task().work().run();
            return new Outcome<>(job, null);
        } catch (RuntimeException | Error e) {
            return new Outcome<>(job, e);
        }
    }

    private void finish(Outcome<N> outcome) {
        N node = outcome.job().node();
        running--;
        runningByGroup.merge(outcome.job().task().group(), -1, Integer::sum);
        Throwable failure = outcome.failure();
        if (failure != null) {
            fail(node, failure);
        } else if (missingTasks.merge(node, -1, Integer::sum) == 0) {
            complete(node);
        }
    }

    private void complete(N node) {
        unfinished--;
        for (N dependant : dependants.getOrDefault(node, List.of())) {
            if (missingDependencies.merge(dependant, -1, Integer::sum) == 0) {
                ready.add(dependant);
            }
        }
    }

    private void fail(N node, Throwable failure) {
        visitor.failed(node, failure);
        List<N> open = new ArrayList<>(dependants.getOrDefault(node, List.of()));
        while (!open.isEmpty()) {
            N next = open.removeLast();
            if (lost.add(next)) {
                visitor.skipped(next, node);
                open.addAll(dependants.getOrDefault(next, List.of()));
            }
        }
    }
}
