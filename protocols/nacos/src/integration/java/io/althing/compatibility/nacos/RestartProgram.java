package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.naming.NamingService;
import io.althing.testkit.RestartLoad;

/// Publishes and reads a configuration, and looks up its own instance, while all members restart.
public final class RestartProgram extends ClientProgram {
    private static final String GROUP = "restart";

    @Override
    void run(String addresses, Runnable step) throws Exception {
        ConfigService configs = NacosFactory.createConfigService(settings(addresses));
        NamingService naming = NacosFactory.createNamingService(settings(addresses));
        try {
            naming.registerInstance(GROUP, NamingProgram.instance("10.0.0.1", 8080));
            new RestartLoad("nacos-client", number -> {
                        check(configs.publishConfig("a", GROUP, "value-" + number), true);
                        check(configs.getConfig("a", GROUP, TIMEOUT_MILLIS), "value-" + number);
                        check(naming.getAllInstances(GROUP, false).size(), 1);
                    })
                    .during(step)
                    .requireNoFailure();
        } finally {
            configs.shutDown();
            naming.shutDown();
        }
    }
}
