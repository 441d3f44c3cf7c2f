package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.althing.client.Althing;
import io.althing.client.admin.ResourceKind;
import io.althing.client.coordination.Grant;
import io.althing.client.discovery.InstanceOptions;
import io.althing.server.tls.TestAuthority;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The scenarios that every SDK must pass. All drivers share one cluster and each of its faults.
///
/// Each push runs the faults, with an [Application] that uses all capabilities. The details of each
/// capability run every night.
@Tag("extended")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SdkSuiteTest {
    private static final int TIMEOUT_SECONDS = 60;
    private static final int TTL_SECONDS = 90;
    private static final Duration WRITE_PAUSE = Duration.ofMillis(500);
    private static final String OUTAGE = "cannot reach the cluster";
    private static final String RECOVERY = "has reached the cluster again";

    @TempDir
    static Path folder;

    private static SuiteCluster cluster;
    private static Drivers drivers;
    private static Operator operator;
    private static int scenarios;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SuiteCluster(folder);
        drivers = new Drivers(cluster.endpoints());
        cluster.start();
        operator = new Operator(cluster.connectAsRoot());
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
        scenarios++;

        drivers.each(driver -> {
            driver.begin("%02d".formatted(scenarios));
            reconnect(driver, cluster.options(TIMEOUT_SECONDS, TTL_SECONDS));
        });
    }

    @AfterEach
    void reportFailures() throws IOException {
        drivers.each(Driver::disconnect);
        drivers.verify();
    }

    private static void reconnect(Driver driver, String options) {
        driver.connect(cluster.leaderFirst(), options);
    }

    @Test
    @Tag("thorough")
    void aWriteThatReachesNoTrustedMemberOrHasAWrongPasswordFailsWithoutEffect() {
        Path stranger = TestAuthority.in(folder.resolve("others"), "others").certificate();
        String options = cluster.options(1, TTL_SECONDS);
        drivers.each(driver -> {
            for (String wrong : List.of(
                    options.replace("password=", "password=wrong"), options.replaceAll("ca=\\S+", "ca=" + stranger))) {
                reconnect(driver, wrong);
                assertThat(driver.attempt("put @ 1")).startsWith("error failed");
            }
            driver.whileCutOff(() -> {
                reconnect(driver, options);
                assertThat(driver.attempt("put @ 1")).startsWith("error failed");
            });
            assertThat(operator.version(driver.name())).isZero();
        });
    }

    @Test
    void aClientReportsEachOutageOnceWithItsCauseAndThenItsRecovery() {
        Path stranger =
                TestAuthority.in(folder.resolve("strangers"), "strangers").certificate();
        String options = cluster.options(1, TTL_SECONDS);
        drivers.each(driver -> {
            operator.createTopic(driver.name());
            driver.call("consume @ @ @");
            driver.steerTo(cluster.primary.leader());
            assertThat(driver.logged(OUTAGE)).as("while one member responds").isEmpty();

            driver.disconnect();
            driver.whileCutOff(() -> {
                reconnect(driver, options);
                driver.call("consume @ @ @");
                driver.awaitLog(OUTAGE);
                assertThat(driver.attempt("get @")).startsWith("error");
            });
            operator.publish(driver.name(), List.of("later"));
            driver.awaitEvent("@", "message later 1");
            driver.awaitLog(RECOVERY);
            assertThat(driver.logged(OUTAGE)).singleElement(STRING).containsIgnoringCase("refused");
            assertThat(driver.logged(RECOVERY)).hasSize(1);

            reconnect(driver, options.replaceAll("ca=\\S+", "ca=" + stranger));
            driver.call("consume @ @ @");
            Driver.await("the second report", () -> driver.logged(OUTAGE).size() == 2);
            assertThat(driver.logged(OUTAGE).getLast()).containsPattern("(?i)certific|handshake");
        });
    }

    @Test
    @Tag("thorough")
    void keysAreWrittenListedAndWatched() {
        drivers.each(driver -> {
            long first = driver.number("put @/b 1");
            driver.call("put @0 outside");
            long second = driver.number("put @/a 2");
            assertThat(driver.call("get @/a")).isEqualTo("2");
            assertThat(driver.call("list @/")).isEqualTo("@/a=2 @/b=1".replace("@", driver.name()));
            driver.call("watch @ @/ " + first);
            driver.call("delete @/a");
            assertThat(driver.call("get @/a")).isEmpty();
            driver.awaitEvent("@", "delete @/a \\d+");
            assertThat(driver.events("@")).hasSize(3).startsWith("put @/b 1 " + first, "put @/a 2 " + second);
        });
    }

    @Test
    @Tag("thorough")
    void competingTransactionsLoseNoUpdate() {
        drivers.each(driver -> IntStream.range(0, 3).forEach(_ -> driver.call("add shared 1")));
        assertThat(operator.value("shared"))
                .isEqualTo(Integer.toString(3 * drivers.all().size()));
    }

    @Test
    void aWatchResumesWhereItWasAndReportsACompaction() {
        drivers.each(driver -> {
            driver.call("watch @ @ " + operator.put(driver.name(), "1"));
            driver.awaitEvent("@", "put @ 1 .*");
            driver.whileCutOff(() -> List.of("2", "3").forEach(each -> operator.put(driver.name(), each)));
            driver.awaitEvent("@", "put @ 3 .*");
        });
        // One compaction hits all watches, so all clients must be cut off before it.
        var compaction = new Phaser() {
            @Override
            protected boolean onAdvance(int phase, int parties) {
                operator.althing().kv().compact(operator.put("any", "1")).await();
                awaitApplied();
                return true;
            }
        };
        drivers.each(_ -> compaction.register());
        drivers.each(driver -> {
            driver.whileCutOff(() -> {
                operator.put(driver.name(), "missed");
                compaction.arriveAndAwaitAdvance();
            });
            driver.awaitEvent("@", "compacted");
            assertThat(driver.events("@"))
                    .map(each -> each.replaceAll(" \\d+$", ""))
                    .containsExactly("put @ 1", "put @ 2", "put @ 3", "compacted");
        });
    }

    private static void awaitApplied() {
        long revision = operator.put("any", "2");
        Driver.await(
                "all members have applied the log",
                () -> IntStream.range(0, 3)
                        .allMatch(i -> cluster.primary.member(i).store().revision() >= revision));
    }

    @Test
    @Tag("thorough")
    void aWaiterGetsTheLockWithAHigherTokenAndClosingReleasesIt() {
        drivers.each(driver -> {
            Grant other =
                    operator.althing().locks().lock(driver.name()).acquire().await();
            assertThat(driver.call("trylock @ @")).isEmpty();
            driver.send("lock @ @");
            Driver.await("the driver waits", () -> operator.lock(driver.name()).waitingTotal() == 1);
            driver.whileCutOff(other::close);
            long token = Long.parseLong(driver.result());
            assertThat(token).isGreaterThan(other.token());
            assertThat(driver.call("trylock @second @")).isEmpty();
            driver.call("stop @");
            assertThat(driver.number("lock @again @")).isGreaterThan(token);
            assertThat(driver.events("@")).isEmpty();
            driver.disconnect();
            awaitFree(driver);
        });
    }

    /// Waits for a release, but not until the session would expire.
    private static void awaitFree(Driver driver) {
        Polling.await(
                "the lock is free",
                Duration.ofSeconds(TTL_SECONDS / 2),
                () -> operator.lock(driver.name()).holdersTotal() == 0);
    }

    @Test
    @Tag("thorough")
    void candidatesLeadOneAfterTheOther() {
        var tokens = new CopyOnWriteArrayList<Long>();
        drivers.each(driver -> {
            assertThat(driver.call("leader @")).isEmpty();
            tokens.add(driver.number("campaign @ shared @"));
            assertThat(driver.call("leader shared")).isEqualTo(driver.name());
            driver.call("stop @");
        });
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aPausedHolderNoticesItsLossesAndItsLateStepHasNoEffect() {
        Althing althing = operator.althing();
        drivers.each(driver -> {
            String name = driver.name();
            operator.createTopic(name);
            reconnect(driver, cluster.options(TIMEOUT_SECONDS, 10));
            long token = driver.number("lock @lock @");
            driver.call("campaign @election @ me");
            driver.call("register @instance @ host 80");
            driver.call("process @steps @ @");
            driver.call("publish @ hold");
            driver.awaitEvent("@steps", "holding hold");

            driver.signal("STOP");
            try (Grant next = althing.locks().lock(name).acquire().await()) {
                assertThat(next.token()).isGreaterThan(token);
                Driver.await(
                        "the instance has expired",
                        () -> althing.services().instances(name).await().isEmpty());
                Driver.await("another consumer has acknowledged the message", () -> {
                    var taken = althing.topic(name)
                            .take(name, 1, Duration.ofSeconds(5))
                            .await();
                    return !taken.isEmpty()
                            && althing.topic(name).acknowledge(name, taken).await() >= 0;
                });
                driver.send("held @lock");
                driver.signal("CONT");
                assertThat(driver.result()).isEqualTo("false");
                driver.awaitEvent("@lock", "lost");
                driver.awaitEvent("@election", "lost");
            }
            assertThat(driver.number("lock @again @")).isGreaterThan(token);
            Driver.await(
                    "the instance is back",
                    () -> althing.services().instances(name).await().size() == 1);
            driver.call("proceed");
            driver.call("publish @ later");
            operator.checkSteps(name, List.of("later"));

            var admin = althing.coordinationAdmin();
            var holder =
                    admin.resource(ResourceKind.LOCK, name).await().holders().getFirst();
            admin.forceRelease(ResourceKind.LOCK, name, holder).await();
            driver.awaitEvent("@again", "lost");
        });
    }

    @Test
    @Tag("thorough")
    void aFollowerOfAConfigurationIsListedAndStartsFromItsCopy() {
        drivers.each(driver -> {
            String follow = " @ settings @ " + folder.resolve(driver.name());
            operator.release(driver.name(), "old");
            driver.call("follow @first" + follow);
            driver.awaitState("@first", "config old");
            operator.release(driver.name(), "saved");
            driver.awaitState("@first", "config saved");
            operator.awaitListed(driver.name());
            driver.disconnect();
            operator.release(driver.name(), "new");
            driver.whileCutOff(() -> {
                reconnect(driver, cluster.options(TIMEOUT_SECONDS, TTL_SECONDS));
                driver.call("follow @second" + follow);
                driver.awaitState("@second", "config saved");
            });
            driver.awaitState("@second", "config new");
        });
    }

    @Test
    @Tag("thorough")
    void instancesAppearAndDisappear() {
        drivers.each(driver -> {
            driver.call("discover @view @");
            driver.awaitState("@view", "instances");
            driver.call("register @a @ a 80");
            driver.call("register @b @ b 81");
            var other = operator.althing().services().register(InstanceOptions.of(driver.name(), "c", 82));
            driver.awaitState("@view", "instances a:80 b:81 c:82");
            driver.call("stop @a");
            driver.awaitState("@view", "instances b:81 c:82");
            driver.whileCutOff(other::close);
            driver.awaitState("@view", "instances b:81");
        });
    }

    @Test
    @Tag("thorough")
    void aMessageIsDeliveredUntilItIsAcknowledged() {
        drivers.each(driver -> {
            operator.createTopic(driver.name());
            driver.call("consume @ @ @");
            driver.call("publish @ plain");
            driver.call("publish @ flaky");
            driver.awaitEvent("@", "message flaky 2");
            driver.awaitEvent("@", "message plain 1");
            Driver.await("all messages are acknowledged", () -> operator.isConsumed(driver.name()));
            assertThat(driver.events("@"))
                    .containsExactlyInAnyOrder("message plain 1", "message flaky 1", "message flaky 2");
        });
    }

    @Test
    @Tag("thorough")
    void aParticipantAtAFollowerAppliesEachCallOnceThroughItsBarrier() throws Exception {
        DatabaseKind.missing(DatabaseKind.POSTGRESQL).ifPresent(Assumptions::abort);
        ForeignPrograms.pythonWith("pg8000");
        try (var database = DatabaseServer.start(DatabaseKind.POSTGRESQL);
                var connection = DriverManager.getConnection(database.url());
                var sql = connection.createStatement()) {
            sql.execute("CREATE TABLE effects (saga TEXT, action TEXT, position SERIAL)");
            String url = database.url().replaceAll(".*//(.*)\\?user=(.*)", "postgres://$2@$1?sslmode=disable");
            drivers.each(driver -> {
                driver.connect(cluster.oneFollower(), cluster.options(TIMEOUT_SECONDS, TTL_SECONDS));
                // PostgreSQL can fail when two sessions create the same table at once.
                synchronized (database) {
                    driver.call("participate @ @ " + url);
                }
                driver.call("saga @-good @ flaky ship");
                driver.call("saga @-bad @ pay refuse ship");
                assertThat(driver.call("outcome @-good")).isEqualTo("committed");
                assertThat(driver.call("outcome @-bad")).isEqualTo("rolled-back");
                assertThat(driver.events("@"))
                        .containsSubsequence("call @-good flaky @-good", "call @-good flaky @-good");
                assertThat(effects(connection, driver.name() + "-good")).isEqualTo("flaky ship");
                assertThat(effects(connection, driver.name() + "-bad")).isEqualTo("pay undo-pay");
            });
        }
    }

    private static String effects(Connection connection, String saga) throws SQLException {
        try (var query = connection.prepareStatement(
                "SELECT string_agg(action, ' ' ORDER BY position) FROM effects WHERE saga = ?")) {
            query.setString(1, saga);
            var rows = query.executeQuery();
            rows.next();
            return rows.getString(1);
        }
    }

    @Test
    void aRequestWhoseResponseIsLostTakesEffectOnce() {
        drivers.each(driver -> {
            String name = driver.name();
            operator.createTopic(name);
            assertThat(driver.loseResponse("put @ 1", () -> operator.version(name) > 0))
                    .matches("(ok|error unknown) .*");
            assertThat(driver.loseResponse("add @/sum 5", () -> operator.version(name + "/sum") > 0))
                    .isEqualTo("ok 5");
            assertThat(operator.version(name)).as("puts").isOne();
            assertThat(operator.version(name + "/sum")).as("commits").isOne();

            assertThat(driver.loseResponse("lock @ @", () -> operator.lock(name).holdersTotal() > 0))
                    .isEqualTo("ok " + operator.lock(name).holders().getFirst().token());
            assertThat(driver.loseResponse("stop @", () -> operator.lock(name).holdersTotal() == 0))
                    .isEqualTo("ok");
            assertThat(driver.loseResponse("saga @ @ ship", () -> operator.hasSaga(name)))
                    .isEqualTo("ok");

            assertThat(driver.loseResponse(
                            "publish @ order", () -> !operator.messages(name).isEmpty()))
                    .isEqualTo("ok");
            assertThat(operator.messages(name)).containsExactly("order");
            driver.loseResponse("process @steps @ @", () -> operator.isProcessed(name, "order"));
            driver.call("publish @ later");
            operator.checkSteps(name, List.of("order", "later"));
            Driver.await("the steps have acknowledged their messages", () -> operator.isConsumed(name));
        });
    }

    /// Two tokens in a row outlast the TTL, so the sessions survive only through their heartbeats.
    @Test
    @Tag("thorough")
    void anApplicationAtAFollowerSurvivesTheExpiryOfItsToken() {
        drivers.each(driver -> driver.connect(cluster.oneFollower(), cluster.options(TIMEOUT_SECONDS, 18)));
        var applications = startApplications();
        cluster.awaitExpiryOfTokens();
        cluster.awaitExpiryOfTokens();
        drivers.each(driver -> operator.awaitListed(driver.name()));
        drivers.each(driver -> applications.get(driver).check(operator));
    }

    @Test
    void anApplicationSurvivesAKilledLeader() {
        drivers.each(driver -> driver.steerTo(cluster.primary.leader()));
        try {
            checkApplicationsSurvive(() -> {
                cluster.primary.kill(cluster.primary.leader());
                cluster.primary.leader();
            });
        } finally {
            cluster.primary.startAll();
        }
    }

    @Test
    @Tag("thorough")
    void anApplicationSurvivesARestartOfAllMembers() {
        checkApplicationsSurvive(() -> {
            IntStream.range(0, 3).forEach(cluster.primary::kill);
            cluster.primary.startAll();
        });
    }

    /// Runs last, because the primary retires.
    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("thorough")
    void anApplicationSurvivesASwitchToTheStandby() {
        cluster.startStandby();
        checkApplicationsSurvive(cluster::switchToStandby);
    }

    private static Map<Driver, Application> startApplications() {
        var applications = new ConcurrentHashMap<Driver, Application>();
        drivers.each(driver -> applications.put(driver, new Application(driver, operator, folder)));
        drivers.each(driver -> applications.get(driver).check(operator));
        return applications;
    }

    private static void checkApplicationsSurvive(Runnable fault) {
        var applications = startApplications();
        operator.althing().close();
        var running = CompletableFuture.runAsync(fault, Thread.ofPlatform()::start);
        drivers.each(driver -> Polling.isTrueWithin(Driver.LIMIT, WRITE_PAUSE, () -> {
            applications.get(driver).write();
            return running.isDone();
        }));
        try {
            running.join();
        } finally {
            operator = new Operator(cluster.connectAsRoot());
        }
        drivers.each(driver -> applications.get(driver).check(operator));
    }
}
