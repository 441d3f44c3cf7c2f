package io.althing.acceptance.usage.client;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import java.util.concurrent.Callable;

/// Uses the client of Spring Cloud Consul.
public final class ConsulActivity implements KnownActivity {
    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        var consul = new ConsulClient("127.0.0.1", player.port("consul"));
        String token = player.token();
        Player.repeat(WRITES, () -> consul.setKVValue("shop/consul/data", "v", token, null));
        Player.repeat(READS, () -> consul.getKVValue("shop/consul/data", token));
        consul.setKVValue("shop/consul/followed", "v", token, null);
        long index = consul.getKVValue("shop/consul/followed", token).getConsulIndex();
        Player.inBackground(() -> consul.getKVValue("shop/consul/followed", token, new QueryParams(500, index)));

        var service = new NewService();
        service.setName("shop-consul");
        consul.agentServiceRegister(service, token);
        consul.getHealthServices("shop-consul", true, QueryParams.DEFAULT, token);

        var lock = new PutParams();
        lock.setAcquireSession(consul.sessionCreate(new NewSession(), QueryParams.DEFAULT, token).getValue());
        consul.setKVValue("shop/consul/lock", "owner", token, lock);
        useAgain = () -> consul.getKVValue("shop/consul/data", token);
        Player.expectRefusal(() -> consul.getKVValue("bank/secret", token));
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }
}
