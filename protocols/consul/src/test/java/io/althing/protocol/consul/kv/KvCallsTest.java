package io.althing.protocol.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.protocol.consul.ConsulFixture;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class KvCallsTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    private static JsonObject entry(String key) throws Exception {
        var response = CONSUL.get("/v1/kv/" + key);
        assertThat(response.statusCode()).isEqualTo(200);
        return ((JsonArray) JsonParser.parseString(response.body())).get(0).getAsJsonObject();
    }

    private static String index(HttpResponse<?> response) {
        return response.headers().firstValue("X-Consul-Index").orElse("none");
    }

    private static void put(String key, String value) throws Exception {
        assertThat(CONSUL.put("/v1/kv/" + key, value).body()).isEqualTo("true");
    }

    @Test
    void aValueIsReadAsItWasWritten() throws Exception {
        put("read/a%20b%2Fc?flags=18446744073709551615", "válue");

        var entry = entry("read/a%20b%2Fc");
        assertThat(entry.get("Key").getAsString()).isEqualTo("read/a b/c");
        assertThat(entry.get("Value").getAsString())
                .isEqualTo(Base64.getEncoder().encodeToString("válue".getBytes(StandardCharsets.UTF_8)));
        assertThat(entry.get("Flags").getAsString()).isEqualTo("18446744073709551615");
        assertThat(entry.get("LockIndex").getAsInt()).isZero();
        assertThat(entry.has("Session")).isFalse();

        var raw = CONSUL.get("/v1/kv/read/a%20b%2Fc?raw");
        assertThat(raw.body()).isEqualTo("válue");
        assertThat(raw.headers().firstValue("Content-Type")).contains("text/plain; charset=utf-8");
        assertThat(raw.headers().firstValue("X-Content-Type-Options")).contains("nosniff");

        put("read/empty", "");
        assertThat(entry("read/empty").get("Value").isJsonNull()).isTrue();
    }

    @Test
    void aMissingKeyHasAnIndex() throws Exception {
        var missing = CONSUL.get("/v1/kv/missing");
        assertThat(missing.statusCode()).isEqualTo(404);
        assertThat(missing.body()).isEmpty();
        assertThat(Long.parseLong(index(missing))).isPositive();
        assertThat(CONSUL.get("/v1/kv/missing/?recurse").statusCode()).isEqualTo(404);
        assertThat(CONSUL.get("/v1/kv/missing/?keys").statusCode()).isEqualTo(404);
        assertThat(CONSUL.get("/v1/kv/").statusCode()).isEqualTo(400);
        assertThat(CONSUL.get("/v1/kv").body()).isEqualTo("Missing key name");
    }

    @Test
    void keysAndTreesAreListed() throws Exception {
        for (String key : new String[] {"list/a", "list/b/1", "list/b/2", "list/c"}) {
            put(key, key);
        }
        assertThat(CONSUL.get("/v1/kv/list/?keys").body())
                .isEqualTo("[\"list/a\",\"list/b/1\",\"list/b/2\",\"list/c\"]");
        assertThat(CONSUL.get("/v1/kv/list/?keys&seperator=/").body()).isEqualTo("[\"list/a\",\"list/b/\",\"list/c\"]");
        var tree = (JsonArray)
                JsonParser.parseString(CONSUL.get("/v1/kv/list/b?recurse").body());
        assertThat(tree).hasSize(2);

        assertThat(CONSUL.delete("/v1/kv/list/b?recurse").body()).isEqualTo("true");
        assertThat(CONSUL.get("/v1/kv/list/?keys").body()).isEqualTo("[\"list/a\",\"list/c\"]");
    }

    @Test
    void conditionsDecide() throws Exception {
        assertThat(CONSUL.put("/v1/kv/cas?cas=5", "1").body()).isEqualTo("false");
        assertThat(CONSUL.put("/v1/kv/cas?cas=0", "1").body()).isEqualTo("true");
        assertThat(CONSUL.put("/v1/kv/cas?cas=0", "2").body()).isEqualTo("false");
        String index = entry("cas").get("ModifyIndex").getAsString();
        assertThat(CONSUL.delete("/v1/kv/cas?cas=1").body()).isEqualTo("false");
        assertThat(CONSUL.delete("/v1/kv/cas?cas=" + index).body()).isEqualTo("true");

        assertThat(CONSUL.put("/v1/kv/a?cas=0&acquire=x", "").body()).startsWith("Conflicting flags");
        assertThat(CONSUL.delete("/v1/kv/a?cas=0&recurse").statusCode()).isEqualTo(400);
        assertThat(CONSUL.put("/v1/kv/a?cas=x", "").statusCode()).isEqualTo(400);
        assertThat(CONSUL.put("/v1/kv/a?flags=-1", "").statusCode()).isEqualTo(400);
    }

    @Test
    void aTooLargeValueIsRefused() throws Exception {
        assertThat(CONSUL.put("/v1/kv/large", "x".repeat(512 << 10)).body()).isEqualTo("true");
        assertThat(CONSUL.put("/v1/kv/large", "x".repeat((512 << 10) + 1)).statusCode())
                .isEqualTo(413);
    }

    @Test
    void aClientWaitsForTheNextChangeBelowItsPrefix() throws Exception {
        put("wait/a", "1");
        var first = CONSUL.get("/v1/kv/wait/?recurse");

        var next = CONSUL.getLater("/v1/kv/wait/?recurse&wait=60s&index=" + index(first));
        put("other", "1");
        put("wait/a", "1");
        assertThat(next).isNotDone();
        assertThat(CONSUL.delete("/v1/kv/wait/a").body()).isEqualTo("true");
        var response = next.get(10, TimeUnit.SECONDS);

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(Long.parseLong(index(response))).isGreaterThan(Long.parseLong(index(first)));

        var created = CONSUL.getLater("/v1/kv/wait/a?wait=60s&index=" + index(response));
        put("wait/b", "1");
        put("wait/a", "2");
        assertThat(created.get(10, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
    }

    @Test
    void manyKeysAreReadWhole() throws Exception {
        for (int i = 0; i < 2_560; i += 128) {
            String operations = IntStream.range(i, i + 128)
                    .mapToObj("{\"KV\":{\"Verb\":\"set\",\"Key\":\"many/%04d\",\"Value\":\"dg==\"}}"::formatted)
                    .collect(Collectors.joining(",", "[", "]"));
            assertThat(CONSUL.put("/v1/txn", operations).statusCode()).isEqualTo(200);
        }
        var tree = (JsonArray)
                JsonParser.parseString(CONSUL.get("/v1/kv/many/?recurse").body());
        assertThat(tree).hasSize(2_560);
        assertThat(tree.get(2_559).getAsJsonObject().get("Key").getAsString()).isEqualTo("many/2559");
    }

    @Test
    void aSemicolonIsPartOfAParameterAndAKeyMustBeUtf8() throws Exception {
        put("semicolon/a;b/c", "1");
        assertThat(CONSUL.get("/v1/kv/semicolon/?keys&separator=;").body()).contains("\"semicolon/a;\"");
        assertThat(CONSUL.put("/v1/kv/semicolon/%FF", "1").statusCode()).isEqualTo(400);
    }
}
