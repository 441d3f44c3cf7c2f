package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Redis' transactions and stored scripts reveal nothing of a team to other users.
@Timeout(120)
class RedisTeamsTest {
    private static final int SHARED_GROUPS = 1 << 14;

    private static SecuredCluster cluster;
    private static CliRunner ctl;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster("--unsafe-no-fsync=true");
        ctl = CliRunner.of(cluster.members)
                .with("ALTHING_PASSWORD", Client.PASSWORD)
                .as("root");
        List.of("team add bank", "team add shop").forEach(RedisTeamsTest::ok);
        for (Client client : List.of(Client.BANK, Client.SHOP_WRITER)) {
            ok("user add " + client.user + ":" + Client.PASSWORD);
            ok("user grant-role " + client.user + " " + client.role());
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void ok(String command) {
        assertThat(ctl.run(command.split(" ")).code()).as(command).isZero();
    }

    private static String send(Client client, String commands) throws IOException {
        return new RedisWire(cluster.port("redis")).send(commands, client).text();
    }

    /// Returns a name with this prefix whose hash puts it into the same shared group as a key.
    private static String colliding(String prefix, String key) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> prefix + i)
                .filter(name -> groupOf(name) == groupOf(key))
                .findFirst()
                .orElseThrow();
    }

    private static int groupOf(String name) {
        return RedisKey.of(0, Bytes.utf8(name)).bucket() % SHARED_GROUPS;
    }

    private interface Action {
        void run() throws IOException;
    }

    private static boolean aborts(Client watcher, String key, Action meanwhile) throws IOException {
        try (var connection = new RespClient(cluster.port("redis"))) {
            connection.call("AUTH", watcher.user, Client.PASSWORD);
            assertThat(connection.run("WATCH " + key)).isEqualTo("+OK");
            meanwhile.run();
            connection.run("MULTI");
            assertThat(connection.run("SET " + key + " a")).isEqualTo("+QUEUED");
            boolean isAborted = !connection.run("EXEC").contains("OK");
            connection.run("DEL " + key);
            return isAborted;
        }
    }

    private static Action deletion(Client client, String key) {
        return () -> assertThat(send(client, "SET " + key + " a ; DEL " + key)).isEqualTo(":1");
    }

    @Test
    void onlyADeletionInTheSameTeamAbortsATransaction() throws IOException {
        for (String form : List.of("", "{", "redisson_lock_queue:{", "redisson_countdownlatch__channel__{")) {
            String own = form + "shop:a";
            String ofBank = colliding(form + "bank:", own);
            String ofRoot = colliding("root", own);

            assertThat(aborts(Client.SHOP_WRITER, own, deletion(Client.BANK, ofBank)))
                    .as(ofBank)
                    .isFalse();
            assertThat(aborts(Client.SHOP_WRITER, own, deletion(Client.VICTIM, ofRoot)))
                    .as(ofRoot)
                    .isFalse();
            assertThat(aborts(Client.VICTIM, ofRoot, deletion(Client.SHOP_WRITER, own)))
                    .as(own)
                    .isFalse();
            assertThat(aborts(Client.SHOP_WRITER, own, deletion(Client.VICTIM, own)))
                    .as(own)
                    .isTrue();
            assertThat(aborts(Client.VICTIM, own, deletion(Client.SHOP_WRITER, own)))
                    .as(own)
                    .isTrue();
        }
    }

    @Test
    void aDeletionIsNoticedAlthoughItsTeamIsAddedOrDeletedAfterwards() throws IOException {
        for (String command : List.of("team add late", "team delete late --yes")) {
            assertThat(aborts(Client.VICTIM, "late:a", () -> {
                        deletion(Client.VICTIM, "late:a").run();
                        ok(command);
                    }))
                    .as(command)
                    .isTrue();
        }
    }

    @Test
    void aTeamLosesTheKeysThatVersion11LetAllTeamsRead() throws IOException {
        send(Client.VICTIM, "MSET test1 secret test2 secret");
        assertThat(send(Client.BANK, "GET test1")).startsWith("-NOPERM");

        ok("role grant-permission bank:admin read redis/keys/test1");
        ok("role grant-permission bank:admin read redis/keys/test2 --feature redis");

        Polling.await(
                "the revocation",
                () -> !cluster.store().auth().role("bank:admin").has(KeyRange.single(Bytes.utf8("redis/keys/test1"))));
        assertThat(send(Client.BANK, "GET test1")).startsWith("-NOPERM");
        assertThat(send(Client.BANK, "GET test2")).contains("secret");
    }

    @Test
    void theScriptsOfATeamAreHiddenFromAllOtherUsers() throws IOException {
        String sha = "ac5345cbbda9b1723fc5ec70c55b1ba4006084f7";
        assertThat(send(Client.BANK, "SCRIPT LOAD return('secret') ; EVALSHA " + sha + " 0"))
                .contains("secret");

        for (Client client : List.of(Client.OTHER_TEAM, Client.SHOP_WRITER)) {
            for (String digest : List.of(sha, "bank:" + sha, "BANK:" + sha)) {
                assertThat(send(client, "EVALSHA " + digest + " 0")).startsWith("-NOSCRIPT");
                assertThat(send(client, "SCRIPT EXISTS " + digest)).contains(":0");
            }
        }
    }

    private static RespClient subscriber(Client client) throws IOException {
        var connection = new RespClient(cluster.port("redis"));
        connection.call("AUTH", client.user, Client.PASSWORD);
        assertThat(connection.run("SUBSCRIBE __keyevent@5__:set")).contains("subscribe");
        assertThat(connection.run("PSUBSCRIBE __keyspace@5__:*")).contains("subscribe");
        return connection;
    }

    private static void assertNextEvent(RespClient subscriber, String key) throws IOException {
        assertThat(subscriber.read()).endsWith("$__keyspace@5__:" + key + ", $set]");
        assertThat(subscriber.read()).endsWith("$__keyevent@5__:set, $" + key + "]");
    }

    @Test
    void eachTeamHasItsOwnNotificationsAndSeesOnlyThoseOfItsKeys() throws IOException {
        String set = "CONFIG SET notify-keyspace-events ";
        String get = "CONFIG GET notify-keyspace-events";
        try (var bank = subscriber(Client.BANK);
                var shop = subscriber(Client.SHOP_WRITER);
                var other = subscriber(Client.OTHER_TEAM)) {
            assertThat(send(Client.BANK, set + "KE$ ; " + get)).endsWith("$$KE]");
            assertThat(send(Client.SHOP_WRITER, get + " ; SELECT 5 ; SET shop:early a ; " + get))
                    .endsWith(", $]");
            assertThat(send(Client.WITHOUT_RIGHTS, set + "KE$")).startsWith("-NOPERM");
            assertThat(send(Client.OTHER_TEAM, set + "KE$")).isEqualTo("+OK");
            assertThat(send(Client.OTHER_TEAM, set + "K"))
                    .as("others may need the flags")
                    .startsWith("-NOPERM");
            send(Client.SHOP_WRITER, "SELECT 5 ; SET shop:unannounced a ; " + set + "KE$");
            assertThat(send(Client.SHOP_WRITER, "PUBLISH __keyevent@5__:set bank:forged"))
                    .startsWith("-NOPERM");

            send(
                    Client.VICTIM,
                    "SELECT 5 ; MSET hidden a bank:a a shop:a a other a ; PUBLISH __keyevent@5__:set hidden");
            assertThat(send(Client.SHOP_WRITER, set)).isEqualTo("+OK");
            send(Client.VICTIM, "SELECT 5 ; MSET bank:b a other2 a ; " + set);

            assertNextEvent(shop, "shop:a");
            assertNextEvent(bank, "bank:a");
            assertNextEvent(bank, "bank:b");
            assertNextEvent(other, "other");
            assertNextEvent(other, "other2");
        }
    }

    @Test
    void aUserWhoMayNotReadAChannelCountsOnlyTheSubscriptionsOfItsTeamOrItsOwn() throws IOException {
        String channel = "__keyevent@6__:del";
        try (var bank = new RespClient(cluster.port("redis"));
                var root = new RespClient(cluster.port("redis"));
                var narrow = new RespClient(cluster.port("redis"))) {
            bank.call("AUTH", Client.BANK.user, Client.PASSWORD);
            root.call("AUTH", Client.VICTIM.user, Client.PASSWORD);
            narrow.call("AUTH", Client.WITHOUT_RIGHTS.user, Client.PASSWORD);
            for (RespClient each : List.of(bank, root, narrow)) {
                assertThat(each.run("SUBSCRIBE " + channel)).contains("subscribe");
            }

            assertThat(send(Client.BANK, "PUBSUB NUMSUB " + channel)).endsWith(":1]");
            assertThat(send(Client.WITHOUT_RIGHTS, "PUBSUB NUMSUB " + channel)).endsWith(":1]");
            assertThat(send(Client.SHOP_WRITER, "PUBSUB NUMSUB " + channel)).endsWith(":0]");
            assertThat(send(Client.VICTIM, "PUBSUB NUMSUB " + channel)).endsWith(":3]");
        }
    }

    @Test
    void optionsThatNameKeysAndTheStatisticsRevealNothingOfAnotherTeam() throws IOException {
        send(Client.BANK, "SET bank:1 secret");
        for (String options : List.of("GET bank:*", "BY bank:*", "STORE bank:sorted")) {
            assertThat(send(Client.SHOP_WRITER, "RPUSH shop:list 1 ; SORT shop:list " + options))
                    .startsWith("-NOPERM");
        }
        assertThat(send(Client.SHOP_WRITER, "INFO all"))
                .contains("used_memory:0")
                .doesNotContain("cmdstat_", "db0:");
    }
}
