package io.althing.compatibility.seata;

import io.althing.testkit.process.Polling;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.seata.discovery.registry.RegistryProvider;
import org.apache.seata.discovery.registry.RegistryService;
import org.apache.seata.discovery.registry.consul.ConsulRegistryProvider;
import org.apache.seata.discovery.registry.etcd3.EtcdRegistryProvider;
import org.apache.seata.discovery.registry.nacos.NacosRegistryProvider;
import org.apache.seata.discovery.registry.zk.ZookeeperRegistryProvider;

/// Finds the coordinators with Seata's own code for each registry. The first argument is the address of a
/// member's port for Nacos; those for Consul, ZooKeeper and etcd follow, and then the coordinators, of
/// which the event stops the last.
public final class RegistryProgram implements BiConsumer<List<String>, Runnable> {
    private static final List<String> TYPES = List.of("nacos", "consul", "zk", "etcd3");
    private static final List<RegistryProvider> PROVIDERS = List.of(
            new NacosRegistryProvider(),
            new ConsulRegistryProvider(),
            new ZookeeperRegistryProvider(),
            new EtcdRegistryProvider());

    @Override
    public void accept(List<String> arguments, Runnable event) {
        List<RegistryService<?>> registries = new ArrayList<>();
        System.setProperty("registry.nacos.group", "SEATA_GROUP");
        for (int i = 0; i < TYPES.size(); i++) {
            System.setProperty("registry." + TYPES.get(i) + ".serverAddr", arguments.get(i));
            registries.add(PROVIDERS.get(i).provide());
        }
        List<String> coordinators = arguments.subList(TYPES.size(), arguments.size());
        registries.forEach(registry -> await(registry, coordinators));
        event.run();
        registries.forEach(registry -> await(registry, coordinators.subList(0, coordinators.size() - 1)));
        for (RegistryService<?> registry : registries) {
            // Some wait for their threads.
            Thread.ofVirtual().start(new FutureTask<>(() -> {
                registry.close();
                return true;
            }));
        }
    }

    /// On a busy machine, the first attempts of a registry's client may time out.
    private static void await(RegistryService<?> registry, List<String> coordinators) {
        Polling.await(registry + " lists " + coordinators, Duration.ofSeconds(90), () -> {
            try {
                return Objects.requireNonNullElse(registry.lookup("bank"), List.<InetSocketAddress>of()).stream()
                        .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
                        .collect(Collectors.toSet())
                        .equals(Set.copyOf(coordinators));
            } catch (Exception _) {
                return false;
            }
        });
    }
}
