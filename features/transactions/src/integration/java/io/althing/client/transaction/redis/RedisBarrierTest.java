package io.althing.client.transaction.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Call.Direction;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import io.althing.testkit.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.embedded.RedisServer;

@Timeout(60)
@Tag("extended")
class RedisBarrierTest {
    /// Takes from a stock of 10, or gives back.
    private static final String TAKE = """
        if tonumber(redis.call('GET', KEYS[1])) < tonumber(ARGV[1]) then
            return refused('sold out')
        end
        return redis.call('DECRBY', KEYS[1], ARGV[1])
        """;

    private static RedisServer server;
    private static RedisClient redis;

    private final RedisBarrier barrier = new RedisBarrier(redis::eval);

    @BeforeAll
    static void start() throws IOException {
        int port = FreePorts.take(1).getFirst();
        server = RedisServer.newRedisServer()
                .port(port)
                .setting("bind 127.0.0.1")
                .setting("save \"\"")
                .build();
        server.start();
        redis = RedisClient.builder()
                .hostAndPort("127.0.0.1", port)
                .clientConfig(
                        DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())
                .build();
    }

    @AfterAll
    static void stop() throws IOException {
        redis.close();
        server.stop();
    }

    @BeforeEach
    void fill() {
        redis.flushAll();
        redis.set("stock:42", "10");
    }

    private static Call saga(Direction direction) {
        return Call.of("order-17", "stock", TransactionKind.SAGA, direction);
    }

    private static Call tcc(Direction direction) {
        return Call.of("order-17", "stock", TransactionKind.TCC, direction);
    }

    private Reply take(Call call, int pieces) throws Exception {
        return barrier.run(call, TAKE, List.of("stock:42"), List.of(Integer.toString(pieces)));
    }

    private static int stock() {
        return Integer.parseInt(redis.get("stock:42"));
    }

    @Test
    void aRepeatedCallHasNoEffectAndTheSameReply() throws Exception {
        assertThat(take(saga(Direction.FORWARD), 3)).isEqualTo(Reply.done("7"));
        assertThat(take(saga(Direction.FORWARD), 3)).isEqualTo(Reply.done("7"));
        assertThat(stock()).isEqualTo(7);
        assertThat(take(saga(Direction.BACKWARD), -3)).isEqualTo(Reply.done("10"));
        assertThat(take(saga(Direction.BACKWARD), -3).outcome()).isEqualTo(Reply.Outcome.DONE);
        assertThat(stock()).isEqualTo(10);
        assertThat(take(saga(Direction.FORWARD), 3).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(stock()).isEqualTo(10);
    }

    @Test
    void anUndoBeforeTheWorkHasNoEffectAndTheLateWorkIsRefused() throws Exception {
        assertThat(take(tcc(Direction.BACKWARD), -3)).isEqualTo(Reply.done());
        assertThat(take(tcc(Direction.TRY), 3).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(stock()).isEqualTo(10);
    }

    @Test
    void aSecondRunOfAnIdUndoesOnlyItsOwnWork() throws Exception {
        take(saga(Direction.FORWARD).beganMillis(1), 3);
        assertThat(take(saga(Direction.FORWARD).beganMillis(2), 3)).isEqualTo(Reply.done("7"));
        assertThat(take(saga(Direction.BACKWARD).beganMillis(2), -3)).isEqualTo(Reply.done());
        assertThat(take(saga(Direction.FORWARD).beganMillis(3), 3)).isEqualTo(Reply.done("7"));
        assertThat(take(saga(Direction.BACKWARD).beganMillis(1), -3)).isEqualTo(Reply.done("10"));
    }

    @Test
    void aSecondRunCannotCancelWhatWasConfirmed() throws Exception {
        take(tcc(Direction.TRY), 3);
        take(tcc(Direction.FORWARD), 1);
        assertThat(take(tcc(Direction.BACKWARD), -3)).isEqualTo(Reply.done());
        assertThat(stock()).isEqualTo(6);
    }

    @Test
    void aRefusedStepStaysRefusedAndIsNotUndone() throws Exception {
        assertThat(take(saga(Direction.FORWARD), 11)).isEqualTo(Reply.refused("sold out"));
        assertThat(take(saga(Direction.FORWARD), 1)).isEqualTo(Reply.refused("sold out"));
        assertThat(take(saga(Direction.BACKWARD), -11)).isEqualTo(Reply.done());
        assertThat(stock()).isEqualTo(10);
    }

    /// A decision to commit is final, so the cluster repeats the call.
    @Test
    void aRefusedConfirmCanSucceedLater() throws Exception {
        assertThat(take(tcc(Direction.TRY), 3)).isEqualTo(Reply.done("7"));
        assertThat(take(tcc(Direction.FORWARD), 8).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(take(tcc(Direction.FORWARD), 1)).isEqualTo(Reply.done("6"));
    }

    /// A cluster of Redis runs a script only if all its keys have the same hash slot.
    @Test
    void theEntryIsInTheHashSlotOfTheWorkAndExpires() throws Exception {
        take(saga(Direction.FORWARD), 1);
        assertThat(redis.keys("*")).containsExactlyInAnyOrder("stock:42", "{stock:42}:althing:order-17:stock");
        assertThat(redis.ttl("{stock:42}:althing:order-17:stock"))
                .isPositive()
                .isLessThanOrEqualTo(Duration.ofDays(7).toSeconds());
        redis.set("{shop}:stock", "10");
        barrier.run(saga(Direction.FORWARD), TAKE, List.of("{shop}:stock"), List.of("1"));
        assertThat(redis.exists("{shop}:althing:order-17:stock")).isTrue();
    }

    @Test
    void afterAnErrorTheCallCanSucceed() throws Exception {
        assertThatThrownBy(() -> barrier.run(saga(Direction.FORWARD), "error('a bug')", List.of("stock:42"), List.of()))
                .hasMessageContaining("a bug");
        assertThat(take(saga(Direction.FORWARD), 1)).isEqualTo(Reply.done("9"));
    }

    @Test
    void aWorkWithoutKeysAndACheckAreMisused() {
        assertThatThrownBy(() -> barrier.run(saga(Direction.FORWARD), "", List.of(), List.of()))
                .hasMessageContaining("needs a key");
        assertThatThrownBy(() -> take(saga(Direction.CHECK), 1)).hasMessageContaining("cannot answer");
    }

    @Test
    void aConfirmHasNoEffectUnlessItsTryHasSucceeded() throws Exception {
        assertThat(take(tcc(Direction.FORWARD), 1).reason()).contains("no successful try");
        take(tcc(Direction.TRY), 11);
        assertThat(take(tcc(Direction.FORWARD), 1).reason()).contains("no successful try");
        assertThat(stock()).isEqualTo(10);
    }

    @Test
    void colonsInNamesDoNotMakeTwoBranchesOne() throws Exception {
        take(Call.of("order:17", "stock", TransactionKind.SAGA, Direction.FORWARD), 1);
        take(Call.of("order", "17:stock", TransactionKind.SAGA, Direction.FORWARD), 1);
        assertThat(stock()).isEqualTo(8);
    }
}
