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

/// The scenes' calls with `nacos-client`.
public final class NacosClients {
    private final String serverAddr;

    /// @param folder for the client's files, which it would write to the home directory
    public NacosClients(String serverAddr, Path folder) {
        this.serverAddr = serverAddr;
        System.setProperty("JM.SNAPSHOT.PATH", folder.toString());
        System.setProperty("JM.LOG.PATH", folder.toString());
        System.setProperty("nacos.logging.default.config.enabled", "false");
    }

    public ServicesScene.Discovery discovery(String service) throws NacosException {
        NamingService caller = NacosFactory.createNamingService(serverAddr);
        return new ServicesScene.Discovery() {
            // By port, as a client has one instance of a service.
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

            // Asks the cluster: the client's own copy would hide what is missing there.
            @Override
            public List<Integer> ports() throws NacosException {
                return caller.selectInstances(service, true, false).stream()
                        .map(Instance::getPort)
                        .toList();
            }
        };
    }

    /// Returns the edition of the price list that a listener has received; 0 before the first.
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
