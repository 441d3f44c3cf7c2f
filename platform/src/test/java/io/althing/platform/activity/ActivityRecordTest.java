package io.althing.platform.activity;

import static io.althing.platform.activity.NameKind.CONFIG;
import static io.althing.platform.activity.NameKind.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ActivityRecordTest {
    private static final long BYTES_MAX = 1 << 20;
    private static final long SEED = 123;

    private AuthState auth = AuthState.OFF;
    private long nowMillis = 1_000_000;
    private final ActivityRecord record = new ActivityRecord(
            () -> auth,
            BYTES_MAX,
            Duration.ofMillis(100),
            () -> Instant.ofEpochMilli(nowMillis),
            () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

    private ClientActivity connect(String user, String application) {
        ClientActivity client = record.connect("etcd", "10.0.0.1");
        client.user(Caller.of(user));
        client.application(application);
        return client;
    }

    private static void read(ClientActivity client, NameKind kind, String name) {
        RequestActivity request = client.begin("get");
        request.read(kind, name);
        request.end();
    }

    private void addTeam(String team) {
        auth = auth.with(new UserRole(team + ":team", List.of()))
                .with(new User(team + "-app", "", 1, new TreeSet<>(Set.of(team + ":team"))));
        record.updateShares();
    }

    private List<ClientSnapshot> clients() {
        return record.owners().stream()
                .flatMap(owner -> record.clientsOf(owner, _ -> true))
                .toList();
    }

    private List<ClientSnapshot.Use> uses(String application) {
        return clients().stream()
                .filter(each -> each.id().application().equals(application))
                .flatMap(each -> each.uses().stream())
                .toList();
    }

    private OwnerRecord owner(String team) {
        return record.owners().stream()
                .filter(each -> each.team().equals(team))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void everyUseStaysCountedUnderItsNameOrAPrefixWhileMemoryIsShort() {
        var random = new Random(SEED);
        List<ClientActivity> clients =
                IntStream.range(0, 8).mapToObj(i -> connect("", "app" + i)).toList();
        List<List<String>> names =
                clients.stream().<List<String>>map(_ -> new ArrayList<>()).toList();
        for (int i = 0; i < 40_000; i++) {
            int client = random.nextInt(clients.size());
            String name = List.of("users/", "session:", "k", "", "/a/b/").get(random.nextInt(5))
                    + Integer.toString(random.nextInt(100_000), 36)
                    + (random.nextBoolean() ? "/x" : "");
            names.get(client).add(name);
            read(clients.get(client), KEY, name);
            assertThat(record.bytes()).isLessThanOrEqualTo(BYTES_MAX);
        }

        assertThat(owner("").lostUntilMillis()).isZero();
        for (int client = 0; client < clients.size(); client++) {
            List<ClientSnapshot.Use> uses = uses("app" + client);
            Map<Boolean, Set<String>> recorded = uses.stream()
                    .collect(Collectors.partitioningBy(
                            ClientSnapshot.Use::isSummary,
                            Collectors.mapping(each -> each.name().name().toString(), Collectors.toSet())));
            assertThat(uses.stream().mapToLong(ClientSnapshot.Use::requests).sum())
                    .isEqualTo(names.get(client).size());
            assertThat(recorded.get(true)).isNotEmpty();
            assertThat(names.get(client))
                    .allMatch(name -> recorded.get(false).contains(name)
                            || recorded.get(true).stream().anyMatch(name::startsWith));
        }
    }

    @Test
    void aSingleReadOutlastsAFloodOfOtherNames() {
        ClientActivity busy = connect("", "busy");
        read(busy, CONFIG, "default/busy/default/default/application");
        read(connect("", "quiet"), KEY, "rare");
        for (int i = 0; i < 30_000; i++) {
            read(busy, KEY, "sessions/" + i);
        }

        assertThat(uses("quiet")).singleElement().matches(use -> !use.isSummary() && use.requests() == 1);
        assertThat(uses("busy"))
                .filteredOn(use -> use.name().kind().equals(CONFIG))
                .singleElement()
                .matches(use -> !use.isSummary());
        assertThat(uses("busy"))
                .filteredOn(ClientSnapshot.Use::isSummary)
                .extracting(use -> use.name().name().toString())
                .containsExactly("sessions/");
    }

    @Test
    void aNameThatBecomesHotInAFloodGetsItsOwnCounter() {
        ClientActivity busy = connect("", "busy");
        for (int i = 0; i < 30_000; i++) {
            read(busy, KEY, i > 20_000 && i % 2 == 0 ? "sessions/hot" : "sessions/" + i);
        }

        // One in 32 requests admits the name. To miss a thousand of them has a probability of 10^-14.
        assertThat(uses("busy")).anyMatch(use -> !use.isSummary() && use.requests() > 4_000);
        assertThat(uses("busy").stream().mapToLong(ClientSnapshot.Use::requests).sum())
                .isEqualTo(30_000);
    }

    @Test
    void aTeamThatFloodsItsShareLosesOnlyItsOwnRecordsAndSaysSo() {
        addTeam("bank");
        addTeam("shop");
        read(connect("bank-app", "ledger"), KEY, "bank/a");
        for (int i = 0; i < 5_000; i++) {
            nowMillis++;
            read(connect("shop-app", "flood" + i), KEY, "shop/" + i);
        }

        assertThat(uses("ledger")).hasSize(1);
        assertThat(owner("bank").lostUntilMillis()).isZero();
        assertThat(uses("flood0")).isEmpty();
        assertThat(owner("shop").bytes()).isLessThanOrEqualTo(BYTES_MAX / 3);
        long clientsAfterLoss = nowMillis - owner("shop").lostUntilMillis();
        assertThat(clients()).filteredOn(each -> each.team().equals("shop")).hasSize((int) clientsAfterLoss);
    }

    @Test
    void theRecordsOfADeletedTeamAreForgotten() {
        addTeam("shop");
        read(connect("shop-app", "orders"), KEY, "shop/a");
        auth = auth.withoutRole("shop:team");
        record.updateShares();

        assertThat(clients()).isEmpty();
    }

    @Test
    void aRefusedRequestIsAnErrorAndNoUse() {
        RequestActivity request = connect("", "eve").begin("get");
        request.read(KEY, "secret");
        request.open(UseType.FOLLOW, KEY, Bytes.utf8("secret"), false);
        request.refuse("403");

        assertThat(uses("eve")).isEmpty();
        assertThat(clients().getFirst().failures())
                .extracting(ClientSnapshot.Failures::error)
                .containsExactly("403");
    }

    @Test
    void watchesBeyondTheMemoryAreSummedUpAndAllEndWithTheConnection() {
        ClientActivity client = connect("", "watcher");
        for (int i = 0; i < 10_000; i++) {
            client.start(UseType.FOLLOW, KEY, Bytes.utf8("w" + i), false);
        }
        assertThat(record.bytes()).isLessThanOrEqualTo(BYTES_MAX);
        assertThat(uses("watcher")).anyMatch(use -> use.name().name().isEmpty() && use.isSummary() && use.open() == 1);

        client.close();
        client.start(UseType.FOLLOW, KEY, Bytes.utf8("late"), false);
        assertThat(uses("watcher")).isNotEmpty().allMatch(use -> use.open() == 0);
    }

    @Test
    void aDroppedClientThatStillFollowsMakesTheRecordIncomplete() {
        List<ClientActivity> clients =
                IntStream.range(0, 2_000).mapToObj(i -> connect("", "app" + i)).toList();
        clients.forEach(each -> each.start(UseType.FOLLOW, KEY, Bytes.utf8("a"), false));
        assertThat(owner("").hasLostOpenUses()).isTrue();

        nowMillis += 5;
        clients.forEach(ClientActivity::close);
        assertThat(owner("").hasLostOpenUses()).isFalse();
        assertThat(owner("").lostUntilMillis()).isEqualTo(nowMillis);
    }

    @Test
    void aLongPollIsNotSlowAndFollowsBetweenTwoPolls() {
        RequestActivity poll = connect("", "poller").begin("poll");
        poll.polls(KEY, "a", false);
        nowMillis += 30_000;
        poll.end();
        nowMillis += ClientRecord.POLL_GAP_MILLIS - 1;
        assertThat(uses("poller").getFirst().open()).isOne();

        nowMillis++;
        assertThat(uses("poller").getFirst().open()).isZero();
        assertThat(owner("").slow()).isEmpty();
    }

    @Test
    void theRecentCountCoversTheCurrentMinuteAndTheOneBefore() {
        ClientActivity client = connect("", "app");
        for (int minute = 0; minute < 3; minute++) {
            read(client, KEY, "a");
            nowMillis += 60_000;
        }
        nowMillis -= 30_000;

        assertThat(record.periodMillis()).isEqualTo(90_000);
        assertThat(uses("app").getFirst()).matches(use -> use.recent() == 2 && use.requests() == 3);
    }

    @Test
    void anApplicationThatIsNamedLateKeepsWhatItFollows() {
        ClientActivity client = connect("", "");
        client.start(UseType.FOLLOW, KEY, Bytes.utf8("a"), false);
        client.application("orders");

        assertThat(uses("")).isEmpty();
        assertThat(uses("orders")).singleElement().matches(use -> use.open() == 1);
    }

    @Test
    void theTextsOfAClientAreCutAndCannotControlATerminal() {
        ClientActivity client = record.connect("consul", "10.0.0.1");
        client.sentHeaders(null, "%E8%AE%A2%1b%E2%80%AE+" + "x".repeat(500), "100%\n");
        read(client, KEY, "k".repeat(5_000));

        ClientSnapshot recorded = clients().getFirst();
        assertThat(recorded.id().application()).isEqualTo("\u8ba2??+" + "x".repeat(92));
        assertThat(recorded.id().library()).isEqualTo("100%?");
        assertThat(recorded.uses().getFirst().name())
                .isEqualTo(new ReportedName(UseType.READ, KEY, Bytes.utf8("k".repeat(512)), true));
    }

    @Test
    void aRangeCountsAsThePrefixOfAllItsKeys() {
        Map.of("app/ app0", "app/", "app/k5 app0", "app/", "app/a app/f", "app/", "a z", "", "app app/z", "app")
                .forEach((range, prefix) -> {
                    String[] ends = range.split(" ", 2);
                    var keys = new KeyRange(Bytes.utf8(ends[0]), Bytes.utf8(ends[1]));
                    assertThat(ReportedName.of(UseType.READ, KEY, keys))
                            .isEqualTo(new ReportedName(UseType.READ, KEY, Bytes.utf8(prefix), true));
                });
    }
}
