package io.althing.protocol.consul.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Node;
import io.althing.protocol.consul.ConsulFixture;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SessionCallsTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @BeforeAll
    static void registerNode() throws Exception {
        var node = new Node("web-1", "", "10.0.0.1", Collections.emptySortedMap(), Collections.emptySortedMap());
        write(RegistryRequest.of(
                new RegistryOperation.PutNode(node, RegistryOperation.ANY),
                new RegistryOperation.PutCheck(check("disk"), RegistryOperation.ANY),
                new RegistryOperation.PutCheck(check("memory"), RegistryOperation.ANY)));
    }

    private static Check check(String name) {
        return new Check(new CheckId("web-1", name), name, "", Health.PASSING, "", "", CheckDefinition.REPORTED);
    }

    private static void write(RegistryRequest request) throws Exception {
        var done = new CompletableFuture<Object>();
        CONSUL.member.write(request.command(), done::complete);
        done.get(10, TimeUnit.SECONDS);
    }

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    private static String create(String fields) throws Exception {
        var response = CONSUL.put("/v1/session/create", "{\"Node\":\"web-1\"," + fields + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return ((JsonObject) JsonParser.parseString(response.body())).get("ID").getAsString();
    }

    private static JsonArray list(String path) throws Exception {
        return (JsonArray) JsonParser.parseString(CONSUL.get(path).body());
    }

    private static boolean put(String path) throws Exception {
        return Boolean.parseBoolean(CONSUL.put(path, "v").body());
    }

    @Test
    void aSessionIsFoundUntilItIsDestroyed() throws Exception {
        String id = create("\"Name\":\"n\",\"NodeChecks\":[\"disk\"],\"TTL\":\"15s\",\"LockDelay\":5");

        var info = list("/v1/session/info/" + id).get(0).getAsJsonObject();
        assertThat(info.get("LockDelay").getAsLong()).isEqualTo(5_000_000_000L);
        assertThat(info.get("TTL").getAsString()).isEqualTo("15s");
        assertThat(info.get("Behavior").getAsString()).isEqualTo("release");
        assertThat(info.get("NodeChecks").toString()).isEqualTo("[\"disk\"]");
        assertThat(info.has("Checks")).isFalse();
        assertThat(list("/v1/session/node/web-1")).contains(info);
        assertThat(list("/v1/session/node/web-2")).isEmpty();
        assertThat(list("/v1/session/list")).contains(info);
        assertThat(CONSUL.put("/v1/session/renew/" + id, "").body()).isEqualTo("[" + info + "]");

        assertThat(CONSUL.put("/v1/session/destroy/" + id, "").body()).isEqualTo("true");
        assertThat(CONSUL.put("/v1/session/destroy/" + id, "").body()).isEqualTo("true");
        assertThat(CONSUL.put("/v1/session/renew/" + id, "").statusCode()).isEqualTo(404);
        assertThat(list("/v1/session/info/" + id)).isEmpty();
        assertThat(list("/v1/session/info/nonsense")).isEmpty();
    }

    @Test
    void oneSessionAtATimeHoldsALock() throws Exception {
        String first = create("\"NodeChecks\":[],\"LockDelay\":\"0s\"");
        String second = create("\"NodeChecks\":[],\"LockDelay\":\"0s\"");

        assertThat(put("/v1/kv/lock?acquire=" + first)).isTrue();
        assertThat(put("/v1/kv/lock?acquire=" + second)).isFalse();
        assertThat(put("/v1/kv/lock?release=" + second)).isFalse();
        var waiting = CONSUL.getLater("/v1/kv/lock?wait=60s&index="
                + CONSUL.get("/v1/kv/lock")
                        .headers()
                        .firstValue("X-Consul-Index")
                        .orElseThrow());
        CONSUL.put("/v1/session/destroy/" + first, "");

        assertThat(waiting.get(10, TimeUnit.SECONDS).body()).doesNotContain(first);
        assertThat(put("/v1/kv/lock?acquire=" + second)).isTrue();
        assertThat(list("/v1/kv/lock").get(0).getAsJsonObject().get("LockIndex").getAsInt())
                .isEqualTo(2);
        assertThat(CONSUL.put("/v1/kv/lock?acquire=" + first, "").body()).contains("invalid session");
        assertThat(CONSUL.put("/v1/kv/lock?acquire=", "").body()).contains("missing session");
    }

    @Test
    void aSessionEndsWhenItsCheckBecomesCritical() throws Exception {
        String id = create("\"NodeChecks\":[\"memory\"],\"Behavior\":\"delete\"");
        assertThat(put("/v1/kv/leader?acquire=" + id)).isTrue();

        write(RegistryRequest.of(
                new RegistryOperation.ReportHealth(new CheckId("web-1", "memory"), Health.CRITICAL, "full")));

        assertThat(CONSUL.get("/v1/kv/leader").statusCode()).isEqualTo(404);
        assertThat(list("/v1/session/info/" + id)).isEmpty();
        var refused = CONSUL.put("/v1/session/create", "{\"Node\":\"web-1\",\"NodeChecks\":[\"memory\"]}");
        assertThat(refused.statusCode()).isEqualTo(500);
        assertThat(refused.body()).isEqualTo("Check 'memory' is in critical state");
    }

    /// Patroni asks for half of the time that it needs, as Consul waits twice the TTL.
    @Test
    void aSessionLastsTwiceItsTtl() throws Exception {
        String id = create("\"NodeChecks\":[],\"TTL\":\"15s\"");

        var store = CONSUL.member.store();
        var session = new ConsulView(store.keys(ConsulModule.NUMBER)).session(UUID.fromString(id));
        assertThat(store.lease(session.value().lease()).ttl()).hasSeconds(30);
    }

    /// Patroni recognises the status and the beginning of the text.
    @Test
    void aTtlOutOfRangeIsRefusedAsInConsul() throws Exception {
        for (String ttl : new String[] {"5s", "25h"}) {
            var response = CONSUL.put("/v1/session/create", "{\"TTL\":\"" + ttl + "\"}");

            assertThat(response.statusCode()).isEqualTo(500);
            assertThat(response.body()).startsWith("Invalid Session TTL");
        }
    }

    @Test
    void wrongFieldsAreRefused() throws Exception {
        for (String fields :
                new String[] {"{\"TTL\":\"x\"}", "{\"Behavior\":\"keep\"}", "{\"LockDelay\":\"x\"}", "[]", "{"}) {
            assertThat(CONSUL.put("/v1/session/create", fields).statusCode())
                    .as(fields)
                    .isEqualTo(400);
        }
        assertThat(CONSUL.put("/v1/session/create", "{\"Node\":\"web-1\"}").body())
                .isEqualTo("Missing check 'serfHealth' registration");
        assertThat(CONSUL.put("/v1/session/create", "{\"Node\":\"unknown\"}").body())
                .startsWith("Missing node registration");
    }
}
