package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.naming.NamingService;
import java.util.List;

/// Uses a client from 2.0 to 2.2, which registers persistent instances with HTTP and follows them with gRPC.
public final class PersistentProgram extends ClientProgram {
    @Override
    @SuppressWarnings("deprecation") // only in the newer API that this is compiled with
    void run(String addresses, Runnable event) throws Exception {
        NamingService naming = NacosFactory.createNamingService(HeartbeatProgram.loggedIn(addresses));
        HeartbeatProgram.awaitConnection(naming);
        var database = NamingProgram.instance("10.0.2.1", 5432);
        database.setEphemeral(false);
        database.addMetadata("role", "primary");
        naming.registerInstance("database", database);
        var seen = NamingProgram.subscribe(naming, "database");
        var found = await(seen, each -> each.size() == 1).getFirst();
        check(found.isEphemeral(), false);
        check(found.getMetadata().get("role"), "primary");

        var maintenance = NacosFactory.createMaintainService(HeartbeatProgram.loggedIn(addresses));
        HeartbeatProgram.patiently(
                () -> maintenance.queryService("database").getName().equals("database"));
        database.setWeight(7);
        maintenance.updateInstance("database", database);
        await(seen, each -> each.size() == 1 && each.getFirst().getWeight() == 7);

        naming.deregisterInstance("database", database);
        await(seen, List::isEmpty);
        naming.shutDown();
        maintenance.shutDown();
    }
}
