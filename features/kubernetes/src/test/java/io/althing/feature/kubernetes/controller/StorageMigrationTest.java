package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.controller.ExampleObjects.json;
import static io.althing.feature.kubernetes.object.ApiResource.DEFINITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.custom.DefinitionReconciler;
import io.althing.feature.kubernetes.service.SoloApi;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.feature.kubernetes.state.ObjectMark;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StorageMigrationTest {
    private static final String NAME = "widgets.example.com";
    private static final WriteOptions OPTIONS = WriteOptions.by("test");

    /// Returns a definition with the versions v1 and v2, neither of which is served.
    private static ObjectNode definition(boolean isV2Stored) {
        return json("""
                {'apiVersion': 'apiextensions.k8s.io/v1', 'kind': 'CustomResourceDefinition',
                 'metadata': {'name': 'widgets.example.com'},
                 'spec': {'group': 'example.com', 'scope': 'Namespaced',
                  'names': {'plural': 'widgets', 'kind': 'Widget'},
                  'versions': [
                   {'name': 'v1', 'served': false, 'storage': %s, 'schema': {'openAPIV3Schema': {'type': 'object'}}},
                   {'name': 'v2', 'served': false, 'storage': %s, 'schema': {'openAPIV3Schema': {'type': 'object'}}}]}}
                """.formatted(!isV2Stored, isV2Stored));
    }

    @Test
    void aMigrationWithoutAServedVersionReportsWhyItFails() {
        try (var solo = new SoloApi(null)) {
            ObjectNode created = solo.api
                    .create(DEFINITIONS, definition(false), OPTIONS)
                    .join()
                    .object()
                    .deepCopy();
            created.withObjectProperty("spec").set("versions", definition(true).at("/spec/versions"));
            solo.api.update(DEFINITIONS, created, OPTIONS).join();
            var old = new StoredKey("example.com", "widgets", "default", "old");
            var content = new ObjectContent(
                    "example.com/v1",
                    Bytes.utf8("{}"),
                    null,
                    false,
                    List.of(),
                    new ObjectLinks("old", false, List.of(), List.of()));
            var platform = new CompletableFuture<ControllerContext>();
            solo.context.controllers().start("test", List.of(ControllerSpec.atLeader("idle", context -> {
                platform.complete(context);
                return _ -> Controller.next(Controller.IDLE);
            })));

            long rules = platform.join().read(ObjectState.MACHINE, ObjectMark.RULES::revision);
            platform.join()
                    .write(
                            ObjectState.MACHINE,
                            new ObjectOperation.Put(
                                    old, new ObjectOperation.Condition(0, rules, 0), "ann", content, 0, null))
                    .join();
            DefinitionReconciler.SPEC
                    .create()
                    .apply(new ReconcilerContext(
                            "test",
                            platform.join(),
                            new StoredObjects(platform.join(), new ObjectCache(List.of(), 0)),
                            solo.api,
                            null))
                    .reconcile(DEFINITIONS.key("", NAME))
                    .toCompletableFuture()
                    .join();

            var status = solo.api.get(DEFINITIONS, "", NAME, "").join().path("status");
            assertThat(StatusConditions.find(status, "StorageMigrating")
                            .path("message")
                            .asText())
                    .isEqualTo("0 of 1 objects are stored as v2; no version is served");
        }
    }
}
