package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Consumers in all languages compete for orders, which they process in atomic steps. In each
/// round, all of them stop just before a commit. Then one loses the response, one is killed, one is
/// paused until the others have done its work, and one commits while the leader is killed. The
/// roles rotate, so each SDK meets each fault.
@Tag("thorough")
@Timeout(1_800)
class SdkChaosTest {
    private static final int ORDERS_OF_ROUND = 30;
    private static final String TOPIC = "orders";

    private enum Fault {
        LOST_RESPONSE,
        KILL,
        PAUSE,
        KILLED_LEADER
    }

    private final List<String> orders = new ArrayList<>();
    /// How many events `holding` of each driver have been handled.
    private final Map<Driver, Integer> handled = new HashMap<>();
    private Operator operator;

    @Test
    void eachOrderHasExactlyOneEffectOfEachKind(@TempDir Path folder) throws IOException {
        try (TestCluster cluster = TestCluster.ofProcesses(folder, 3);
                Drivers drivers = new Drivers(cluster.endpoints());
                Althing althing =
                        cluster.startAll().connect(AlthingOptions.defaults().timeout(Driver.LIMIT))) {
            operator = new Operator(althing);
            operator.createTopic(TOPIC);
            var all = new ArrayList<>(drivers.all());
            all.forEach(driver -> driver.begin("chaos"));
            all.forEach(SdkChaosTest::startConsumer);
            for (int round = 0; round < all.size(); round++) {
                runRound(cluster, all);
                Collections.rotate(all, 1);
            }
            // A consumer that holds a new order has finished the late commit of its previous one.
            holdAll(all);
            finishOrders(all);

            List<String> sagas = operator.checkSteps(TOPIC, orders);
            sagas.forEach(
                    saga -> assertThat(all.getFirst().call("outcome " + saga)).isEqualTo("committed"));
            assertThat(all.stream()
                            .flatMap(driver -> driver.events("worker").stream())
                            .map(call -> call.split(" ", -1)[1])
                            .distinct())
                    .containsExactlyInAnyOrderElementsOf(sagas);
            Driver.await("all orders are acknowledged", () -> operator.isConsumed(TOPIC));
            all.forEach(driver -> System.out.printf(
                    "%s: %d events for %d orders%n",
                    driver.name(), driver.events("steps").size(), orders.size()));
        }
    }

    private static void startConsumer(Driver driver) {
        driver.connect(IntStream.range(0, 3), "timeout=60 ttl=5");
        driver.call("participate worker orders-worker");
        driver.call("process steps orders orders");
    }

    private void runRound(TestCluster cluster, List<Driver> all) throws IOException {
        holdAll(all);
        var running = new ArrayList<>(all);
        for (int i = 0; i < all.size(); i++) {
            Driver driver = all.get(i);
            switch (Fault.values()[i]) {
                case LOST_RESPONSE -> {
                    String order = takeHeldOrder(driver);
                    driver.loseResponse("proceed", () -> operator.isProcessed(TOPIC, order) || isHolding(driver));
                    IntStream.range(0, ORDERS_OF_ROUND).forEach(_ -> publish("order"));
                }
                case KILL -> {
                    takeHeldOrder(driver);
                    driver.restart();
                    startConsumer(driver);
                }
                case PAUSE -> {
                    driver.signal("STOP");
                    running.remove(driver);
                }
                case KILLED_LEADER -> {
                    int leader = cluster.leader();
                    proceed(driver);
                    cluster.kill(leader);
                }
            }
        }
        finishOrders(running);
        for (Driver driver : all) {
            driver.signal("CONT");
        }
        finishOrders(all);
        cluster.startAll();
    }

    private String publish(String kind) {
        String order = kind + orders.size();
        orders.add(order);
        operator.althing().topic(TOPIC).publish(NewMessage.of(order)).await();
        return order;
    }

    /// Publishes orders until each consumer holds one just before its commit.
    private void holdAll(List<Driver> all) {
        Driver.await("each consumer holds an order", () -> {
            String order = publish("hold");
            Driver.await(
                    order + " is taken",
                    () -> all.stream().allMatch(this::isHolding)
                            || all.stream()
                                    .anyMatch(driver -> driver.events("steps").contains("step " + order)));
            return all.stream().allMatch(this::isHolding);
        });
    }

    private void finishOrders(List<Driver> running) {
        Driver.await("all orders are processed", () -> {
            running.stream().filter(this::isHolding).forEach(this::proceed);
            return operator.version(TOPIC + "/total") >= orders.size();
        });
    }

    private static List<String> holdings(Driver driver) {
        return driver.events("steps").stream()
                .filter(each -> each.startsWith("holding "))
                .toList();
    }

    private boolean isHolding(Driver driver) {
        return holdings(driver).size() > handled.getOrDefault(driver, 0);
    }

    private String takeHeldOrder(Driver driver) {
        return holdings(driver).get(handled.merge(driver, 1, Integer::sum) - 1).substring("holding ".length());
    }

    private void proceed(Driver driver) {
        takeHeldOrder(driver);
        driver.call("proceed");
    }
}
