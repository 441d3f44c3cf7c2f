package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;

/// Registers a drained instance over a new connection, as a client does after a failover.
public final class DrainProgram extends ClientProgram {
    static final String SERVICE = "drained";

    /// @param event drains the instance at the first call, and waits for its removal at the second
    @Override
    void run(String addresses, Runnable event) throws Exception {
        Instance instance = NamingProgram.instance("10.0.0.1", 8080);
        NamingService first = NacosFactory.createNamingService(settings(addresses));
        first.registerInstance(SERVICE, instance);
        event.run();

        NamingService second = NacosFactory.createNamingService(settings(addresses));
        second.registerInstance(SERVICE, instance);
        check(second.selectInstances(SERVICE, true, false).size(), 0);

        first.shutDown();
        second.shutDown();
        event.run();
        NamingService third = NacosFactory.createNamingService(settings(addresses));
        third.registerInstance(SERVICE, instance);
        check(third.selectInstances(SERVICE, true, false).size(), 0);

        third.deregisterInstance(SERVICE, instance);
        third.registerInstance(SERVICE, instance);
        check(third.selectInstances(SERVICE, true, false).size(), 1);
        third.shutDown();
    }
}
