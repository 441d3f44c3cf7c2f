package io.althing.stacks.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.stacks.graph.Parallelism;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.state.ApplyListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The parts of the language beyond resources and local modules.
class StackLanguageTest {
    private static final String BOX = "resource \"fake_box\" \"a\" { name = \"a\" }\n";

    @TempDir
    Path folder;

    private final FakeCloud cloud = new FakeCloud();
    private final MemoryBackend backend = new MemoryBackend();
    private final List<String> warnings = Collections.synchronizedList(new ArrayList<>());

    private void write(String name, String text) {
        try {
            Files.createDirectories(folder.resolve(name).getParent());
            Files.writeString(folder.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Stack open(String text) {
        write("main.tf", text);
        var options = new StackOptions(
                folder,
                List.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Parallelism.DEFAULT,
                Duration.ofMinutes(1),
                warnings::add);
        return Stack.open(options, backend, (_, _) -> cloud);
    }

    private Plan plan(String text) {
        warnings.clear();
        return open(text).plan(PlanOptions.normal());
    }

    private ApplyResult apply(String text) {
        Plan plan = plan(text);
        cloud.calls.clear();
        ApplyResult result = open(text).apply(plan, ApplyListener.NONE);
        assertThat(result.problems()).isEmpty();
        return result;
    }

    @Test
    void aDownloadedModuleIsUsedOnlyForItsOwnSourceAndVersion() {
        String call = "module \"m\" {\n source = \"%s\"\n version = \"%s\"\n}\n";
        assertThatThrownBy(() -> open(call.formatted("a/b/c", "~> 1.0")))
                .hasMessageContainingAll("not installed", "tofu init");
        write(
                ".terraform/modules/m/main.tf",
                "module \"module\" { source = \"git@example.com:a/b.git//sub?ref=x/y\" }");
        write(".terraform/modules/m.module/sub/main.tf", BOX);
        write(".terraform/modules/modules.json", """
                {"Modules": [
                  {"Key": "m", "Source": "registry.opentofu.org/a/b/c", "Version": "1.2.0",
                   "Dir": ".terraform/modules/m"},
                  {"Key": "m.module", "Source": "git::ssh://git@example.com/a/b.git//sub?ref=x%2Fy",
                   "Dir": ".terraform/modules/m.module/sub"}]}""");
        assertThat(plan(call.formatted("a/b/c", "~> 1.0")).text())
                .contains("module.m.module.module.fake_box.a will be created");
        assertThatThrownBy(() -> open(call.formatted("a/b/c", "~> 2.0")))
                .hasMessageContaining("\"1.2.0\" does not match");
        assertThatThrownBy(() -> open(call.formatted("a/b/d", "~> 1.0"))).hasMessageContaining("another source");
        apply(call.formatted("a/b/c", "1.2.0"));
    }

    @Test
    void aJsonFileMeansTheSameAsItsNativeForm() {
        apply("""
                variable "ports" {
                  type    = list(number)
                  default = [1, 2]
                }
                variable "text" { default = "$${x}" }
                resource "fake_box" "a" { name = var.text }
                resource "fake_box" "b" {
                  name = "b-${fake_box.a.id}-$${y}"
                  rule { port = 80 }
                  rule { port = var.ports[0] }
                  dynamic "rule" {
                    for_each = var.ports
                    content { port = rule.value }
                  }
                }
                output "ports" { value = var.ports }
                """);
        write("more.tf.json", """
                {"//": "a comment",
                 "variable": {"ports": {"type": "list(number)", "default": ["1", 2]}, "text": {"default": "${x}"}},
                 "resource": [{"fake_box": {"a": {"name": "${var.text}", "rule": null}}},
                   {"fake_box": {"b": {
                     "name": "b-${fake_box.a.id}-$${y}", "note": "ignored", "depends_on": ["fake_box.a"],
                     "rule": [{"port": 80, "//": "a comment"}, {"port": "${var.ports[0]}"}],
                     "dynamic": {"rule": {"for_each": "${var.ports}", "iterator": "p",
                                          "content": {"port": "${p.value}"}}},
                     "lifecycle": {"ignore_changes": ["note"]}}}}],
                 "output": {"ports": {"value": "${var.ports}"}}}""");
        assertThat(plan("").text()).startsWith("No changes");
    }

    @Test
    void errorsInJsonFilesHaveTheirLines() {
        write("a.tf.json", "{\"locals\": {\n\"a\": \"${var.absent}\",\n\"b\": \"${1 +}\"}}");
        write("b.tf.json", "{\"locals\":\n{\"c\": 1,}}");
        write("c.tf.json", "[".repeat(10_000));
        write("override.tf.json", "{}");
        assertThatThrownBy(() -> open(""))
                .hasMessageMatching(
                        "(?s)a.tf.json:2:6: var.absent.*a.tf.json:3:6: expected.*b.tf.json:2:9: expected a key"
                                + ".*c.tf.json:1:.*nesting.*override.tf.json.*not supported.*");
    }

    private static String importing(String to, String id) {
        return "import {\n to = %s\n id = %s\n}\n".formatted(to, id);
    }

    @Test
    void removedObjectsAreKeptAndCanBeImportedAgain() {
        apply(BOX);
        String removed = "removed {\n from = fake_box.a\n lifecycle { destroy = false }\n}\n";
        assertThatThrownBy(() -> open(BOX + removed)).hasMessageContaining("still declares fake_box.a");
        assertThat(plan(removed).text()).contains("will not be destroyed", "0 to destroy, 1 to forget.");
        apply(removed);
        assertThat(cloud.calls).isEmpty();
        assertThat(plan("").hasChanges()).isFalse();

        String text = BOX + importing("fake_box.a", "\"box1\"");
        assertThat(plan(text).text()).contains("fake_box.a will be imported from \"box1\"", "1 to import, 0 to add");
        assertThat(apply(text).summary()).contains("1 imported");
        assertThat(cloud.calls).isEmpty();
        assertThat(plan(text).hasChanges()).isFalse();
        apply(removed.replace("false", "true"));
        assertThat(cloud.calls).containsExactly("delete a");
    }

    @Test
    void aRemovedModuleKeepsOnlyItsOwnObjectsAndImportsReachIntoModules() {
        write("inner/main.tf", "resource \"fake_box\" \"a\" { name = \"inner\" }");
        String module = "module \"%s\" {\n source = \"./inner\"\n count = 1\n}\n";
        apply(module.formatted("m"));
        apply(module.formatted("m") + module.formatted("m2"));
        apply("removed { from = module.m }");
        assertThat(cloud.boxes).containsOnlyKeys("box1");

        write("inner/main.tf", "resource \"fake_box\" \"a\" {\n name = \"inner\"\n note = \"new\"\n}");
        apply(module.formatted("n") + "locals { ids = [\"box1\"] }\n"
                + importing("module.n[each.key].fake_box.a", "each.value\n for_each = local.ids"));
        assertThat(cloud.calls).containsExactly("update inner");
    }

    @Test
    void anImportThatCannotWorkStopsThePlanInsteadOfCreatingAnObject() {
        Map.of(
                        importing("fake_box.b", "\"x\""), "write its block first",
                        importing("fake_box.a[0]", "\"x\""), "no instance fake_box.a[0]",
                        importing("fake_box.a", "\"x\""), "no object with this id",
                        importing("fake_box.a", "uuid()"), "known during the plan",
                        importing("fake_box.a", "sensitive(\"x\")"), "sensitive",
                        importing("fake_box.a", "fake_box.a.id"), "cycle",
                        importing("fake_box.a", "\"x\"").repeat(2), "imported twice")
                .forEach((block, problem) ->
                        assertThatThrownBy(() -> plan(BOX + block)).hasMessageContainingAll("main.tf:", problem));
    }

    @Test
    void anImportBlockResolvesACreationWithAnUnknownOutcome() {
        String text = "resource \"fake_box\" \"a\" {\n name = \"a\"\n note = \"crash\"\n}\n";
        assertThat(open(text).apply(plan(text), ApplyListener.NONE).succeeded()).isFalse();
        apply(text + importing("fake_box.a", "\"box1\""));
        assertThat(plan(text).text()).startsWith("No changes");
    }

    @Test
    void aFailedCheckWarnsAsSoonAsItsValuesAreKnownAndStopsNothing() {
        String check = """
                check "health" {
                  data "fake_box" "seen" { name = fake_box.a.name }
                  assert {
                    condition     = data.fake_box.seen.note != null
                    error_message = "${data.fake_box.seen.id} has no note."
                  }
                }
                """;
        plan(BOX + check);
        assertThat(warnings).isEmpty();
        apply(BOX + check);
        assertThat(warnings).containsExactly("Warning: main.tf:5:21: check.health has failed: box1 has no note.");
        assertThat(plan(BOX + check).hasChanges()).isFalse();
        assertThat(warnings).hasSize(1);
        plan(BOX + check.replace("!=", "=="));
        assertThat(warnings).isEmpty();
        plan(BOX + check.replace("fake_box.a.name", "\"absent\""));
        assertThat(warnings).singleElement().asString().contains("check.health has failed: there is no such box");
        assertThatThrownBy(() -> open(BOX + check + "output \"o\" { value = data.fake_box.seen.id }"))
                .hasMessageContaining("only inside its check block");
        assertThatThrownBy(() -> open(BOX + check.replace(".note", ".colour"))).hasMessageContaining("colour");
    }

    @Test
    void remoteStateReadsTheOutputsOfAnotherStackOfTheSameCluster() {
        apply("output \"zone\" { value = \"a\" }\noutput \"key\" {\n value = \"hunter2\"\n sensitive = true\n}");
        backend.others.put("shop/network", backend.read().state());
        String text = """
                terraform {
                  backend "http" { address = "http://here/terraform/state/own" }
                }
                data "terraform_remote_state" "n" {
                  backend  = "http"
                  config   = { address = "http://here/terraform/state/shop/network" }
                  defaults = { zone = "b", size = 1 }
                }
                locals { n = data.terraform_remote_state.n.outputs }
                resource "fake_box" "a" {
                  name = "${local.n.zone}${local.n.size}"
                  note = local.n.key
                }
                """;
        assertThat(plan(text).text()).doesNotContain("hunter2");
        apply(text);
        assertThat(cloud.calls).containsExactly("create a1");
        assertThat(plan(text).hasChanges()).isFalse();
        assertThatThrownBy(() -> plan(text.replace("shop/", ""))).hasMessageContaining("network has no state");
        assertThatThrownBy(() -> plan(text.replace("= \"http\"", "= \"s3\""))).hasMessageContaining("only the backend");
        assertThatThrownBy(() -> plan(text.replace("here/terraform/state/shop", "there/terraform/state/shop")))
                .hasMessageContaining("another host");
        assertThatThrownBy(() -> plan(text.replace("/terraform/state/shop", "/api/v4/terraform/state/shop")))
                .hasMessageContaining("must be a state in Althing");
    }
}
