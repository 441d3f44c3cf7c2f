package io.althing.compatibility.nacos;

import static io.althing.testkit.soak.SoakSession.check;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import io.althing.client.config.ConfigName;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.concurrent.LinkedBlockingQueue;

/// Publishes configurations, and registers and subscribes to services, with Nacos' client.
public final class NacosSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        session.keepFewReleases(ConfigName.of(Program.GROUP, "settings"));
        ClientVersion.NACOS_3.run(Program.class, String.join(",", session.addresses("nacos-listen-urls")), () -> {});
    }

    /// Runs in the class loader of the client.
    public static final class Program extends ClientProgram {
        private static final String GROUP = "soak";

        @Override
        void run(String addresses, Runnable event) throws Exception {
            var session = new SoakSession("nacos");
            var settings = settings(addresses);
            settings.setProperty("username", SoakSession.USER);
            settings.setProperty("password", session.token());
            ConfigService configs = NacosFactory.createConfigService(settings);
            NamingService naming = NacosFactory.createNamingService(settings);
            try {
                var sizes = new LinkedBlockingQueue<Integer>();
                // This instance and the subscription end with the connection.
                naming.subscribe(
                        session.name(),
                        change ->
                                sizes.add(((NamingEvent) change).getInstances().size()));
                naming.registerInstance(session.name(), NamingProgram.instance("10.0.0.1", 8080));
                SoakSession.await(sizes, size -> size == 1);
                session.rounds(name -> {
                    // The name is always the same, because a removed configuration keeps its history.
                    check(configs.publishConfig("settings", GROUP, name), true);
                    check(configs.getConfig("settings", GROUP, TIMEOUT_MILLIS), name);
                    naming.registerInstance(name, NamingProgram.instance("10.0.0.2", 8080));
                    check(naming.getAllInstances(name, false).size(), 1);
                    naming.deregisterInstance(name, NamingProgram.instance("10.0.0.2", 8080));
                });
            } finally {
                configs.shutDown();
                naming.shutDown();
            }
        }
    }
}
