package io.althing.acceptance.usage.client;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/// Uses Nacos' client for configuration and for services. Version 1 uses HTTP, and later versions
/// use gRPC.
public final class NacosActivity implements KnownActivity {
    private static final String GROUP = "DEFAULT_GROUP";

    static {
        // Both versions of the client read the name of their application from this property.
        System.setProperty("project.name", "shop-nacos-app");
    }

    private final List<Object> clients = new ArrayList<>();

    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        String id = player.id();
        ConfigService configs = NacosFactory.createConfigService(settings(player, 1, "shop"));
        clients.add(configs);
        untilTrue(() -> configs.publishConfig(id + "-data", GROUP, "v"));
        Player.repeat(READS, () -> configs.getConfig(id + "-data", GROUP, Player.TIMEOUT_MILLIS));
        configs.addListener(id + "-followed", GROUP, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String text) {}
        });

        NamingService services = naming(player, 1, "shop");
        untilTrue(() -> {
            services.registerInstance(id + "-stock", "192.0.2.1", 80);
            return true;
        });
        subscribe(services, id + "-stock");
        if (id.equals("nacos")) {
            subscribe(naming(player, 1, "shop"), id + "-stock");
            subscribe(naming(player, 2, "shop"), id + "-stock");
        }
        useAgain = () -> configs.getConfig(id + "-data", GROUP, Player.TIMEOUT_MILLIS);
        NamingService foreign = naming(player, 1, "bank");
        untilTrue(() -> {
            try {
                foreign.registerInstance("secret", "192.0.2.1", 80);
                return false;
            } catch (NacosException e) {
                return e.getMessage().contains("permission denied");
            }
        });
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private static void subscribe(NamingService services, String name) {
        untilTrue(() -> {
            services.subscribe(name, _ -> {});
            return true;
        });
    }

    /// Repeats a request, because the client connects and logs in in the background, and has fixed
    /// timeouts of three seconds.
    private static void untilTrue(Callable<Boolean> request) {
        long endNanos = System.nanoTime() + Duration.ofMillis(2L * Player.TIMEOUT_MILLIS).toNanos();
        while (System.nanoTime() - endNanos < 0) {
            try {
                if (request.call()) {
                    return;
                }
            } catch (Exception e) {
                e.printStackTrace();
            }
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
        throw new AssertionError("a request has not had the expected result");
    }

    private NamingService naming(Player player, int member, String namespace) throws Exception {
        NamingService services = NacosFactory.createNamingService(settings(player, member, namespace));
        clients.add(services);
        return services;
    }

    private static Properties settings(Player player, int member, String namespace) {
        var settings = new Properties();
        settings.put("serverAddr", player.address("nacos", member));
        settings.put("namespace", namespace);
        settings.put("username", player.user());
        settings.put("password", Player.PASSWORD);
        return settings;
    }
}
