package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.PropertyKeyConst;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;

/// Uses a client that has only HTTP. [NacosLanguagesTest] describes the steps.
public final class HeartbeatProgram extends ClientProgram {
    private static final String NAME = "java14";

    static Properties loggedIn(String addresses) {
        Properties settings = settings(addresses);
        settings.put(PropertyKeyConst.USERNAME, LoginProgram.USER);
        settings.put(PropertyKeyConst.PASSWORD, LoginProgram.PASSWORD);
        settings.put(PropertyKeyConst.NAMESPACE, "shop");
        return settings;
    }

    /// These clients wait three seconds for a login, a connection or a response. A busy machine may take longer.
    static void patiently(Callable<Boolean> step) {
        Polling.await("the client succeeds", Duration.ofSeconds(90), () -> {
            try {
                return step.call();
            } catch (Exception _) {
                return false;
            }
        });
    }

    static void publish(ConfigService config, String name, String text) {
        patiently(() -> config.publishConfig(name, "orders", text));
    }

    static void awaitConnection(NamingService naming) {
        patiently(() -> naming.getServicesOfServer(1, 1) != null);
    }

    @Override
    void run(String addresses, Runnable event) throws Exception {
        ConfigService config = NacosFactory.createConfigService(loggedIn(addresses));
        publish(config, NAME, "a: 1");
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        var listener = new AbstractListener() {
            @Override
            public void receiveConfigInfo(String text) {
                texts.add(String.valueOf(text));
            }
        };
        check(config.getConfigAndSignListener(NAME, "orders", TIMEOUT_MILLIS, listener), "a: 1");

        NamingService naming = NacosFactory.createNamingService(loggedIn(addresses));
        awaitConnection(naming);
        check(naming.getServerStatus(), "UP");
        var instance = NamingProgram.instance("10.0.0.1", 80);
        instance.addMetadata("preserved.heart.beat.interval", "500");
        naming.registerInstance(NAME, instance);
        var seen = NamingProgram.subscribe(naming, NAME);
        await(seen, each -> each.size() == 1);
        check(naming.getServicesOfServer(1, 100).getData().contains(NAME), true);

        event.run();
        await(texts, "a: 新"::equals);
        naming.registerInstance(NAME, "10.0.0.2", 80);
        await(seen, each -> each.size() == 2);
        patiently(() -> config.removeConfig(NAME, "orders"));
        await(texts, "null"::equals);
        // Each waits three seconds for its threads.
        Thread.ofVirtual().start(new FutureTask<>(() -> {
            naming.shutDown();
            config.shutDown();
            return true;
        }));
    }
}
