package io.althing.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.Ensemble;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that are made for ZooKeeper use an ensemble as they are.
class ProgramsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int PYTHON_SECONDS = 60;

    private static Ensemble ensemble;
    private static String address;

    @TempDir
    Path folder;

    @BeforeAll
    static void startEnsemble() throws IOException {
        List<Integer> ports = FreePorts.take(1);
        ensemble = Ensemble.create(ports, Ensemble.TIMEOUT_MIN_MILLIS);
        ensemble.start(0);
        address = "127.0.0.1:" + ports.getFirst();
    }

    @AfterAll
    static void stopEnsemble() {
        ensemble.close();
    }

    @Test
    @Tag("thorough")
    void aKafkaBrokerCreatesATopicAndServesMessages() throws Exception {
        try (KafkaBroker broker = KafkaBroker.start(address, folder)) {
            broker.createTopic("orders", 3);
            broker.send("orders", List.of("first", "second", "third"));
            assertThat(broker.receive("orders", 3, LIMIT)).containsExactlyInAnyOrder("first", "second", "third");
        }
    }

    @Test
    void aDubboConsumerFindsItsProvider() throws IOException {
        try (DubboProcess provider = new DubboProcess("provider", address);
                DubboProcess consumer = new DubboProcess("consumer", address)) {
            provider.provide(name -> "hello " + name);
            assertThat(consumer.greeting().greet("Dubbo")).isEqualTo("hello Dubbo");
        }
    }

    @Test
    void curatorsServiceDiscoveryListsInstancesUntilTheirSessionEnds() throws Exception {
        ServiceInstance<Void> instance = ServiceInstance.<Void>builder()
                .name("payment")
                .address("10.0.0.7")
                .port(8080)
                .build();
        try (CuratorFramework client = connected();
                ServiceDiscovery<Void> reader = discovery(client)) {
            try (CuratorFramework owner = connected()) {
                discovery(owner).registerService(instance);
                // Curator deletes and creates the node once more when it notices that it is connected.
                Polling.await("the instance is listed", LIMIT, () -> isListed(reader, instance));
            }
            assertThat(reader.queryForInstances("payment")).isEmpty();
        }
    }

    private static boolean isListed(ServiceDiscovery<Void> reader, ServiceInstance<Void> instance) {
        try {
            return reader.queryForInstances(instance.getName()).contains(instance);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static CuratorFramework connected() {
        CuratorFramework client = CuratorFrameworkFactory.newClient(address, new RetryOneTime(100));
        client.start();
        return client;
    }

    private static ServiceDiscovery<Void> discovery(CuratorFramework client) throws Exception {
        ServiceDiscovery<Void> discovery = ServiceDiscoveryBuilder.builder(Void.class)
                .client(client)
                .basePath("/services")
                .build();
        discovery.start();
        return discovery;
    }

    @Test
    void kazoosLocksExcludeEachOther() throws Exception {
        String script = new String(
                ProgramsTest.class.getResourceAsStream("kazoo_lock.py").readAllBytes(), StandardCharsets.UTF_8);
        assertThat(python(script, address)).isEqualTo("5 holders, 1 at a time\n");
    }

    /// Returns the output of a script, with errors.
    private String python(String script, String... arguments) throws IOException, InterruptedException {
        Path file = folder.resolve("script.py");
        Files.writeString(file, script);
        return ChildProgram.of(ForeignPrograms.pythonWith("kazoo"), file.toString())
                .arguments(arguments)
                .start()
                .killAfter(Duration.ofSeconds(PYTHON_SECONDS))
                .output();
    }
}
