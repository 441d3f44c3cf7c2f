package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.SavedPlan;
import io.althing.stacks.state.ApplyListener;
import io.althing.stacks.state.JournaledState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StackEngineTest {
    private static final PlanOptions ASSUMING = new PlanOptions(false, List.of(), List.of(), true);
    private static final String CHAIN = """
            resource "fake_box" "a" { name = "a%d" }
            resource "fake_box" "b" {
              name = "b-${fake_box.a.name}"
              note = fake_box.a.id
              lifecycle { create_before_destroy = %b }
            }
            """;

    @TempDir
    Path folder;

    private FakeCloud cloud = new FakeCloud();
    private MemoryBackend backend = new MemoryBackend();
    private Map<String, String> variables = Map.of();

    private Stack open(String text) {
        try {
            Files.writeString(folder.resolve("main.tf"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Stack.open(StackOptions.in(folder).withVariables(variables, List.of()), backend, (_, _) -> cloud);
    }

    private Plan plan(String text) {
        return open(text).plan(PlanOptions.normal());
    }

    private ApplyResult attempt(String text, PlanOptions options) {
        cloud.calls.clear();
        Stack stack = open(text);
        return stack.apply(stack.plan(options), ApplyListener.NONE);
    }

    private void apply(String text) {
        assertThat(attempt(text, PlanOptions.normal()).problems()).isEmpty();
        assertThat(plan(text).hasChanges()).isFalse();
    }

    private static String box(String name, String note) {
        return "resource \"fake_box\" \"%s\" {\n name = \"%s\"\n note = %s\n}\n".formatted(name, name, note);
    }

    @Test
    void replacementsAndDeletionsFollowTheDependencies() {
        apply(CHAIN.formatted(1, false));
        apply(CHAIN.formatted(2, false));
        assertThat(cloud.calls).containsExactly("delete b-a1", "delete a1", "create a2", "create b-a2");
        apply(CHAIN.formatted(3, true));
        assertThat(cloud.calls).containsExactly("create a3", "create b-a3", "delete b-a2", "delete a2");
        apply("");
        assertThat(cloud.calls).containsExactly("delete b-a3", "delete a3");
    }

    @Test
    void anInterruptedApplyStopsItsProviderAndKeepsWhatWasCreated() {
        String text = box("a", "\"hang\"");
        Stack stack = open(text);
        var _ = cloud.hanging.thenRun(stack::stop);

        ApplyResult result = stack.apply(stack.plan(PlanOptions.normal()), ApplyListener.NONE);

        assertThat(result.problems()).anyMatch(each -> each.contains("cancelled"));
        apply("");
        assertThat(cloud.calls).containsExactly("delete a");
    }

    @Test
    void requiredVersionIsCheckedAgainstTheLanguageVersion() {
        String settings = "terraform { required_version = \"%s\" }\n";
        for (String met : List.of(">= 1.0", "~> 1.5", ">= 0.13, < 2.0.0", "1.5.7")) {
            assertThat(plan(settings.formatted(met)).hasChanges()).isFalse();
        }
        for (String unmet : List.of(">= 1.6", "~> 1.4.0", "!= 1.5.7")) {
            assertThatThrownBy(() -> open(settings.formatted(unmet)))
                    .hasMessageContainingAll("main.tf:1", unmet, "implements Terraform 1.5.7");
        }
        assertThatThrownBy(() -> open(settings.formatted("^1")))
                .hasMessageContainingAll("main.tf:1", "is not a version constraint");
    }

    @Test
    void aPlanReadsLikeTerraforms() {
        apply(box("a", "\"x\"") + box("b", "\"x\""));
        assertThat(plan(box("a", "\"y\"") + box("b", "\"x\"").replace("= \"b\"", "= \"c\""))
                        .text())
                .isEqualTo("""
                Althing will perform the following actions:

                  # fake_box.a will be updated in-place
                  ~ resource "fake_box" "a" {
                        id   = "ID"
                        name = "a"
                      ~ note = "x" -> "y"
                        # (1 unchanged attribute hidden)
                    }

                  # fake_box.b must be replaced
                -/+ resource "fake_box" "b" {
                      ~ id   = "OTHER" -> (known after apply)
                      ~ name = "b" -> "c" # forces replacement
                        # (2 unchanged attributes hidden)
                    }

                Plan: 1 to add, 1 to change, 1 to destroy.""".replace("ID", idOf("a")).replace("OTHER", idOf("b")));
    }

    private String idOf(String name) {
        return cloud.boxes.values().stream()
                .filter(box -> box.get("name").asString().equals(name))
                .findFirst()
                .orElseThrow()
                .get("id")
                .asString();
    }

    @Test
    void allErrorsAreReportedAtOnceWithFileAndLine() {
        assertThatThrownBy(() -> open("""
                locals { a = local.b }
                locals { b = local.a }
                resource "fake_box" "x" { name = var.absent }
                resource "fake_box" "y" { name = [1] }
                resource "fake_box" "z" { name = fake_box.x.colour }
                check "c" {}
                module "m" { source = "example/m/cloud" }
                variable "needed" {}
                resource "fake_other" "o" {}
                """))
                .hasMessageMatching("(?s)main.tf:1:.*cycle.*main.tf:3:.*var.absent" + ".*main.tf:4:.*main.tf:5:.*colour"
                        + ".*main.tf:6:.*check.*main.tf:7:.*not installed"
                        + ".*main.tf:8:.*no value.*main.tf:9:.*fake_other.*");
    }

    @Test
    void validationsAndPreventDestroyStopThePlan() {
        variables = Map.of("n", "7");
        assertThatThrownBy(() -> plan("""
                variable "n" {
                  type = number
                  validation {
                    condition = var.n < 5
                    error_message = "Too many."
                  }
                }
                """)).hasMessageContainingAll("main.tf:4:", "Too many.");
        variables = Map.of();
        String kept = box("a", "null\n lifecycle { prevent_destroy = true }");
        apply(kept);
        assertThatThrownBy(() -> open(kept).plan(PlanOptions.destroy())).hasMessageContaining("prevent_destroy");
    }

    @Test
    void dynamicBlocksAreExpandedOnceTheirValuesAreKnown() {
        apply(box("a", "null") + box("b", """
                null
                rule { port = 1 }
                dynamic "rule" {
                  for_each = range(length(fake_box.a.id) - 2)
                  content { port = 80 + rule.value }
                }"""));
        assertThat(requireNonNull(cloud.boxes.get(idOf("b"))).get("rule"))
                .hasToString("[{port=1}, {port=80}, {port=81}]");
    }

    @Test
    void aCollectionOfObjectsCanBeWrittenAsBlocks() {
        String dynamic = "null\n dynamic \"ingress\" {\n for_each = %s\n content { port = ingress.value }\n}\n";
        apply(box("a", dynamic.formatted("[]"))
                + box("b", dynamic.formatted("range(length(fake_box.a.id) - 3)") + "ingress {\n from { port = 7 }\n}"));
        assertThat(requireNonNull(cloud.boxes.get(idOf("a"))).get("ingress")).hasToString("null");
        assertThat(requireNonNull(cloud.boxes.get(idOf("b"))).get("ingress"))
                .hasToString("[{from=[{port=7}], port=null}, {from=null, port=0}]");
        assertThatThrownBy(() -> open(box("a", "null\n ingress = []\n ingress {}")))
                .hasMessageContaining("both as an argument and as a block");
        assertThatThrownBy(() -> open(box("a", "null\n name {}"))).hasMessageContaining("an argument, not a block");
    }

    @Test
    void providerMetaIsAccepted() {
        apply("terraform {\n provider_meta \"fake\" { user_agent = [\"module\"] }\n}\n" + box("a", "null"));
    }

    @Test
    void countCanDependOnAnUnknownIdThatIsNeverNull() {
        apply("resource \"terraform_data\" \"d\" {}\n"
                + box("a", "null\n count = terraform_data.d.id != null ? 1 : 0"));
        assertThat(cloud.calls).containsExactly("create a");
    }

    @Test
    void aFailureSkipsItsDependantsAndAHalfMadeObjectIsReplaced() {
        String rest = box("b", "fake_box.a.id") + box("c", "null");
        assertThat(attempt(box("a", "\"half\"") + rest, PlanOptions.normal()).problems())
                .singleElement()
                .asString()
                .contains("main.tf:1:", "half");
        assertThat(cloud.calls).containsExactlyInAnyOrder("create a", "create c");
        apply(box("a", "null") + rest);
        assertThat(cloud.calls).containsExactly("delete a", "create a", "create b");
    }

    @Test
    void aCreationWithAnUnknownOutcomeIsNamedUntilItIsImported() {
        assertThat(attempt(box("a", "\"crash\""), PlanOptions.normal()).succeeded())
                .isFalse();
        assertThat(backend.isLocked).isFalse();
        String text = box("a", "\"crash\"") + box("b", "null");
        assertThat(plan(text).text()).contains("? fake_box.a");
        assertThat(attempt(text, PlanOptions.normal()).succeeded()).isFalse();
        assertThat(cloud.calls).containsExactly("create b");
        open(text).importObject("fake_box.a", idOf("a"));
        assertThat(plan(text).text()).startsWith("No changes");
    }

    @Test
    void aSavedPlanIsRefusedWhenStateFilesOrObjectsHaveChanged() {
        apply(box("a", "\"1\""));
        String next = box("a", "\"2\"");
        SavedPlan saved = SavedPlan.parse(open(next).save(plan(next)).toJson());
        Plan restored = open(next).restore(saved);
        assertThatThrownBy(() -> open(box("a", "\"3\"")).restore(saved)).hasMessageContaining("files have changed");
        cloud.boxes.replaceAll((_, box) -> box.with("note", Value.of("outside")));
        assertThat(plan(next).drifted()).containsExactly("fake_box.a");
        assertThatThrownBy(() -> open(next).restore(saved)).hasMessageContaining("objects themselves");
        apply(next);
        assertThatThrownBy(() -> open(next).restore(saved)).hasMessageContaining("state has changed");
        assertThatThrownBy(() -> open(next).apply(restored, ApplyListener.NONE)).hasMessageContaining("stale");
        assertThat(backend.isLocked).isFalse();
    }

    @Test
    void sensitiveValuesAreInNoPlanFileOrError() {
        String text = "variable \"s\" { sensitive = true }\n" + box("a", "\"${var.s}!\"")
                + "resource \"terraform_data\" \"d\" { input = { k = [var.s] } }\n"
                + "output \"o\" {\n value = var.s\n sensitive = true\n}\n";
        for (String secret : List.of("hunter1", "hunter2", "refuse-hunter3")) {
            variables = Map.of("s", secret);
            assertThat(open(text).save(plan(text)).toJson())
                    .contains("(sensitive value)")
                    .doesNotContain("hunter");
            assertThat(attempt(text, PlanOptions.normal()).toString()).doesNotContain("hunter");
        }
        assertThat(open(text).plan(PlanOptions.destroy()).text()).doesNotContain("hunter");
        assertThatThrownBy(() -> plan(text.replace("var.s\n sensitive = true", "var.s")))
                .hasMessageContaining("output.o has a sensitive value");
    }

    /// The apply creates, updates, replaces in both orders, and deletes.
    @Test
    void aCrashBeforeOrAfterAnyWriteForgetsNothing() {
        String before = CHAIN.formatted(1, true) + box("c", "\"1\"") + box("d", "null") + box("f", "null");
        String after = CHAIN.formatted(2, true)
                + box("c", "\"2\"")
                + box("e", "null")
                + box("f", "null").replace("= \"f\"", "= \"g\"");
        for (int writes = 0; ; writes++) {
            cloud = new FakeCloud();
            backend = new MemoryBackend();
            attempt(before, PlanOptions.normal());
            AtomicInteger left = new AtomicInteger(writes);
            backend.fault = () -> {
                if (left.decrementAndGet() < 0) {
                    throw new StackException("killed");
                }
            };
            if (attempt(after, PlanOptions.normal()).succeeded()) {
                assertThat(writes).isGreaterThan(30);
                return;
            }
            backend.fault = () -> {};
            JournaledState found = JournaledState.of(backend.read());
            Set<String> known = found.state().objects().values().stream()
                    .map(each -> each.attributes().get("id").asText())
                    .collect(Collectors.toSet());
            Map<String, String> blocks = Map.of("a2", "a", "b-a2", "b", "e", "e", "g", "f");
            cloud.boxes
                    .values()
                    .removeIf(box -> !known.contains(box.get("id").asString())
                            && found.unknownCreations().stream()
                                    .anyMatch(each -> each.name()
                                            .equals(blocks.get(box.get("name").asString()))));
            assertThat(attempt(after, ASSUMING).problems())
                    .as("after %d writes", writes)
                    .isEmpty();
            assertThat(cloud.boxes.values().stream().map(box -> box.get("name").asString()))
                    .as("after %d writes", writes)
                    .containsExactlyInAnyOrder("a2", "b-a2", "c", "e", "g");
            assertThat(backend.read().journal()).isEmpty();
        }
    }

    @Test
    void aChainOfReferencesThatIsTooLongIsAnErrorWithAName() {
        var text = new StringBuilder("locals {\n a5000 = 1\n");
        for (int i = 0; i < 5_000; i++) {
            text.append("a%d = [[[[local.a%d]]]]\n".formatted(i, i + 1));
        }
        assertThatThrownBy(() -> open(text + "}\n")).hasMessageMatching("local\\.a\\d+ depends on too long a chain.*");
    }

    private String module(String name, String count, String inner) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("inner")).resolve("main.tf"), inner);
        return "module \"%s\" {\n source = \"./inner\"\n %s\n}\n".formatted(name, count);
    }

    private static String moved(String from, String to) {
        return "moved {\n from = %s\n to = %s\n}\n".formatted(from, to);
    }

    private void applyWithoutCalls(String text, String expectedMove) {
        assertThat(plan(text).text()).contains(expectedMove, "0 to add, 0 to change, 0 to destroy");
        apply(text);
        assertThat(cloud.calls).isEmpty();
    }

    @Test
    void objectsMoveWhenTheirModuleOrResourceGainsOrLosesCount() throws IOException {
        apply(module("m", "", box("a", "null")));
        applyWithoutCalls(
                module("m", "count = 1", box("a", "null")), "module.m.fake_box.a has moved to module.m[0].fake_box.a");
        applyWithoutCalls(
                module("m", "", box("a", "null\n count = 1")),
                "module.m[0].fake_box.a has moved to module.m.fake_box.a[0]");
    }

    @Test
    void movedBlocksRenameObjectsAndKeepTheOrderOfDeletions() throws IOException {
        apply(CHAIN.formatted(1, false));
        String inner = CHAIN.formatted(1, false);
        applyWithoutCalls(
                module("m", "for_each = toset([\"k\"])", inner)
                        + moved("fake_box.between", "module.m[\"k\"].fake_box.a")
                        + moved("fake_box.a", "fake_box.between")
                        + moved("fake_box.b", "module.m[\"k\"].fake_box.b"),
                "fake_box.a has moved to module.m[\"k\"].fake_box.a");
        attempt(moved("module.m", "module.n"), PlanOptions.normal());
        assertThat(cloud.calls).containsExactly("delete b-a1", "delete a1");
    }

    @Test
    void aRenamedResourceThatGainsCountNeedsAMoveToItsKey() {
        apply(box("a", "null"));
        String renamed =
                box("a", "null\n count = 1").replaceFirst("\"a\"", "\"b\"") + moved("fake_box.a", "fake_box.b");
        assertThatThrownBy(() -> plan(renamed))
                .hasMessageContainingAll("fake_box.b would be destroyed", "fake_box.b[0]");
        applyWithoutCalls(renamed + moved("fake_box.b", "fake_box.b[0]"), "fake_box.a has moved to fake_box.b[0]");
    }

    @Test
    void aMoveThatWouldDestroyOrDuplicateAnObjectIsRefused() {
        apply(box("a", "null") + box("b", "null"));
        assertThatThrownBy(() -> plan(box("b", "null") + moved("fake_box.a", "fake_box.b")))
                .hasMessageContainingAll("main.tf:5:", "already has an object");
        assertThatThrownBy(() -> plan(box("a", "null") + moved("fake_box.a", "fake_box.c")))
                .hasMessageContainingAll("main.tf:5:", "still declares fake_box.a");
        assertThatThrownBy(() -> plan(moved("fake_box.a", "other_box.a"))).hasMessageContaining("same type");
    }
}
