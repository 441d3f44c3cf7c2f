package shop;

import static java.util.concurrent.locks.LockSupport.parkNanos;
import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.cloud.nacos.NacosConfigManager;
import com.alibaba.cloud.nacos.NacosServiceManager;
import io.althing.embedded.EmbeddedAlthing;
import io.althing.embedded.EmbeddedCluster;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.integration.redis.util.RedisLockRegistry;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@EmbeddedAlthing(members = 3, init = "classpath:initial")
class ShopTest {
    @Autowired Environment environment;
    @Autowired NacosConfigManager configs;
    @Autowired NacosServiceManager services;
    @Autowired DiscoveryClient discovery;
    @Autowired Shipping shipping;
    @Autowired Orders orders;
    @Autowired RedisLockRegistry locks;

    @Test
    void theShopWorksBeforeAndAfterTheLeaderIsKilled(EmbeddedCluster cluster) throws Exception {
        assertThat(environment.getProperty("shop.greeting")).isEqualTo("hello");
        await("find the shop", () -> !discovery.getInstances("shop").isEmpty());
        useAllServers("before");

        cluster.kill(cluster.leader());

        useAllServers("after");
    }

    /** Each step uses new data, so that no cache of a client can pass it. */
    private void useAllServers(String round) throws Exception {
        await("publish a configuration", () -> configs.getConfigService()
                .publishConfig("shop.properties", "DEFAULT_GROUP", "shop.greeting=" + round, "properties"));
        await("read the configuration", () -> round.equals(environment.getProperty("shop.greeting")));

        await("register a service", () -> {
            services.getNamingService().registerInstance("mail-" + round, "127.0.0.1", 25);
            return true;
        });
        await("find the service", () -> discovery.getInstances("mail-" + round).size() == 1);

        await("send a message", () -> shipping.send(round));
        await("receive the message", () -> shipping.shipped.contains(round));

        await("place an order", () -> {
            orders.place(round);
            return true;
        });
        await("commit its branch", () -> MemoryStock.COMMITTED.contains(round));

        await("take a lock", () -> {
            Lock lock = locks.obtain(round);
            boolean isTaken = lock.tryLock();
            if (isTaken) {
                lock.unlock();
            }
            return isTaken;
        });
    }

    /** Clients report errors while they move to another member, so a step is repeated until it succeeds. */
    private static void await(String what, Callable<Boolean> step) {
        long begin = System.nanoTime();
        Exception last = null;
        for (int failures = 0; System.nanoTime() - begin < TimeUnit.MINUTES.toNanos(2); parkNanos(100_000_000)) {
            try {
                if (step.call()) {
                    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
                    System.out.println("step: " + what + " took " + millis + " ms, with " + failures + " errors");
                    return;
                }
            } catch (Exception e) {
                last = e;
                failures++;
            }
        }
        throw new AssertionError("cannot " + what, last);
    }
}
