package io.althing.compatibility.consul;

import static io.althing.testkit.soak.SoakSession.check;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import com.ecwid.consul.v1.session.model.Session;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.net.URI;
import java.util.List;
import org.apache.http.impl.client.HttpClients;
import org.apache.http.message.BasicHeader;

/// Locks keys and registers services with consul-api. Each round leaves a session to expire.
public final class ConsulSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        URI agent = URI.create("http://" + session.address("consul-listen-urls"));
        var token = new BasicHeader("X-Consul-Token", session.token());
        try (var http = HttpClients.custom().setDefaultHeaders(List.of(token)).build()) {
            var client = new ConsulClient(new ConsulRawClient(agent.getHost(), agent.getPort(), http));
            session.rounds(name -> {
                var owner = new NewSession();
                owner.setTtl("10s");
                owner.setBehavior(Session.Behavior.DELETE);
                var lock = new PutParams();
                lock.setAcquireSession(
                        client.sessionCreate(owner, QueryParams.DEFAULT).getValue());
                check(client.setKVValue("soak/" + name, name, lock).getValue(), true);
                check(client.getKVValue("soak/" + name).getValue().getDecodedValue(), name);
                var service = new NewService();
                service.setName(name);
                service.setPort(80);
                client.agentServiceRegister(service);
                client.agentServiceDeregister(name);
            });
        }
    }
}
