package io.althing.feature.kubernetes.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.SampleResource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenApiDocumentsTest {
    private static OpenApiDocuments documents(String specSchema) {
        List<Resource> resources = new ArrayList<>(BuiltinResources.all());
        resources.add(SampleResource.of(specSchema));
        return new OpenApiDocuments(resources);
    }

    private static void assertReferencesResolve(JsonNode document) {
        assertThat(document.findValues("$ref").stream()
                        .filter(JsonNode::isTextual)
                        .map(JsonNode::asText)
                        .filter(each -> document.at(each.substring(1)).isMissingNode()))
                .isEmpty();
    }

    @Test
    void eachDocumentHasAllTypesThatItRefersTo() {
        OpenApiDocuments documents = documents("{type: object}");
        JsonNode paths = ObjectJson.parse(documents.v3Index()).get("paths");
        assertThat(paths.fieldNames()).toIterable().contains("api/v1", "apis/apps/v1", "apis/example.com/v1");
        paths.fieldNames()
                .forEachRemaining(path -> assertReferencesResolve(
                        ObjectJson.parse(documents.v3(path).orElseThrow())));
        assertReferencesResolve(ObjectJson.parse(documents.v2()));
    }

    @Test
    void aChangedDefinitionChangesOnlyTheHashOfItsGroup() {
        JsonNode before =
                ObjectJson.parse(documents("{type: object}").v3Index()).get("paths");
        JsonNode after = ObjectJson.parse(documents("{type: string}").v3Index()).get("paths");
        assertThat(after.get("api/v1")).isEqualTo(before.get("api/v1"));
        assertThat(after.get("apis/example.com/v1")).isNotEqualTo(before.get("apis/example.com/v1"));
    }

    @Test
    void version2AsksForNothingThatTheServerDoesNotNeed() {
        var resource = SampleResource.of("{type: object, required: [a, b, c], properties: {a: {type: string,"
                + " nullable: true}, b: {type: integer, default: 0}, c: {type: string}}}");
        JsonNode spec = ObjectJson.parse(new OpenApiDocuments(List.of(resource)).v2())
                .at("/definitions/com.example.v1.Gadget/properties/spec");
        assertThat(ObjectJson.texts(spec.get("required"))).containsExactly("c");
        assertThat(spec.at("/properties/a").has("type")).isFalse();
    }
}
