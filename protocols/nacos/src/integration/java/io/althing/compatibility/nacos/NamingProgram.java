package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Uses a `NamingService` as an application does.
public final class NamingProgram extends ClientProgram {
    private static final String SERVICE = "orders";

    static Instance instance(String ip, int port) {
        var instance = new Instance();
        instance.setIp(ip);
        instance.setPort(port);
        return instance;
    }

    static BlockingQueue<List<Instance>> subscribe(NamingService naming, String service) throws Exception {
        BlockingQueue<List<Instance>> seen = new LinkedBlockingQueue<>();
        naming.subscribe(service, event -> {
            if (event instanceof NamingEvent changed) {
                seen.add(changed.getInstances());
            }
        });
        return seen;
    }

    @Override
    void run(String addresses, Runnable event) throws Exception {
        NamingService provider = NacosFactory.createNamingService(settings(addresses));
        NamingService consumer = NacosFactory.createNamingService(settings(addresses));
        var seen = subscribe(consumer, SERVICE);

        Instance first = instance("10.0.0.1", 8080);
        first.setWeight(2.5);
        first.setClusterName("east");
        first.addMetadata("version", "7");
        provider.registerInstance(SERVICE, first);
        Instance found = await(seen, each -> each.size() == 1).getFirst();
        check(found.getIp() + ":" + found.getPort(), "10.0.0.1:8080");
        check(found.getWeight(), 2.5);
        check(found.getClusterName(), "east");
        check(found.getMetadata().get("version"), "7");
        check(found.isHealthy() && found.isEnabled() && found.isEphemeral(), true);
        check(consumer.selectOneHealthyInstance(SERVICE).getIp(), "10.0.0.1");
        check(consumer.getServicesOfServer(1, 10).getData().contains(SERVICE), true);

        Instance disabled = instance("10.0.0.1", 8080);
        disabled.setClusterName("east");
        disabled.setEnabled(false);
        provider.registerInstance(SERVICE, disabled);
        await(seen, List::isEmpty);

        changeSeveral(provider, consumer);
        keepPersistent(provider, consumer);

        // What a client has registered ends with its connection.
        provider.registerInstance(SERVICE, instance("10.0.0.2", 8080));
        await(seen, each -> each.size() == 1);
        provider.shutDown();
        await(seen, List::isEmpty);
        consumer.shutDown();
    }

    /// Another batch replaces the one before.
    private static void changeSeveral(NamingService provider, NamingService consumer) throws Exception {
        var seen = subscribe(consumer, "batch");
        var two = List.of(instance("10.0.1.1", 80), instance("10.0.1.2", 80));
        provider.batchRegisterInstance("batch", "DEFAULT_GROUP", two);
        await(seen, each -> each.size() == 2);
        provider.batchDeregisterInstance("batch", "DEFAULT_GROUP", List.of(instance("10.0.1.1", 80)));
        check(await(seen, each -> each.size() == 1).getFirst().getIp(), "10.0.1.2");
    }

    private static void keepPersistent(NamingService provider, NamingService consumer) throws Exception {
        Instance database = instance("10.0.2.1", 5432);
        database.setEphemeral(false);
        provider.registerInstance("database", "infrastructure", database);
        check(consumer.getAllInstances("database", "infrastructure", false).size(), 1);
        check(consumer.getAllInstances("database", false).size(), 0);
        provider.deregisterInstance("database", "infrastructure", database);
        check(consumer.getAllInstances("database", "infrastructure", false).size(), 0);
    }
}
