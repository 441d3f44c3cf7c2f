package io.althing.compatibility.kubernetes.peer;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.Grammar;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.peer.NewerClients;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Lists the same objects at a member and at a real kube-apiserver, with generated selectors.
@Tag("thorough")
class SelectorDifferentialTest {
    private static final String SECRETS = "/api/v1/namespaces/selected/secrets";
    private static final String OBJECTS = """
            {"metadata":{"name":"one","labels":{"app":"web","size":"10","example.com/tier":"db"}}}
            {"metadata":{"name":"two","labels":{"app":"","size":"007","in":"in"}},"type":"a,b"}
            {"metadata":{"name":"three","labels":{"app":"a.b_c-d","size":"web"}},"type":"a=b"}
            {"metadata":{"name":"four"},"type":"a\\\\"}
            """;

    @AutoClose
    private static KubernetesCluster cluster;

    private static JsonApi real;
    private static JsonApi ours;

    private final Grammar grammar = Grammar.read(getClass(), "selectors.txt");

    private record Query(String parameter, String value) {
        @Override
        public String toString() {
            return parameter + " [" + value + "]";
        }
    }

    @BeforeAll
    static void start() throws Exception {
        real = RealApiServer.shared();
        cluster = new KubernetesCluster(1, "--kubernetes-controllers=none");
        ours = new JsonApi(real.client(), cluster.url(0).toString(), "");
        for (JsonApi api : List.of(real, ours)) {
            create(api, "/api/v1/namespaces", "{\"metadata\":{\"name\":\"selected\"}}");
            OBJECTS.lines().forEach(each -> create(api, SECRETS, each));
        }
    }

    private static void create(JsonApi api, String path, String object) {
        var answer = api.send("POST", path, "application/json", ObjectJson.parse(object.getBytes(UTF_8)));
        assertThat(answer.code()).as("%s", answer.body()).isEqualTo(201);
    }

    @Test
    void selectorsSelectTheSameObjects() {
        Differential.of(this::generate, query -> Difference.between(query, list(real, query), list(ours, query)))
                .allowing(ListedDifferences.parse("""
                        # Kubernetes accepts empty values in a set, but by accident not two of them at its end.
                        ,\\s*,\\s*\\).*original <400
                        """))
                .check(2_000);
        assertThat(grammar.neverDrawn()).isEmpty();
    }

    private Query generate(Random random) {
        var boundaries = new Boundaries(random);
        if (random.nextInt(50) == 0) {
            return new Query("limit", Long.toString(boundaries.number(4)));
        }
        String kind = pick(random, "label", "field");
        return new Query(
                kind + "Selector",
                boundaries.sometimes(
                        grammar.sentence(kind + "s", random), () -> grammar.damagedSentence(kind + "s", random)));
    }

    private static Map<String, Object> list(JsonApi api, Query query) {
        var answer = api.get(SECRETS + "?" + query.parameter + "=" + URLEncoder.encode(query.value, UTF_8));
        var names = answer.body()
                .path("items")
                .valueStream()
                .map(each -> each.at("/metadata/name").asText());
        return Map.of("result", answer.code() + " " + names.toList());
    }

    @Test
    void kubernetesTreatsNewerClientsAsRecorded() {
        for (var conversation : NewerClients.of("kubernetes")) {
            String path = conversation.lines().getFirst().replace("http GET ", "");
            assertThat(conversation.lines().getLast())
                    .as(path)
                    .endsWith(" " + real.download(path, "application/json").statusCode());
        }
    }
}
