package io.althing.acceptance.reach.client;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.naming.NamingService;
import java.util.Properties;

/// Uses Nacos' client for configuration and for services. Version 1 uses HTTP, and later versions
/// use gRPC.
public final class NacosUse implements ClientUse {
    private ConfigService configs;
    private NamingService services;

    @Override
    public void run(Target target, String value) throws Exception {
        if (services == null) {
            var settings = new Properties();
            var servers = target.isHttpProxy() ? target.urls(8848, "") : target.addresses(8848);
            settings.put("serverAddr", String.join(",", servers));
            if (target.isHttpProxy()) {
                settings.put("contextPath", "/registry");
            }
            configs = NacosFactory.createConfigService(settings);
            services = NacosFactory.createNamingService(settings);
        }
        Target.expect(true, () -> configs.publishConfig(target.name(), "DEFAULT_GROUP", value));
        Target.expect(value, () -> configs.getConfig(target.name(), "DEFAULT_GROUP", Target.TIMEOUT_MILLIS));
        String service = target.name() + "-" + value;
        services.registerInstance(service, "192.0.2.1", 80);
        Target.expect(1, () -> services.getAllInstances(service, false).size());
    }
}
