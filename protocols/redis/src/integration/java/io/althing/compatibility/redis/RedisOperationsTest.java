package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Outcome;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members that are set up for one test, or that it harms.
@Tag("extended")
class RedisOperationsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void oldVersionsAreCompactedWithoutARequest() throws IOException {
        try (var cluster = TestCluster.inJvm(1, "--feature-quota-bytes=redis=1000000")
                        .withProtocols("redis")
                        .startAll();
                var client = new RespClient(cluster.protocolPort(0, "redis"))) {
            for (int i = 0; i < 30; i++) {
                client.call("SET", "k", i + "x".repeat(100_000));
            }
            Polling.await(
                    "a compaction",
                    LIMIT,
                    () -> cluster.member(0).store().usage().all().stream()
                            .allMatch(usage -> usage.oldBytes() < 1_000_000));
            assertThat(cluster.member(0).store().compactedRevision())
                    .as("the history of etcd's keys")
                    .isEqualTo(-1);
            assertThat(client.run("GET k")).startsWith("$29x");
        }
    }

    @Test
    void aUserGetsOnlyTheMessagesThatItMayReadAndIsDisconnectedWhenItLosesAChannel() throws Exception {
        var channels = KeyRange.prefix(Bytes.utf8("redis/channels/shop"));
        try (var cluster = TestCluster.inJvm(1, "--bcrypt-cost=4")
                        .withProtocols("redis")
                        .startAll();
                var root = new RespClient(cluster.protocolPort(0, "redis"));
                var shop = new RespClient(cluster.protocolPort(0, "redis"))) {
            // A connection that begins with silence is closed.
            root.run("RESET");
            shop.run("RESET");
            try (var althing = cluster.connect()) {
                althing.access().addUser("root", "secret").await();
                althing.access().addUser("shop", "secret").await();
            }
            change(cluster, new AuthChange.AddRole("shop"));
            change(cluster, new AuthChange.GrantRole("shop", "shop"));
            change(cluster, new AuthChange.GrantRole("root", "root"));
            change(
                    cluster,
                    new AuthChange.GrantPermission("shop", new RangePermission(RangePermission.Access.READ, channels)));
            change(
                    cluster,
                    new AuthChange.GrantPermission(
                            "shop",
                            new RangePermission(
                                    RangePermission.Access.READ_WRITE,
                                    KeyRange.prefix(Bytes.utf8("redis/keys/shop")))));
            change(cluster, new AuthChange.Enable(Bytes.utf8("the key of tokens")));
            assertThat(root.run("AUTH root:secret")).isEqualTo("+OK");
            assertThat(shop.run("HELLO 3 AUTH shop wrong")).startsWith("-WRONGPASS");
            assertThat(shop.run("HELLO 3 AUTH shop secret")).contains("$proto, :3");
            assertThat(shop.call("EVAL", "return redis.call('incr', 'shop-id')", "0"))
                    .isEqualTo(":1");
            assertThat(shop.run("PUBLISH shop-a 1")).startsWith("-NOPERM");
            shop.run("SUBSCRIBE shop-a");
            shop.run("PSUBSCRIBE *");

            root.run("PUBLISH bank 1");
            root.run("PUBLISH shop-b 2");
            assertThat(shop.read()).isEqualTo(">[$pmessage, $*, $shop-b, $2]");
            change(cluster, new AuthChange.RevokePermission("shop", channels));
            assertThatThrownBy(shop::read).isInstanceOf(EOFException.class);

            guessARememberedPassword(cluster);
            outliveTheUser(cluster);
        }
    }

    /// A delayed address learns nothing from a password that another one has given.
    private static void guessARememberedPassword(TestCluster cluster) throws IOException {
        var socket = new Socket();
        try {
            socket.bind(new InetSocketAddress("127.0.0.2", 0));
        } catch (BindException _) {
            // This system has only one address on loopback.
            socket.close();
            return;
        }
        socket.connect(new InetSocketAddress("127.0.0.1", cluster.protocolPort(0, "redis")));
        try (var guesser = new RespClient(socket)) {
            // On a busy machine the delay can end between the two.
            Polling.await(
                    "the right password is delayed",
                    LIMIT,
                    () -> RedisProtocolTest.reply(guesser, "AUTH root wrong").contains("too many")
                            && RedisProtocolTest.reply(guesser, "AUTH root secret")
                                    .contains("too many"));
        }
    }

    private static void outliveTheUser(TestCluster cluster) throws IOException {
        try (var idle = new RespClient(cluster.protocolPort(0, "redis"))) {
            assertThat(idle.run("AUTH shop secret")).isEqualTo("+OK");
            change(cluster, new AuthChange.DeleteUser("shop"));
            change(cluster, new AuthChange.AddUser("shop", ""));
            change(cluster, new AuthChange.GrantRole("shop", "shop"));
            assertThat(idle.run("GET shop-id")).startsWith("-NOAUTH");
        }
    }

    private static void change(TestCluster cluster, AuthChange change) {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        cluster.member(0).write(change.onBehalfOf(Caller.of("root")), outcome::complete);
        assertThat(outcome.join() instanceof Outcome.Answered<CommandResult>(CommandResult.Done _))
                .as("%s", outcome.join())
                .isTrue();
    }

    @Test
    void anAcceptedJumpOfTheClocksEndsKeysWithADateButNoTimeToLive() throws IOException {
        try (var cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
                var client = new RespClient(cluster.protocolPort(0, "redis"))) {
            var member = cluster.member(0);
            Polling.await(
                    "the level rises", LIMIT, () -> member.store().membership().featureLevel() >= FeatureLevel.SECOND);
            client.run("SET kept a");
            long hourMillis = Duration.ofHours(1).toMillis();
            long nowMillis = member.clusterClock().millis();
            client.run("SET lock a NX PX " + hourMillis);
            client.run("SET today a PXAT " + (nowMillis + hourMillis));
            client.run("SET later a PXAT " + (nowMillis + 26 * hourMillis));

            cluster.shiftClock(0, Duration.ofDays(1));
            member.write(new Command.AcceptClockJump(Long.MAX_VALUE), outcome -> {});

            Polling.await("the controller deletes a key", LIMIT, () -> cluster.metric(0, "althing_redis_keys") == 3);
            assertThat(client.run("EXISTS today")).isEqualTo(":0");
            assertThat(client.run("SET lock b NX PX 1000")).isEqualTo("$-1");
            assertThat(number(client, "PTTL lock")).isBetween(hourMillis / 2, hourMillis);
            assertThat(number(client, "PEXPIRETIME lock") - nowMillis)
                    .isBetween(24 * hourMillis + hourMillis / 2, 26 * hourMillis);
            assertThat(number(client, "PTTL later")).isBetween(hourMillis, 2 * hourMillis + 1_000);
            assertThat(number(client, "PEXPIRETIME later")).isEqualTo(nowMillis + 26 * hourMillis);
            assertThat(client.run("PEXPIRE later " + hourMillis + " GT")).isEqualTo(":0");
            assertThat(client.run("PEXPIREAT lock " + (nowMillis + 24 * hourMillis + 1) + " GT"))
                    .isEqualTo(":0");

            client.run("PEXPIRE lock 1");
            Polling.await("a time to live still ends", LIMIT, () -> cluster.metric(0, "althing_redis_keys") == 2);
        }
    }

    private static long number(RespClient client, String command) throws IOException {
        return Long.parseLong(client.run(command).substring(1));
    }

    @Test
    void aLockOutlastsAJumpOfAllClocksAndAMemberThatIsCutOffServesNothing() throws IOException {
        try (var cluster = TestCluster.inJvm(3).withProtocols("redis").startAll()) {
            int leader = cluster.leader();
            try (var old = new RespClient(cluster.protocolPort(leader, "redis"));
                    var subscriber = new RespClient(cluster.protocolPort(leader, "redis"));
                    var other = new RespClient(cluster.protocolPort((leader + 1) % 3, "redis"))) {
                subscriber.run("SUBSCRIBE unlocked");
                assertThat(old.run("SET lock a NX PX 300000")).isEqualTo("+OK");
                IntStream.range(0, 3).forEach(member -> cluster.shiftClock(member, Duration.ofHours(1)));
                Polling.await(
                        "the jump is noticed",
                        LIMIT,
                        () -> cluster.member(leader).clockStatus().behindMillis() > 0);
                cluster.cut(leader);
                old.send("GET lock\r\n");
                cluster.leader();
                assertThat(other.run("SET lock b NX PX 300000")).isEqualTo("$-1");
                // This one lasts beyond the moment at which the cluster takes the jump.
                other.run("SET long b PX 3000000");
                assertThat(Long.parseLong(other.run("PTTL long").substring(1))).isBetween(2_900_000L, 3_000_000L);
                assertThat(old.read()).startsWith("-TRYAGAIN");
                assertThatThrownBy(subscriber::read).isInstanceOf(EOFException.class);
            }
        }
    }
}
