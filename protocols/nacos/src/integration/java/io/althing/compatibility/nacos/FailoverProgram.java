package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Goes on while a member of the cluster stops.
public final class FailoverProgram extends ClientProgram {
    private static final String GROUP = "failover";

    @Override
    void run(String addresses, Runnable stopLeader) throws Exception {
        ConfigService configs = NacosFactory.createConfigService(settings(addresses));
        NamingService naming = NacosFactory.createNamingService(settings(addresses));
        NamingService observer = NacosFactory.createNamingService(settings(addresses));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        check(configs.publishConfig("a", GROUP, "1"), true);
        configs.addListener("a", GROUP, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String text) {
                received.add(text);
            }
        });
        await(received, "1"::equals);
        naming.registerInstance(GROUP, NamingProgram.instance("10.0.0.1", 8080));
        var seen = NamingProgram.subscribe(observer, GROUP);
        await(seen, each -> each.size() == 1);

        stopLeader.run();

        publish(configs);
        await(received, "2"::equals);
        check(
                observer.getAllInstances(GROUP, false).stream()
                        .map(Instance::getIp)
                        .toList()
                        .toString(),
                "[10.0.0.1]");
        // A further instance arrives, and none before has gone in the meantime.
        NamingService other = NacosFactory.createNamingService(settings(addresses));
        other.registerInstance(GROUP, NamingProgram.instance("10.0.0.2", 8080));
        await(seen, each -> {
            check(each.isEmpty(), false);
            return each.size() == 2;
        });
        configs.shutDown();
        naming.shutDown();
        observer.shutDown();
        other.shutDown();
    }

    /// As an application repeats it.
    private static void publish(ConfigService configs) throws Exception {
        long endNanos = System.nanoTime() + 60_000_000_000L;
        while (!configs.publishConfig("a", GROUP, "2")) {
            check(System.nanoTime() - endNanos < 0, true);
        }
    }
}
