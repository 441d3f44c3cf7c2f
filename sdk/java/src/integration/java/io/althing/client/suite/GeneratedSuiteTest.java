package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.AlthingOptions;
import io.althing.client.error.NotFoundException;
import io.althing.client.messaging.GroupSettings;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks in all SDKs that a failing callback costs only its own call, and that nothing else costs a
/// message an attempt. The [scenarios][Scenario] are generated from what each driver can do.
@Tag("extended")
@Timeout(900)
class GeneratedSuiteTest {
    private static final int ORDERS = 200;
    private static final double RUNS_PER_ORDER_MAX = 1.5;
    private static final AtomicInteger NAMES = new AtomicInteger();

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static Drivers drivers;
    private static Operator operator;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.inJvm(1);
        drivers = new Drivers(cluster.endpoints());
        operator = new Operator(
                cluster.startAll().connect(AlthingOptions.defaults().timeout(Driver.LIMIT)));
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = cluster;
                var _ = drivers) {
            if (operator != null) {
                operator.althing().close();
            }
        }
    }

    @BeforeEach
    void connect() {
        drivers.each(driver -> {
            rename(driver);
            driver.connect(IntStream.of(0), ScenarioBatch.OPTIONS);
        });
    }

    @AfterEach
    void reportFailures() throws IOException {
        drivers.each(Driver::disconnect);
        drivers.verify();
    }

    private static void rename(Driver driver) {
        driver.begin("%03d".formatted(NAMES.incrementAndGet()));
    }

    @Test
    void eachEndingOfEachCallbackCostsOnlyItsOwnCall() {
        run(Scenario::slice);
    }

    @Test
    @Tag("thorough")
    void eachEndingOfEachCallbackCostsOnlyItsOwnCallAtEachStop() {
        run(Scenario::all);
    }

    private static void run(Function<Driver, List<Scenario>> generator) {
        drivers.each(driver -> {
            List<Scenario> scenarios = generator.apply(driver);
            var batches = scenarios.stream()
                    .collect(Collectors.groupingBy(Scenario::stop, LinkedHashMap::new, Collectors.toList()));
            for (List<Scenario> batch : batches.values()) {
                rename(driver);
                new ScenarioBatch(driver, operator, folder, batch).run();
            }
            System.out.printf("%s has passed %d scenarios%n", driver.name(), scenarios.size());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"consume", "process"})
    @Tag("thorough")
    void aMessageThatCrashesItsProgramTakesNoOtherMessageWithIt(String callback) {
        drivers.each(driver -> {
            String name = driver.name();
            var handle = new ScriptedHandle(driver, callback, name, folder);
            var poison = new Script(name + "-poison", "crash", name + "-crash");
            List<Script> all = Stream.concat(
                            Stream.of(poison),
                            Stream.of("a", "b", "c")
                                    .map(id -> Script.good(name + "-" + id).after(name)))
                    .toList();
            operator.createQueue(name, 2, all);
            driver.call(handle.startCommand(all.size()));
            all.forEach(handle::awaitBegin);
            handle.open(poison.gate());
            Driver.await("the program has crashed", () -> !driver.isAlive());
            handle.open(name);

            // The first crash has not counted, because the message was not alone.
            for (int restart = 0; restart < 3; restart++) {
                driver.restart();
                driver.connect(IntStream.of(0), ScenarioBatch.OPTIONS);
                driver.attempt(handle.startCommand(all.size()));
                Driver.await("a crash or the end", () -> !driver.isAlive() || operator.isConsumed(name));
            }
            assertThat(handle.attempts(poison)).containsExactly(1, 1, 2);
            assertThat(operator.deadLetters(name)).containsExactly(poison.toString());
            assertThat(operator.isConsumed(name)).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConsumerEndsWhenItsGroupIsDeleted(boolean isCreatedAgain) {
        var admin = operator.althing().messagingAdmin();
        drivers.each(driver -> {
            String name = driver.name();
            var handle = new ScriptedHandle(driver, "process", name, folder);
            Script script = Script.good(name);
            operator.createQueue(name, 1, List.of(script));
            driver.call(handle.startCommand(2));
            Driver.await("the message is processed", () -> operator.isProcessed(name, script.id()));

            driver.whileCutOff(() -> {
                admin.deleteGroup(name).await();
                if (isCreatedAgain) {
                    admin.create(GroupSettings.of(name)).await();
                }
            });
            Driver.await(
                    "the consumer has reported the deletion",
                    () -> driver.logged("deleted").stream().anyMatch(line -> line.contains(name)));
            driver.disconnect();
            assertThat(handle.attempts(script)).containsExactly(1);
            if (!isCreatedAgain) {
                assertThatThrownBy(() -> admin.group(name).await()).isInstanceOf(NotFoundException.class);
            }
        });
    }

    /// The handler takes longer than the default timeouts of a request and of a transaction.
    @Test
    @Tag("thorough")
    void aSlowStepCommitsWithinItsProcessingTime() {
        drivers.each(driver -> {
            String name = driver.name();
            var handle = new ScriptedHandle(driver, "process", name, folder);
            Script script = Script.good(name).after(name);
            operator.createQueue(name, 1, List.of(script));
            driver.connect(IntStream.of(0), "timeout=10 ttl=300");
            driver.call(handle.startCommand(1));
            handle.awaitBegin(script);
            assertThat(Polling.isTrueWithin(Duration.ofSeconds(12), () -> operator.isConsumed(name)))
                    .isFalse();
            handle.open(name);
            Driver.await("the message is settled", () -> operator.isConsumed(name));
            assertThat(operator.value(name + "/count/" + script.id())).isEqualTo("1");
            assertThat(handle.attempts(script)).containsExactly(1);
        });
    }

    /// The example is the first one in docs/use/exactly-once.md.
    @Test
    @Tag("thorough")
    void theExactlyOnceExampleQueuesForItsHotKey() {
        drivers.each(driver -> {
            createOrders(driver.name());
            driver.call("sell orders @");
            checkOrders(driver.name(), List.of(driver));
        });
    }

    @Test
    @Tag("thorough")
    void consumersInAllLanguagesQueueForTheSameHotKey() {
        operator.createTopic("shared");
        drivers.each(driver -> driver.call("sell orders shared"));
        createOrders("shared");
        checkOrders("shared", drivers.all());
    }

    /// The group allows one attempt, so a conflict that costs an attempt leaves a dead letter.
    private static void createOrders(String topic) {
        operator.createTopic(topic);
        operator.althing()
                .messagingAdmin()
                .save(GroupSettings.of(topic).maxAttempts(1))
                .await();
        operator.publish(topic, IntStream.range(0, ORDERS).boxed().toList());
    }

    private static void checkOrders(String topic, List<Driver> consumers) {
        long startNanos = System.nanoTime();
        Driver.await("the first order is sold", () -> operator.version(topic + "/sold") > 0);
        Driver.await("all orders are settled", () -> operator.isConsumed(topic));
        long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        int runs = consumers.stream()
                .mapToInt(driver -> driver.events("orders").size())
                .sum();
        System.out.printf("%s: %d runs for %d orders in %d ms%n", topic, runs, ORDERS, millis);
        assertThat(operator.deadLetters(topic)).isEmpty();
        assertThat(operator.value(topic + "/sold")).isEqualTo(Integer.toString(ORDERS));
        assertThat(runs).isLessThanOrEqualTo((int) (RUNS_PER_ORDER_MAX * ORDERS));
    }
}
