package shop;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.althing.embedded.EmbeddedAlthing;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@EmbeddedAlthing(members = 3, init = "classpath:initial")
class RegistriesTest {
    @Autowired Environment environment;
    @Autowired DiscoveryClient discovery;
    @LocalServerPort int port;

    @Test
    void theStartersOfApolloConsulAndZooKeeperUseTheCluster() {
        assertThat(environment.getProperty("shop.timeout")).as("from Apollo").isEqualTo("100");
        assertThat(environment.getProperty("shop.greeting")).as("from Consul").isEqualTo("hello");
        await().atMost(2, MINUTES).untilAsserted(() -> assertThat(discovery.getInstances("shop"))
                .as("from ZooKeeper")
                .anyMatch(instance -> instance.getPort() == port));
    }
}
