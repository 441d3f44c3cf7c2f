package io.althing.platform.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.metrics.PrometheusText;
import io.althing.store.account.AccountEntry;
import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Rates, connections and watches, with a clock that the test moves.
class UserMetersTest {
    private static final long SECOND = 1_000_000_000;
    private static final Caller ANN = Caller.of("ann");

    private AuthState auth =
            AuthState.OFF.enabled(Bytes.utf8("key")).with(user("ann")).with(user("bob"));
    private long now = -5 * SECOND;
    private final Map<String, Long> refusedPuts = new HashMap<>();
    private final UserMeters meters = new UserMeters(
            () -> auth, account -> AccountEntry.find(new PendingAccounts().publish(), account), refusedPuts, () -> now);
    private final ClientMeter connection = meters.connect();

    private static User user(String name) {
        return new User(name, "", 1, new TreeSet<>());
    }

    private void limit(UserLimit limit, long value) {
        auth = auth.with(user("ann").withLimits(auth.permissions("ann").limits().with(UserLimits.of(limit, value))));
    }

    private ClientMeter request(Caller caller) {
        ClientMeter request = connection.request();
        request.admit(caller);
        return request;
    }

    private LimitUse use(UserLimit limit) {
        return meters.recentUse().getFirst().getValue().get(limit.ordinal());
    }

    @Test
    void putsThatTheMemberRefusedCountUntilTheirUserIsDeleted() {
        request(ANN);
        refusedPuts.putAll(Map.of("ann", 3L, "deleted", 1L));
        assertThat(use(UserLimit.STORED_BYTES).refused()).isEqualTo(3);
        meters.sample();
        assertThat(refusedPuts).containsOnlyKeys("ann");
    }

    @Test
    void requestsAboveTheRateAreDelayedAndThenRefused() {
        limit(UserLimit.REQUESTS_PER_SECOND, 2);

        assertThat(Stream.generate(() -> request(ANN).pauseNanos()).limit(4))
                .containsExactly(0L, 0L, SECOND / 2, SECOND);
        assertThatThrownBy(() -> request(ANN))
                .hasMessageContaining(
                        "etcdserver: too many requests: user ann has reached its limit requests-per-second of 2");

        assertThat(request(Caller.of("bob")).pauseNanos()).isZero();
        assertThat(use(UserLimit.REQUESTS_PER_SECOND))
                .isEqualTo(new LimitUse(UserLimit.REQUESTS_PER_SECOND, 4, 2, 2, 1));
        now += 3 * SECOND / 2;
        assertThat(request(ANN).pauseNanos()).as("a refusal takes nothing").isZero();
    }

    @Test
    void aClientThatWaitsForItsResponsesGetsItsRateAndNoError() {
        limit(UserLimit.REQUESTS_PER_SECOND, 100);
        long began = now;
        for (int i = 0; i < 1_100; i++) {
            long pauseNanos = request(ANN).pauseNanos();
            now += pauseNanos;
        }
        assertThat((now - began) / 1e9).isBetween(9.99, 10.01);
    }

    @Test
    void aLargeResponseIsPaidOffButRenewalsGoOn() {
        limit(UserLimit.BYTES_PER_SECOND, 1_000);
        limit(UserLimit.REQUESTS_PER_SECOND, 1);
        limit(UserLimit.CONNECTIONS, 1);
        ClientMeter read = request(ANN);
        read.transferred(11_000);

        assertThat(read.pauseNanos()).isEqualTo(SECOND);
        assertThatThrownBy(() -> request(ANN)).hasMessageContaining("limit bytes-per-second of 1000");
        for (int i = 0; i < 1_000; i++) {
            ClientMeter renewal = meters.connect().request();
            renewal.markRenewal();
            renewal.admit(ANN);
            renewal.transferred(1);
            assertThat(renewal.pauseNanos()).isZero();
        }
        now += 11 * SECOND;
        assertThat(request(ANN).pauseNanos()).isZero();
    }

    @Test
    void aStreamWaitsForItsOwnTurnAndGoesOnWhenTheLimitIsRemoved() {
        limit(UserLimit.REQUESTS_PER_SECOND, 1);
        connection.admit(ANN);
        connection.admit(ANN);
        ClientMeter flood = meters.connect();
        for (int i = 0; i < 100; i++) {
            flood.admit(ANN);
        }

        assertThat(connection.wholePauseNanos()).isEqualTo(SECOND);
        assertThat(flood.wholePauseNanos()).isEqualTo(101 * SECOND);
        limit(UserLimit.REQUESTS_PER_SECOND, 0);
        assertThat(flood.pauseNanos()).isZero();
    }

    @Test
    void bytesThatArriveDuringThePauseOfAStreamDelayOnlyItsNextRequest() {
        limit(UserLimit.BYTES_PER_SECOND, 10);
        connection.admit(ANN);
        connection.transferred(30);

        connection.transferred(50);

        assertThat(connection.wholePauseNanos()).isEqualTo(2 * SECOND);
        now += 2 * SECOND;
        connection.admit(ANN);
        assertThat(connection.wholePauseNanos()).isEqualTo(5 * SECOND);
    }

    @Test
    void aConnectionCountsOnceUntilItIsClosed() {
        limit(UserLimit.CONNECTIONS, 1);
        request(ANN);
        request(ANN);
        ClientMeter second = meters.connect();
        assertThatThrownBy(() -> second.request().admit(ANN)).hasMessageContaining("limit connections of 1");

        connection.close();
        request(ANN);

        assertThat(use(UserLimit.CONNECTIONS).used())
                .as("after a request that outlived its connection")
                .isZero();
        second.request().admit(ANN);
    }

    @Test
    void watchesFollowALoginAndEndWithTheirCounter() {
        limit(UserLimit.WATCHES, 2);
        WatchCounter counter = meters.watchCounter();
        counter.add(Caller.ANONYMOUS);
        counter.add(ANN);
        assertThatThrownBy(() -> meters.watchCounter().add(ANN)).hasMessageContaining("limit watches of 2");

        counter.remove();
        counter.add(ANN);
        counter.close();
        counter.remove();
        counter.add(ANN);

        assertThat(use(UserLimit.WATCHES)).isEqualTo(new LimitUse(UserLimit.WATCHES, 0, 2, 0, 1));
    }

    @Test
    void theReportForgetsWhatIsOlderThanTwoSamples() {
        request(ANN);
        connection.close();
        meters.sample();
        assertThat(meters.recentUse()).hasSize(1);
        meters.sample();
        assertThat(meters.recentUse()).isEmpty();
    }

    @Test
    void metricsNameAHundredUsersAndNoUnknownOne() {
        request(Caller.of("the name in some certificate"));
        for (int i = 0; i < 130; i++) {
            auth = auth.with(user("user" + i));
            request(Caller.of("user" + i));
        }
        var page = new PrometheusText();

        new UserMetrics(meters, _ -> 0).writeMetrics(page);

        assertThat(page.toString().lines().filter(line -> line.startsWith("althing_user_requests_total")))
                .hasSize(101)
                .contains("althing_user_requests_total{user=\"(other)\"} 30");
    }

    @Test
    void aBlockingQueryWaitsLongerBeforeItIsRefused() {
        limit(UserLimit.REQUESTS_PER_SECOND, 1);
        request(ANN);
        request(ANN);
        assertThatThrownBy(() -> request(ANN)).hasMessageContaining("requests-per-second");

        for (long seconds = 2; seconds <= 10; seconds++) {
            assertThat(blockingQuery().pauseNanos()).isEqualTo(seconds * SECOND);
        }
        assertThatThrownBy(this::blockingQuery).hasMessageContaining("requests-per-second");
    }

    private ClientMeter blockingQuery() {
        ClientMeter query = connection.request();
        query.markBlocking();
        query.admit(ANN);
        return query;
    }

    private void addTeam(UserLimit limit, long value) {
        auth = auth.with(new UserRole("shop:team", List.of(), UserLimits.of(limit, value), null, 0))
                .with(user("ann").withRole("shop:writer"))
                .with(user("cy").withRole("shop:reader"));
    }

    @Test
    void theUsersOfATeamShareOneRate() {
        addTeam(UserLimit.REQUESTS_PER_SECOND, 1);
        request(ANN);
        request(ANN);

        assertThatThrownBy(() -> request(Caller.of("cy"))).hasMessageContaining("team shop has reached its limit");
        assertThat(request(Caller.of("bob")).pauseNanos()).isZero();
    }

    @Test
    void theUsersOfATeamShareOnePartOfAPool() {
        addTeam(UserLimit.WATCHES, 1);
        var pools = new MemoryPools(1L << 30);
        pools.chargeUsersTo(auth::payerOf);
        MemoryPool pool = pools.get(HeapShare.WORK);
        long bytes = pool.bytesMax() / 100;
        while (pool.open("ann").tryReserve(bytes)) {
            assertThat(pool.heldBytes()).isLessThan(pool.bytesMax());
        }

        assertThat(pool.open("cy").tryReserve(bytes)).isFalse();
        assertThat(pool.open("bob").tryReserve(bytes)).isTrue();
    }

    @Test
    void theRefusalsOfATeamAreAuditedAtABoundedRate() {
        addTeam(UserLimit.WATCHES, 1);
        List<String> records = new ArrayList<>();
        meters.auditWith(new RefusalAudit(
                () -> auth, () -> now, (caller, _, action) -> records.add(caller.user() + " " + action.detail())));

        for (int i = 0; i < RefusalAudit.RECORDS_MAX + 5; i++) {
            request(i % 2 == 0 ? ANN : Caller.of("cy")).refused("", "a request");
        }
        request(Caller.of("bob")).refused("", "a request");
        now += 10 * SECOND;
        request(ANN).refused("", "a request");

        assertThat(records)
                .hasSize(RefusalAudit.RECORDS_MAX + 2)
                .endsWith("bob ", "ann 5 earlier refusals were not recorded");
    }

    @Test
    void aFloodOfFailedLoginsCausesFewRecords() {
        List<String> records = new ArrayList<>();
        var audit = new LoginAudit(
                () -> auth, () -> now, (_, _, action) -> records.add(action.subject() + " " + action.detail()));
        for (int i = 0; i < 10_000; i++) {
            audit.record("etcd", "guess" + i, "10.0.0.1");
        }
        audit.record("etcd", "ann", "10.0.0.1");
        assertThat(records).hasSize(15).endsWith("(unknown) over etcd, attempt 8192", "ann over etcd, attempt 1");

        for (int i = 0; i < 10_000; i++) {
            audit.record("etcd", "ann", "address " + i);
        }
        now += LoginAudit.REFILL_NANOS;
        audit.record("redis", "ann", "10.0.0.2");
        audit.record("redis", "ann", "10.0.0.3");
        assertThat(records)
                .hasSize(14 + LoginAudit.BURST_MAX + 1)
                .endsWith("ann over redis, attempt 1; 9801 earlier failed logins were not recorded");
    }

    @Test
    void aFloodOfFailedLoginsHidesNoAttackOnAnotherUser() {
        List<String> records = new ArrayList<>();
        var audit = new LoginAudit(
                () -> auth, () -> now, (_, _, action) -> records.add(action.subject() + " " + action.detail()));
        audit.record("etcd", "bob", "10.0.0.1");
        for (int i = 0; i < 2_000; i++) {
            audit.record("etcd", i % 2 == 0 ? "ann" : "guess", "address " + i);
        }
        audit.record("etcd", "bob", "10.0.0.1");
        assertThat(records.getLast()).isEqualTo("bob over etcd, attempt 2");
    }
}
