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

/// Runs the tasks of an acyclic graph in parallel. The tasks of a node start after all its
/// dependencies have finished.
///
/// If a node fails, only the nodes that depend on it are skipped. Tasks run in other threads. All
/// bookkeeping and all calls to the [Visitor] happen in the caller's thread.
public final class GraphWalk<N> {
    /// A unit of work. While it runs, it counts against the total limit of parallelism and the
    /// limit of its `group`. It reports a failure by throwing.
    public record Task(String group, Runnable work) {}

    /// Supplies the tasks of each node, and is notified of failed and skipped nodes.
    public interface Visitor<N> {
        /// Returns the tasks of a node, which may run in parallel. It is called after all
        /// dependencies of the node have finished.
        List<Task> tasksOf(N node);

        /// Called for each task that throws, and when [#tasksOf] throws.
        void failed(N node, Throwable failure);

        default void skipped(N node, N becauseOf) {}

        /// Returns whether the walk should stop. Once it returns true, no new task starts, and the
        /// walk ends when the running tasks have finished.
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

    /// Walks the graph, and returns when no task is running any more. An interrupt prevents new
    /// tasks from starting, but does not interrupt running tasks.
    ///
    /// @return whether all nodes have finished successfully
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
