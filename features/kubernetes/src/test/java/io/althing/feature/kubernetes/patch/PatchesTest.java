package io.althing.feature.kubernetes.patch;

import static io.althing.feature.kubernetes.schema.Samples.object;
import static io.althing.feature.kubernetes.schema.Samples.refusal;
import static io.althing.feature.kubernetes.schema.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PatchesTest {
    private static ObjectNode strategic(String pod, String patch) {
        return Patches.strategic(object(pod), yaml(patch), TypeSchema.published("v1", "Pod"));
    }

    @Test
    void aJsonPatchRunsItsOperationsInOrderOnACopy() {
        ObjectNode object = object("{a: [1, 2], b/c: 3}");
        assertThat(Patches.json(
                        object,
                        yaml("[{op: test, path: /a/1, value: 2.0}, {op: move, from: /b~1c, path:"
                                + " /a/-}, {op: copy, from: /a, path: /d}, {op: remove, path: /a/0},"
                                + " {op: replace, path: /d/0, value: x}]")))
                .isEqualTo(object("{a: [2, 3], d: [x, 2, 3]}"));
        assertThat(object).isEqualTo(object("{a: [1, 2], b/c: 3}"));
        assertThat(refusal(() -> Patches.json(object, yaml("[{op: test, path: /a/0, value: 2}]"))))
                .startsWith("422")
                .contains("/a/0");
    }

    @Test
    void copiesCannotMakeAnObjectOfAnySizeOrDepth() {
        assertThat(refusal(() -> Patches.json(
                        object("a: [1]"), yaml("[" + "{op: copy, from: /a, path: /a/-},".repeat(60) + "]"))))
                .startsWith("413");
        assertThat(refusal(() -> Patches.json(
                        object("a: {}"), yaml("[" + "{op: copy, from: /a, path: /a/a},".repeat(300) + "]"))))
                .contains("nested");
    }

    @Test
    void aMergePatchReplacesListsAndDeletesWithNull() {
        assertThat(Patches.merge(object("{a: [1], b: {c: 1, d: 2}}"), yaml("{a: [2], b: {c: null}, e: {f: null}}")))
                .isEqualTo(object("{a: [2], b: {d: 2}, e: {}}"));
    }

    @Test
    void aStrategicPatchMergesDeletesAndOrdersItemsByTheirKey() {
        assertThat(strategic(
                        "spec: {containers: [{name: a, args: [x]}, {name: b}, {name: c}, {name: d}]}",
                        "spec: {$setElementOrder/containers: [{name: c}, {name: e}, {name:"
                                + " a}], containers: [{name: e}, {name: a, args: [z]}, {name: b, $patch:"
                                + " delete}]}"))
                .isEqualTo(object("spec: {containers: [{name: c}, {name: e}, {name: a, args: [z]}, {name: d}]}"));
        assertThat(refusal(() -> strategic("spec: {containers: []}", "spec: {containers: [{image: a}]}")))
                .startsWith("400")
                .contains("merge key: name");
    }

    @Test
    void aStrategicPatchRetainsKeysAndDeletesScalars() {
        assertThat(strategic(
                        "{metadata: {finalizers: [a, b]}, spec: {volumes: [{name: v, emptyDir: {}}]}}",
                        "{metadata: {finalizers: [c], $deleteFromPrimitiveList/finalizers:"
                                + " [a]}, spec: {volumes: [{name: v, $retainKeys: [name, secret],"
                                + " secret: {}}]}}"))
                .isEqualTo(object("{metadata: {finalizers: [c, b]}, spec: {volumes: [{name: v, secret: {}}]}}"));
    }

    @Test
    void aPatchThatMergesIntoOneLongListAgainAndAgainIsRefused() {
        String variables =
                IntStream.range(0, 1_000).mapToObj(i -> "{name: v" + i + "}").collect(Collectors.joining(","));
        assertThat(refusal(() -> strategic(
                        "spec: {containers: [{name: a, env: [" + variables + "]}]}",
                        "spec: {containers: [" + "{name: a, env: []},".repeat(1_000) + "]}")))
                .startsWith("413");
    }
}
