package io.althing.compatibility.kubernetes.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares what we derive from the published definitions with the server that published them.
@Tag("extended")
class PublishedSchemasTest {
    private static final String JSON = "application/json";
    private static final List<String> TYPE = List.of("apiVersion", "kind");

    @Test
    void theCommittedDefinitionsAreThoseThatTheServerPublishes() throws Exception {
        JsonApi real = RealApiServer.shared();
        for (String path : List.of("api/v1", "apis/apps/v1", "apis/batch/v1", "apis/apiextensions.k8s.io/v1")) {
            JsonNode schemas = real.get("/openapi/v3/" + path).body().at("/components/schemas");
            assertThat(schemas.size()).isGreaterThan(20);
            schemas.properties()
                    .forEach(each -> assertThat(TypeSchema.named(each.getKey()).definition())
                            .isEqualTo(each.getValue()));
        }
    }

    @Test
    void objectsInProtobufAreReadAsTheServerPrintsThemInJson() throws Exception {
        JsonApi real = RealApiServer.shared();
        List<String> paths = new ArrayList<>(List.of(
                "/api/v1/namespaces",
                "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas",
                "/apis/apiregistration.k8s.io/v1/apiservices",
                "/apis/scheduling.k8s.io/v1/priorityclasses",
                RandomWrites.DEFINITIONS));
        RandomWrites.define(real);
        var random = new Random(1);
        for (RandomWrites.Subject subject : RandomWrites.subjects()) {
            if (!subject.isCustom()) {
                for (int i = 0; i < 8; i++) {
                    real.send("POST", subject.path(), JSON, subject.instance("protobuf-" + i, random));
                }
                paths.add(subject.path());
            }
        }
        for (String path : paths) {
            JsonNode items = real.get(path + "?limit=12").body().path("items");
            assertThat(items).as(path).isNotEmpty();
            for (JsonNode item : items) {
                String address = path + "/" + Metadata.name(item);
                ObjectNode read = RequestBodies.protobuf(real.download(address, "application/vnd.kubernetes.protobuf")
                        .body());
                // The server's own controllers may have written in between.
                if (Metadata.revision(read) == Metadata.revision(item)) {
                    assertThat(JsonDifferences.between(((ObjectNode) item).without(TYPE), read.without(TYPE)))
                            .as(address)
                            .isEmpty();
                }
            }
        }
    }
}
