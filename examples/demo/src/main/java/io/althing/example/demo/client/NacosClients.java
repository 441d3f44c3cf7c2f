package io.althing.example.demo.client;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.client.config.ConfigName;
import io.althing.example.demo.scene.CanaryScene;
import io.althing.example.demo.scene.ServicesScene;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/// Implements the scenes' calls with `nacos-client`.
public final class NacosClients {
    private final String serverAddr;

    /// Configures the client library.
    ///
    /// @param folder the folder for the client's files, which would otherwise go to the home
    ///     directory
    public NacosClients(String serverAddr, Path folder) {
        this.serverAddr = serverAddr;
        System.setProperty("JM.SNAPSHOT.PATH", folder.toString());
        System.setProperty("JM.LOG.PATH", folder.toString());
        System.setProperty("nacos.logging.default.config.enabled", "false");
    }

    public ServicesScene.Discovery discovery(String service) throws NacosException {
        NamingService caller = NacosFactory.createNamingService(serverAddr);
        return new ServicesScene.Discovery() {
            // One client for each port, because a Nacos client can register only one instance of a service.
            private final Map<Integer, NamingService> registrants = new HashMap<>();

            @Override
            public void register(int port, String zone) throws NacosException {
                var instance = new Instance();
                instance.setIp(ServicesScene.HOST);
                instance.setPort(port);
                instance.addMetadata("zone", zone);
                NamingService known = registrants.get(port);
                NamingService registrant = known == null ? NacosFactory.createNamingService(serverAddr) : known;
                registrants.put(port, registrant);
                registrant.registerInstance(service, instance);
            }

            // Query the cluster, because the client's cache would hide an instance that is missing in the cluster.
            @Override
            public List<Integer> ports() throws NacosException {
                return caller.selectInstances(service, true, false).stream()
                        .map(Instance::getPort)
                        .toList();
            }
        };
    }

    /// Adds a listener for the price list. Returns a function that reads the latest edition that
    /// the listener has received, or 0 if it has received none.
    public Callable<Integer> edition(ConfigName name) throws NacosException {
        var text = new AtomicReference<>("");
        NacosFactory.createConfigService(serverAddr)
                .addListener(name.name(), name.application(), new AbstractListener() {
                    @Override
                    public void receiveConfigInfo(String received) {
                        text.set(String.valueOf(received));
                    }
                });
        return () -> {
            var items = new Properties();
            items.load(new StringReader(text.get()));
            return Integer.valueOf(items.getProperty(CanaryScene.EDITION, "0"));
        };
    }
}
