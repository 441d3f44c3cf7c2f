package io.althing.stacks.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.graph.GraphWalk;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.state.ApplyListener;
import io.althing.stacks.state.ApplyListener.Status;
import io.althing.stacks.state.ApplyListener.Step;
import io.althing.stacks.state.JournalEntry;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StackBackend;
import io.althing.stacks.state.WorkingState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Executes the steps of a plan in dependency order and notifies the listeners. It saves the state
/// at the end, even if steps have failed or the apply was interrupted.
final class PlanApplier implements GraphWalk.Visitor<String> {
    private final StackContext context;
    private final Plan plan;
    private final WorkingState state;
    private final List<ApplyListener> listeners;
    private final ApplyGraph graph;
    private final ObjectApplier applier;
    private final SortedMap<String, ObjectNode> outputs;
    private final Problems problems = new Problems();
    private final Map<Step, Status> statuses = new ConcurrentHashMap<>();

    PlanApplier(StackContext context, Plan plan, StackBackend.Writer writer, ApplyListener listener) {
        this.context = context;
        this.plan = plan;
        this.state = new WorkingState(plan.basis(), writer);
        this.listeners = List.of(writer.listener(), listener);
        this.graph = new ApplyGraph(context, plan);
        this.applier = new ObjectApplier(context, plan, state);
        this.outputs = new TreeMap<>(plan.basis().state().outputs());
    }

    ApplyResult apply() {
        if (plan.options().assumesNotCreated()) {
            state.assumeNotCreated();
        }
        // Save the refreshed state first, because after a crash the journal of this apply is replayed on top of the
        // saved state.
        state.reset(plan.refreshed());
        for (ResourceAddress address : state.unknownCreations()) {
            if (plan.imports().containsKey(address)) {
                ObjectAddress current = ObjectAddress.current(address);
                state.record(
                        JournalEntry.Kind.CREATED, current, plan.refreshed().get(current));
            }
        }
        state.save(outputs);
        String digest = plan.digest();
        String text = plan.text();
        Map<Step, List<Step>> steps = graph.steps();
        listeners.forEach(each -> each.started(digest, text, steps));
        plan.outputs().stream().filter(each -> each.after().isNull()).forEach(each -> outputs.remove(each.name()));
        boolean isDone = GraphWalk.run(graph.graph, context.parallelism(), this);
        if (!isDone && (isStopped() || problems.all().isEmpty())) {
            problems.add("the apply was interrupted; apply again to continue");
        }
        steps.keySet().stream()
                .filter(step -> !statuses.containsKey(step))
                .forEach(step -> report(step, Status.SKIPPED, "an interrupt"));
        if (plan.options().destroys() && plan.options().targets().isEmpty()) {
            state.dropDataSources();
        }
        save();
        state.unknownCreations()
                .forEach(address -> problems.add(address + ": the outcome of its creation is unknown. If"
                        + " it exists, use `ctl stack import`; if not, apply with --assume-not-created"));
        List<String> all = problems.all();
        if (all.isEmpty()
                && !plan.options().destroys()
                && plan.options().targets().isEmpty()) {
            new CheckBlocks(context, Evaluation.Stage.APPLY, context.valuesOf(state::get)).run(_ -> false);
        }
        String summary = (all.isEmpty() ? "Apply complete!" : "Apply failed.") + " Resources: "
                + (plan.imports().isEmpty() ? "" : plan.imports().size() + " imported, ") + done("create") + " added, "
                + done("update") + " changed, " + done("delete") + " destroyed.";
        listeners.forEach(each -> each.finished(all.isEmpty(), summary));
        return new ApplyResult(summary, all, outputs);
    }

    private long done(String action) {
        return statuses.entrySet().stream()
                .filter(each ->
                        each.getValue() == Status.DONE && each.getKey().action().equals(action))
                .count();
    }

    private void save() {
        try {
            state.save(outputs);
        } catch (RuntimeException e) {
            problems.add("the state could not be saved: " + Problems.describe(e)
                    + ". The next apply continues from the journal");
            try {
                // The state may contain secrets. createTempFile creates a file that only its owner can read.
                Path file = Files.createTempFile(context.configuration().folder(), "errored-", ".tfstate");
                Files.write(file, state.next(outputs).toBytes());
                problems.add(file + " has the state, with the ids of objects whose outcome the journal lacks");
            } catch (IOException other) {
                problems.add("the state could not be written to a file either: " + other);
            }
        }
    }

    @Override
    public List<GraphWalk.Task> tasksOf(String node) {
        ApplyGraph.Work work = graph.works.get(node);
        if (work != null) {
            return List.of(new GraphWalk.Task(applier.providerOf(work).type(), () -> run(work)));
        }
        applier.settle(node);
        String output = node.startsWith("output.") ? node.substring("output.".length()) : "";
        if (context.configuration().root().outputs().containsKey(output)) {
            Value value = applier.evaluation().root().output(output);
            // An output stays unknown if it needs an instance that the targets leave out.
            if (value.isWhollyKnown()) {
                StoredOutputs.put(outputs, output, value);
            }
        }
        return List.of();
    }

    private void run(ApplyGraph.Work work) {
        Step step = work.step();
        report(step, Status.RUNNING, "");
        try {
            Problems.about(
                            context.resource(step.address().resource().block()),
                            step.address(),
                            () -> applier.apply(work))
                    .run();
        } catch (RuntimeException e) {
            report(step, Status.FAILED, Problems.describe(e));
            throw e;
        }
        report(step, Status.DONE, applier.idOf(step.address()));
    }

    private void report(Step step, Status status, String detail) {
        statuses.put(step, status);
        listeners.forEach(each -> each.changed(step, status, detail));
    }

    @Override
    public void failed(String node, Throwable failure) {
        problems.add(failure);
    }

    @Override
    public void skipped(String node, String becauseOf) {
        ApplyGraph.Work work = graph.works.get(node);
        ApplyGraph.Work cause = graph.works.get(becauseOf);
        if (work != null) {
            report(
                    work.step(),
                    Status.SKIPPED,
                    cause == null ? becauseOf : cause.step().address().toString());
        }
    }

    @Override
    public boolean isStopped() {
        return context.stopped().get();
    }
}
