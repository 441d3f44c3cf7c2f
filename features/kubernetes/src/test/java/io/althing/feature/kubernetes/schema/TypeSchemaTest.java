package io.althing.feature.kubernetes.schema;

import static io.althing.feature.kubernetes.schema.Samples.object;
import static io.althing.feature.kubernetes.schema.Samples.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypeSchemaTest {
    private static final TypeSchema POD = TypeSchema.published("v1", "Pod");
    private final List<String> problems = new ArrayList<>();

    @Test
    void builtinKindsLoseEmptyAndUnknownFieldsButKeepZeroesThatMeanSomething() {
        ObjectNode pod = object("{metadata: {labels: {}, creationTimestamp: null}, spec: {hostNetwork:"
                + " false, priority: 0, containers: [{name: a, colour: red}]}}");
        assertThat(POD.decode(pod, problems::add))
                .isEqualTo(object(
                        "{metadata: {}, spec: {priority: 0, containers: [{name: a, resources: {}}]}, status: {}}"));
        assertThat(problems).containsExactly("unknown field \"spec.containers[0].colour\"");
    }

    @ParameterizedTest
    @CsvSource({
        "0.5,500m",
        "1000m,1",
        "1.5Gi,1536Mi",
        "0.1Ki,102400m",
        "1000k,1M",
        "12e6,12e6",
        "1e4,10e3",
        "0Mi,0",
        "0.0000000001,1m",
        "-2048Ki,-2Mi",
        "1000E,1000E"
    })
    void quantitiesAreCanonical(String given, String canonical) {
        ObjectNode pod = POD.decode(object("spec: {overhead: {cpu: '" + given + "'}}"), problems::add);
        assertThat(pod.at("/spec/overhead/cpu").asText()).isEqualTo(canonical);
    }

    @Test
    void aValueOfAWrongTypeIsRefusedWithItsPathButNotShown() {
        assertThat(refusal(() -> TypeSchema.published("v1", "Secret")
                        .decode(object("{apiVersion: v1, kind: Secret, data: {key: hunter2}}"), problems::add)))
                .startsWith("400 Secret in version \"v1\" cannot be handled as a Secret")
                .contains("data.key", "base64")
                .doesNotContain("hunter2");
        assertThat(refusal(() -> POD.decode(object("spec: {priority: 3000000000}"), problems::add)))
                .contains("spec.priority", "int32");
    }

    @Test
    void customObjectsArePrunedAndGetDefaults() {
        TypeSchema schema = SampleResource.of("{type: object, properties: {a: {type: string}, b: {type: string,"
                        + " nullable: true, default: x}, c: {type: object, default: {},"
                        + " properties: {d: {type: integer, default: 1}}}, e:"
                        + " {x-kubernetes-preserve-unknown-fields: true}}}")
                .schema();
        ObjectNode gadget = schema.decode(
                object("{metadata: {name: a, z: 1}, spec: {a: null, b: null, c: null, e: {f: null}, g: 1}}"),
                problems::add);
        schema.setDefaults(gadget);
        assertThat(gadget).isEqualTo(object("{metadata: {name: a}, spec: {b: null, c: {d: 1}, e: {f: null}}}"));
        assertThat(problems).containsExactly("unknown field \"metadata.z\"", "unknown field \"spec.g\"");
    }

    @Test
    void defaultsCannotMakeAnObjectOfAnySize() {
        TypeSchema schema = SampleResource.of(
                        "{type: array, items: {type: object, properties: {a: {default: " + "x".repeat(100_000) + "}}}}")
                .schema();
        assertThat(refusal(() -> schema.setDefaults(object("spec: [" + "{},".repeat(1_000) + "]"))))
                .startsWith("413");
    }
}
