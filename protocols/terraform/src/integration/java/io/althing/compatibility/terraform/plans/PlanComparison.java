package io.althing.compatibility.terraform.plans;

import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.platform.differential.Difference;
import io.althing.stacks.StackException;
import io.althing.stacks.engine.Stack;
import io.althing.stacks.engine.StackOptions;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.state.ApplyListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Runs a [StackHistory]. At each apply, both programs plan on the same state, our engine applies
/// its plan, and OpenTofu plans again.
final class PlanComparison implements AutoCloseable {
    /// The number of compared plans with each outcome, and with each kind of action.
    final SortedMap<String, Integer> counts = new TreeMap<>();

    private final Path root;
    private final RunningProviders providers;
    private final TerraformProgram tofu;

    PlanComparison(Path root) throws IOException {
        this.root = root;
        this.providers = new RunningProviders(root);
        this.tofu = new TerraformProgram("tofu", root)
                .withVariable("TF_REATTACH_PROVIDERS", providers.attachment())
                .withVariable("GOMAXPROCS", "1")
                .withVariable("GOGC", "off");
    }

    List<Difference> run(StackHistory history) throws IOException {
        count("histories");
        var folder = new StackFolder(root);
        List<Difference> differences = new ArrayList<>();
        for (String line : history.lines()) {
            if (line.startsWith("prepare")) {
                folder.writeConfiguration();
                applyOurs(folder, optionsOf(line));
            } else if (line.startsWith("apply")) {
                folder.writeConfiguration();
                String before = folder.toString();
                List<Difference> found = compare(folder, line);
                count(found.isEmpty() ? "plans that agree" : "plans that differ");
                if (!found.isEmpty()) {
                    System.out.println("History " + counts.get("histories") + " of this run:\n" + before);
                    found.forEach(System.out::println);
                    System.out.println();
                }
                differences.addAll(found);
            } else {
                folder.edit(line);
            }
        }
        return differences;
    }

    private List<Difference> compare(StackFolder folder, String command) throws IOException {
        PlanOptions options = optionsOf(command);
        Map<Path, byte[]> before = folder.snapshot();
        PlanOutline theirs = planTheirs(options);
        Attempt ours = applyOurs(folder, options);
        List<Difference> differences = theirs.differencesTo(ours.plan, command);
        if (!differences.isEmpty()) {
            return differences;
        }
        if (theirs.isRefused()) {
            count("refused by both");
            return List.of();
        }
        Set.copyOf(theirs.actions().values()).forEach(this::count);
        var again = new PlanOptions(options.destroys(), options.targets(), List.of(), false);
        PlanOutline left = ours.problems.isEmpty() ? planTheirs(again) : PlanOutline.refused(ours.problems.toString());
        if (left.equals(PlanOutline.NOTHING)) {
            return List.of();
        }
        // Some applies fail, for example at a postcondition, or leave work. OpenTofu's own apply must then do the same.
        count(ours.problems.isEmpty() ? "applies that leave work" : "applies that fail");
        Map<Path, byte[]> after = folder.snapshot();
        folder.restore(before);
        TerraformProgram.Outcome applied = runTofu("apply", "-auto-approve", options);
        PlanOutline expected = applied.exitCode() == 0 ? planTheirs(again) : PlanOutline.of(applied, again);
        folder.restore(after);
        return expected.differencesTo(left, "after " + command);
    }

    private record Attempt(PlanOutline plan, List<String> problems) {}

    private Attempt applyOurs(StackFolder folder, PlanOptions options) {
        try (Stack stack = Stack.open(StackOptions.in(root), folder, (source, _) -> providers.borrow(source))) {
            Plan plan = stack.plan(options);
            return new Attempt(
                    PlanOutline.of(plan), stack.apply(plan, ApplyListener.NONE).problems());
        } catch (StackException e) {
            // An internal error must not pass for a refusal.
            if (String.valueOf(e.getMessage()).contains("java.")) {
                throw e;
            }
            return new Attempt(PlanOutline.refused(String.valueOf(e.getMessage())), List.of());
        }
    }

    private PlanOutline planTheirs(PlanOptions options) throws IOException {
        return PlanOutline.of(runTofu("plan", "-detailed-exitcode", options), options);
    }

    private TerraformProgram.Outcome runTofu(String command, String flag, PlanOptions options) throws IOException {
        List<String> words =
                new ArrayList<>(List.of(command, flag, "-no-color", "-lock=false", "-destroy=" + options.destroys()));
        options.targets().forEach(each -> words.add("-target=" + each));
        options.replacements().forEach(each -> words.add("-replace=" + each));
        return tofu.run(words.toArray(String[]::new));
    }

    private static PlanOptions optionsOf(String command) {
        return new PlanOptions(
                command.contains(" -destroy"), valuesOf("-target=", command), valuesOf("-replace=", command), false);
    }

    private static List<String> valuesOf(String flag, String command) {
        return Stream.of(command.split(" "))
                .filter(word -> word.startsWith(flag))
                .map(word -> word.substring(flag.length()))
                .toList();
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    @Override
    public void close() {
        System.out.println(counts);
        providers.close();
    }
}
