package io.althing.protocol.consul.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.protocol.consul.ConsulFixture;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class EventCallsTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    @Test
    void clientsWaitForTheNextEventByTheIndexOfTheLast() throws Exception {
        var fired = (JsonObject) JsonParser.parseString(
                CONSUL.put("/v1/event/fire/deploy?node=.", "v2").body());
        UUID id = UUID.fromString(fired.get("ID").getAsString());
        long index = id.getMostSignificantBits() ^ id.getLeastSignificantBits();

        var list = CONSUL.get("/v1/event/list?name=deploy");
        assertThat(list.headers().firstValueAsLong("X-Consul-Index")).hasValue(index);
        assertThat((JsonArray) JsonParser.parseString(list.body())).containsExactly(fired);

        var next = CONSUL.getLater("/v1/event/list?name=deploy&wait=60s&index=" + index);
        CONSUL.put("/v1/event/fire/other", "");
        assertThat(next).isNotDone();
        CONSUL.put("/v1/event/fire/deploy", "");
        assertThat((JsonArray)
                        JsonParser.parseString(next.get(10, TimeUnit.SECONDS).body()))
                .hasSize(2);
    }

    @Test
    void wrongEventsAreRefused() throws Exception {
        assertThat(CONSUL.put("/v1/event/fire/a?node=(", "").statusCode()).isEqualTo(400);
        assertThat(CONSUL.put("/v1/event/fire/a?tag=t", "").statusCode()).isEqualTo(400);
        assertThat(CONSUL.put("/v1/event/fire/a", "x".repeat(10_000)).statusCode())
                .isEqualTo(413);
    }
}
