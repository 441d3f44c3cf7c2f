package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.Response;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import com.ecwid.consul.v1.health.model.HealthService;
import com.ecwid.consul.v1.kv.model.GetValue;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import io.althing.testkit.TestCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The client `com.ecwid.consul:consul-api`, which older versions of Spring Cloud use.
class EcwidClientTest {
    private static final int WAIT_SECONDS = 20;

    private static TestCluster cluster;
    private static ConsulClient consul;

    @BeforeAll
    static void connect() {
        cluster = TestCluster.inJvm(1).withProtocols("consul").startAll();
        consul = new ConsulClient("127.0.0.1", cluster.protocolPort(0, "consul"));
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void aQueryReturnsWhenAnInstanceIsRegistered() throws Exception {
        Response<List<HealthService>> before = instances(QueryParams.DEFAULT);
        assertThat(before.getValue()).isEmpty();
        CompletableFuture<Response<List<HealthService>>> change =
                CompletableFuture.supplyAsync(() -> instances(new QueryParams(WAIT_SECONDS, before.getConsulIndex())));
        NewService service = new NewService();
        service.setId("orders-1");
        service.setName("orders");
        service.setPort(8080);
        consul.agentServiceRegister(service);

        List<HealthService> after = change.get(WAIT_SECONDS, TimeUnit.SECONDS).getValue();
        assertThat(after).hasSize(1);
        assertThat(after.getFirst().getService().getPort()).isEqualTo(8080);
        consul.agentServiceDeregister("orders-1");
        assertThat(instances(QueryParams.DEFAULT).getValue()).isEmpty();
    }

    private static Response<List<HealthService>> instances(QueryParams parameters) {
        return consul.getHealthServices(
                "orders",
                HealthServicesRequest.newBuilder()
                        .setPassing(true)
                        .setQueryParams(parameters)
                        .build());
    }

    @Test
    void aValueIsWrittenOnlyIfItHasNotChanged() {
        consul.setKVValue("stock/book", "5");
        GetValue read = consul.getKVValue("stock/book").getValue();
        assertThat(read.getDecodedValue()).isEqualTo("5");
        PutParams unchanged = new PutParams();
        unchanged.setCas(read.getModifyIndex());
        assertThat(consul.setKVValue("stock/book", "4", unchanged).getValue()).isTrue();
        assertThat(consul.setKVValue("stock/book", "3", unchanged).getValue()).isFalse();
        assertThat(consul.getKVValue("stock/book").getValue().getDecodedValue()).isEqualTo("4");
    }

    @Test
    void aSessionHoldsALock() {
        String session =
                consul.sessionCreate(new NewSession(), QueryParams.DEFAULT).getValue();
        PutParams lock = new PutParams();
        lock.setAcquireSession(session);
        assertThat(consul.setKVValue("locks/import", "me", lock).getValue()).isTrue();
        assertThat(consul.getKVValue("locks/import").getValue().getSession()).isEqualTo(session);
    }
}
