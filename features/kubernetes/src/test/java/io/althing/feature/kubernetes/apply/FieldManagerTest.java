package io.althing.feature.kubernetes.apply;

import static io.althing.feature.kubernetes.schema.Samples.object;
import static io.althing.feature.kubernetes.schema.Samples.refusal;
import static io.althing.feature.kubernetes.schema.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.SampleResource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Cases that depend on time or on conversion; `WritesDifferentialTest` has the bulk.
class FieldManagerTest {
    private static final String MAP = "{type: object, additionalProperties: {type: integer}}";

    private Resource resource = SampleResource.of(MAP);
    private List<Resource> served = List.of();
    private @Nullable ObjectNode live;
    private long nowMillis;

    private ObjectNode gadget(String spec) {
        return resource.type().newObject("default", "a").set("spec", yaml(spec));
    }

    private FieldManager manager(String name) {
        nowMillis += 1_000;
        return new FieldManager(resource, "", name, nowMillis, served);
    }

    private ObjectNode apply(String name, String spec, boolean isForced) {
        live = manager(name)
                .apply(live, gadget(spec), isForced)
                .toCompletableFuture()
                .join();
        return live;
    }

    private ObjectNode update(String name, ObjectNode object) {
        live = manager(name).update(live, object).toCompletableFuture().join();
        return live;
    }

    private static List<String> managers(ObjectNode object) {
        return object.at("/metadata/managedFields").findValuesAsText("manager");
    }

    @Test
    void aConflictNamesManagerAndFieldAndForceEndsIt() {
        apply("alice", "{a: 1}", false);
        assertThat(refusal(() -> apply("bob", "{a: 2}", false)))
                .isEqualTo("409 Apply failed with 1 conflict: conflict with \"alice\": .spec.a");
        assertThat(managers(apply("bob", "{a: 2}", true))).containsExactly("bob");
    }

    @Test
    void aSharedFieldStaysUntilItsLastManagerLeavesItOut() {
        apply("alice", "{a: 1, b: 1}", false);
        apply("bob", "{a: 1, c: 1}", false);
        assertThat(apply("alice", "{b: 1}", false).get("spec")).isEqualTo(yaml("{a: 1, b: 1, c: 1}"));
        assertThat(apply("bob", "{c: 1}", false).get("spec")).isEqualTo(yaml("{b: 1, c: 1}"));
    }

    @Test
    void writesThatChangeNothingKeepTheTimes() {
        ObjectNode first = apply("alice", "{a: 1}", false);
        assertThat(apply("alice", "{a: 1}", false)).isEqualTo(first);
        assertThat(update("bob", gadget("{a: 1}"))).isEqualTo(first);
    }

    @Test
    void theOldestUpdatesBecomeAncientChanges() {
        ObjectNode object = gadget("{}");
        for (int i = 0; i < 12; i++) {
            object = object.deepCopy();
            object.withObjectProperty("spec").put("f" + i, 1);
            update("m" + i, object);
        }
        assertThat(managers(object)).hasSize(10).startsWith("ancient-changes", "m3");
        assertThat(object.at("/metadata/managedFields/0/fieldsV1/f:spec").fieldNames())
                .toIterable()
                .containsExactly(".", "f:f0", "f:f1", "f:f2");
    }

    @Test
    void clearedFieldsBelongToTheTimeBeforeTheNextApply() {
        apply("alice", "{a: 1}", false);
        ObjectNode cleared = gadget("{a: 2}");
        Metadata.of(cleared).putArray("managedFields").addObject();
        assertThat(managers(update("bob", cleared))).isEmpty();
        assertThat(refusal(() -> apply("alice", "{a: 1}", false)))
                .contains("\"before-first-apply\" using example.com/v1");
    }

    @Test
    void kubectlTakesOverWhatItAppliedOnTheClient() {
        ObjectNode created = gadget("{a: 1, b: 2}");
        String annotation = "kubectl.kubernetes.io/last-applied-configuration";
        Metadata.of(created)
                .putObject("annotations")
                .put(annotation, gadget("{a: 1, b: 1}").toString());
        update("kubectl-client-side-apply", created);
        assertThat(refusal(() -> apply("kubectl", "{a: 3, b: 3}", false)))
                .contains("1 conflict")
                .endsWith(".spec.b");
        assertThat(object(Metadata.annotation(apply("kubectl", "{a: 3}", false), annotation)))
                .isEqualTo(gadget("{a: 3}"));
    }

    @Test
    void fieldsAreOwnedAcrossVersionsThatNameThemDifferently() {
        var first = SampleResource.of("v1", MAP, FieldManagerTest::rename);
        var second = SampleResource.of("v2", MAP, FieldManagerTest::rename);
        served = List.of(first, second);
        resource = first;
        live = rename(apply("alice", "{v1a: 1, v1b: 1, v1c: 1}", false), second.type());
        resource = second;
        assertThat(refusal(() -> apply("bob", "{v2a: 2}", false))).endsWith("\"alice\": .spec.v1a");
        assertThat(apply("alice", "{v2a: 1, v2c: 2}", false).get("spec")).isEqualTo(yaml("{v2a: 1, v2c: 2}"));
    }

    private static ObjectNode rename(ObjectNode object, ApiResource target) {
        JsonNode old = object.path("spec");
        ObjectNode spec = object.put("apiVersion", target.apiVersion()).putObject("spec");
        old.properties()
                .forEach(field -> spec.set(target.version() + field.getKey().substring(2), field.getValue()));
        return object;
    }

    @Test
    void theOwnerOfAPartOwnsAValueThatHasBecomeAtomic() {
        apply("alice", "{a: 1}", false);
        resource = SampleResource.of("{type: object, x-kubernetes-map-type: atomic, additionalProperties: {}}");
        assertThat(refusal(() -> apply("bob", "{b: 1}", false))).endsWith("\"alice\": .spec");
    }

    @Test
    void aConfigurationThatDoesNotFitIsRefusedWithThePath() {
        assertThat(refusal(() -> apply("alice", "{a: text}", false)))
                .startsWith("400")
                .contains(".spec.a: expected numeric");
        resource = SampleResource.of("{type: array, x-kubernetes-list-type: set, items: {type: string}}");
        assertThat(refusal(() -> apply("alice", "[a, a]", false))).endsWith("duplicate entries for key [=\"a\"]");
    }
}
