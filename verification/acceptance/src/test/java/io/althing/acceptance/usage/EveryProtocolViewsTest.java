package io.althing.acceptance.usage;

import static io.althing.acceptance.usage.ExpectedViews.isOf;
import static io.althing.acceptance.usage.PlayedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.acceptance.reach.client.ClientKind;
import io.althing.acceptance.usage.ExpectedViews.Lock;
import io.althing.acceptance.usage.ExpectedViews.Name;
import io.althing.acceptance.usage.ExpectedViews.Use;
import io.althing.acceptance.usage.client.ActivityProgram;
import io.althing.acceptance.usage.client.KnownActivity;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.ActivityMapRequest;
import io.althing.api.v1.ActivityMapResponse;
import io.althing.api.v1.ActivitySpaceRequest;
import io.althing.api.v1.ActivitySpaceResponse;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.MappedApplication;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.ReleaseHeldLockRequest;
import io.althing.api.v1.UsedName;
import io.althing.client.error.AlthingException;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays a known activity through the real client of each protocol, and checks each view of who uses
/// what against it. The tests share that activity, and those that change it come last.
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EveryProtocolViewsTest {
    private static final String ROOT = "root";
    private static final String OWN_TEAM = "shop-admin";
    private static final String OTHER_TEAM = "bank-admin";
    private static final String CLIENTS = "io.althing.acceptance.usage.ExpectedViews#clients";

    private static PlayedCluster cluster;

    @BeforeAll
    static void play(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        cluster = new PlayedCluster(folder);
        cluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void everyProtocolOfTheServerHasAClientThatIsCheckedInEachView() {
        assertThat(ExpectedViews.clients().stream().map(ClientKind::protocol))
                .containsAll(ProtocolModules.installed().stream()
                        .map(ProtocolModule::name)
                        // The protocol of the server's own tests is no part of the product.
                        .filter(name -> !name.equals("lines"))
                        .toList());
        for (ClientKind client : ExpectedViews.clients()) {
            ExpectedViews expected = ExpectedViews.of(client);
            assertThat(expected.uses()).as("%s", client).isNotEmpty();
            assertThat(expected.lock() == null)
                    .as("%s has no lock", client)
                    .isEqualTo(ExpectedViews.WITHOUT_LOCKS.contains(client.protocol()));
            assertThat(expected.space() == null)
                    .as("%s has no keys", client)
                    .isEqualTo(ExpectedViews.WITHOUT_KEYS.contains(client.protocol()));
        }
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @Order(1)
    void useShowsWhoReadsWritesFollowsAndHolds(ClientKind client) {
        ExpectedViews expected = ExpectedViews.of(client);
        for (String viewer : List.of(ROOT, OWN_TEAM)) {
            var identities = new HashSet<ClientIdentity>();
            for (Use use : expected.uses()) {
                eventually(() -> {
                    ActivityUseResponse view = use(viewer, use.kind(), use.name());
                    List<NameUse> rows = view.getUsesList().stream()
                            .filter(row -> row.getType() == use.type() && isOf(client, row.getClient()))
                            .filter(row -> isNamed(row.getName(), use.kind(), use.name()))
                            .toList();
                    String what = use + " for " + viewer + " in " + view;
                    assertThat(view.getCoverage().getIsComplete()).as(what).isTrue();
                    assertThat(rows).as(what).isNotEmpty().allMatch(row -> row.getLastMillis() > 0);
                    if (use.requests() > 0) {
                        assertThat(rows.stream().mapToLong(NameUse::getRequests).sum())
                                .as(what)
                                .isEqualTo(use.requests());
                    }
                    if (use.isOpen()) {
                        assertThat(rows).as(what).anyMatch(row -> row.getOpen() > 0);
                    }
                    rows.forEach(row -> identities.add(row.getClient()));
                });
            }
            assertThat(identities)
                    .allMatch(each -> each.getAddress().equals("127.0.0.1")
                            && each.getTeam().equals("shop"))
                    .allMatch(each -> each.getLibrary().matches(expected.library()), expected.library());
            if (!expected.application().isEmpty()) {
                assertThat(identities)
                        .extracting(ClientIdentity::getApplication)
                        .contains(expected.application());
            }
        }
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @Order(1)
    void aRefusedRequestIsAnErrorAndNoUse(ClientKind client) {
        eventually(() -> assertThat(load(ROOT, client.protocol()).getErrorsList())
                .anyMatch(errors -> isOf(client, errors.getClient())
                        && errors.getError().matches("PERMISSION_DENIED|NO_AUTH|NOPERM|FORBIDDEN|REFUSED|403")));
        if (ExpectedViews.of(client).refused() instanceof Name(String kind, String name)) {
            assertThat(use(ROOT, kind, name).getUsesList()).noneMatch(row -> isOf(client, row.getClient()));
            assertThat(use(OTHER_TEAM, kind, name).getUsesList())
                    .noneMatch(row -> row.getClient().getIsHidden());
        }
    }

    @Test
    @Order(1)
    void aServiceShowsItsThreeNacosSubscribersAtTwoMembers() {
        eventually(() -> assertThat(followers("service", ExpectedViews.nacosService(ClientKind.NACOS)))
                .isEqualTo(3));
    }

    @Test
    @Order(1)
    void aNameThatNoClientUsesHasACompleteAndEmptyView() {
        eventually(() -> {
            ActivityUseResponse view = use(OWN_TEAM, "service", "shop-unused");
            assertThat(view.getUsesList()).isEmpty();
            assertThat(view.getCoverage().getIsComplete()).isTrue();
        });
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @Order(2)
    void theMapShowsTheNamesOfEachApplication(ClientKind client) {
        ExpectedViews expected = ExpectedViews.of(client);
        eventually(() -> {
            List<MappedApplication> own = map(OWN_TEAM).getApplicationsList().stream()
                    .filter(each -> each.getClientsList().stream().anyMatch(identity -> isOf(client, identity)))
                    .toList();
            assertThat(own).extracting(MappedApplication::getName).contains(expected.nameInMap(client));
            for (Use use : expected.uses()) {
                assertThat(own.stream().flatMap(each -> each.getUsesList().stream()))
                        .as("%s", use)
                        .anyMatch(row -> row.getType() == use.type() && isNamed(row.getName(), use.kind(), use.name()));
            }
        });
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @Order(2)
    void spaceShowsTheBytesOfEachPrefix(ClientKind client) {
        if (ExpectedViews.of(client).space() instanceof Name(String kind, String prefix)) {
            String parent = prefix.replaceFirst("[a-z]+.$", "");
            eventually(() -> {
                assertThat(space(OWN_TEAM, kind, parent).getKinds(0).getPrefixesList())
                        .anyMatch(row -> row.getName().toStringUtf8().equals(prefix) && row.getBytes() > 0);
                assertThat(space(OWN_TEAM, kind, prefix).getKinds(0).getPrefixesList())
                        .anyMatch(row -> row.getName().toStringUtf8().equals(prefix + "data") && row.getCount() == 1);
            });
        }
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @Order(2)
    void theListOfLocksShowsHoldersAndWaiters(ClientKind client) {
        if (ExpectedViews.of(client).lock() instanceof Lock lock) {
            for (String viewer : List.of(ROOT, OWN_TEAM)) {
                eventually(() -> assertThat(locks(viewer))
                        .as("%s for %s", lock, viewer)
                        .anyMatch(each -> isNamed(each, lock)
                                && each.getHoldersTotal() == 1
                                && each.getWaitingTotal() == lock.waiters()));
            }
        }
    }

    /// This is one test for all clients, because the view covers only the last minutes.
    @Test
    @Order(3)
    void loadShowsTheHottestNamesTheBusiestClientsAndSlowRequests() throws IOException {
        cluster.run(ActivityProgram.CAUSE_LOAD);

        eventually(() -> {
            ActivityLoadResponse all = load(ROOT, "");
            assertThat(all.getNamesList().stream()
                            .limit(2)
                            .map(row -> row.getName().getName().toStringUtf8() + " " + row.getReads()))
                    .containsExactly(
                            "shop:redis:hot " + KnownActivity.HOT_REDIS_READS,
                            "/shop/zookeeper/hot " + KnownActivity.HOT_ZNODE_READS);
            assertThat(all.getNames(0).getBusiest().getApplication()).isEqualTo("shop-redis-app");
            assertThat(all.getClientsList().stream()
                            .limit(2)
                            .map(row -> row.getClient().getUser()))
                    .containsExactlyInAnyOrder("shop-redis", "shop-zookeeper");
            // A period has at most two minutes.
            assertThat(all.getNames(0).getPerSecond()).isGreaterThan(KnownActivity.HOT_REDIS_READS / 121.0);
        });
        for (ClientKind client : ExpectedViews.clients()) {
            Use data = ExpectedViews.of(client).uses().getFirst();
            eventually(() -> {
                ActivityLoadResponse view = load(OWN_TEAM, client.protocol());
                assertThat(view.getNamesList())
                        .as("the names of %s", client)
                        .anyMatch(row -> isNamed(row.getName(), data.kind(), data.name()) && row.getPerSecond() > 0);
                assertThat(view.getClientsList())
                        .as("the clients of %s", client)
                        .anyMatch(row -> isOf(client, row.getClient()) && row.getPerSecond() > 0);
                assertThat(view.getSlowList())
                        .as("the slow requests of %s", client)
                        .anyMatch(row -> row.getClient().getProtocol().equals(client.protocol()));
            });
        }
        assertThat(cluster.ctl("top", "--once", "--hot")).contains("shop:redis:hot", "/shop/zookeeper/hot");
    }

    @Test
    @Order(4)
    void anotherTeamSeesNothingOfTheActivity() {
        assertThat(load(OTHER_TEAM, "").toString()).doesNotContain("shop", "anonymous@");
        assertThat(map(OTHER_TEAM).toString()).doesNotContain("shop", "anonymous@");
        assertThat(space(OTHER_TEAM, "", "").toString()).doesNotContain("shop");
        assertThat(locks(OTHER_TEAM)).isEmpty();
        for (ClientKind client : ExpectedViews.clients()) {
            for (Use use : ExpectedViews.of(client).uses()) {
                assertThatThrownBy(() -> use(OTHER_TEAM, use.kind(), use.name()), "%s", use)
                        .hasMessageContaining("permission");
            }
        }
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @Order(5)
    void theAdministratorOfTheTeamReleasesItsLocksByForce(ClientKind client) {
        if (ExpectedViews.of(client).lock() instanceof Lock lock) {
            HeldLock held = locks(OWN_TEAM).stream()
                    .filter(each -> isNamed(each, lock))
                    .findFirst()
                    .orElseThrow();
            String holder = held.getHolders(0).getId();
            var release = ReleaseHeldLockRequest.newBuilder()
                    .setKind(lock.kind())
                    .setName(held.getName())
                    .setHolder(holder)
                    .build();
            assertThatThrownBy(() -> cluster.as(OTHER_TEAM)
                            .call(HeldLocksGrpc.getReleaseMethod(), release)
                            .await())
                    .isInstanceOf(AlthingException.class);
            if (client == ClientKind.SEATA) {
                // A row lock ends only with its transaction.
                assertThat(held.getReleaseAdvice()).isNotEmpty();
                return;
            }

            cluster.as(OWN_TEAM).call(HeldLocksGrpc.getReleaseMethod(), release).await();

            assertThat(locks(ROOT).stream()
                            .filter(each -> isNamed(each, lock))
                            .flatMap(each -> each.getHoldersList().stream()))
                    .hasSize(lock.waiters())
                    .noneMatch(claim -> claim.getId().equals(holder));
        }
    }

    /// A long poll counts for ten more seconds after it has ended, so only the nightly run waits for
    /// those.
    @Test
    @Order(6)
    void aClientThatIsGoneNoLongerFollowsButIsRemembered() {
        awaitEndOfFollows(Set.of("native", "etcd", "zookeeper", "redis", "nacos", "rocketmq-classic", "seata"));
    }

    @Test
    @Order(7)
    @Tag("thorough")
    void theLongPollsOfAClientThatIsGoneEndToo() {
        awaitEndOfFollows(ExpectedViews.clients().stream().map(ClientKind::id).collect(Collectors.toSet()));
    }

    private static void awaitEndOfFollows(Set<String> clients) {
        cluster.killClients();

        for (String id : clients) {
            ExpectedViews.of(ClientKind.of(id)).uses().stream()
                    .filter(Use::isOpen)
                    .forEach(use -> eventually(
                            () -> assertThat(use(ROOT, use.kind(), use.name()).getUsesList())
                                    .filteredOn(row -> isNamed(row.getName(), use.kind(), use.name()))
                                    .isNotEmpty()
                                    .allMatch(row -> row.getOpen() == 0)));
        }
    }

    private static boolean isNamed(UsedName used, String kind, String name) {
        return used.getKind().equals(kind) && used.getName().toStringUtf8().equals(name) && !used.getIsSummary();
    }

    private static boolean isNamed(HeldLock held, Lock lock) {
        return held.getKind().equals(lock.kind())
                && held.getName().toStringUtf8().equals(lock.name());
    }

    private static int followers(String kind, String name) {
        return use(OWN_TEAM, kind, name).getUsesList().stream()
                .filter(row -> row.getType() == NameUse.Type.FOLLOW)
                .mapToInt(NameUse::getOpen)
                .sum();
    }

    private static ActivityUseResponse use(String viewer, String kind, String name) {
        var request = ActivityUseRequest.newBuilder().setKind(kind).setName(ByteString.copyFromUtf8(name));
        return cluster.as(viewer)
                .call(ActivityGrpc.getUseMethod(), request.build())
                .await();
    }

    private static ActivityLoadResponse load(String viewer, String protocol) {
        var request = ActivityLoadRequest.newBuilder().setProtocol(protocol).setLimit(200);
        return cluster.as(viewer)
                .call(ActivityGrpc.getLoadMethod(), request.build())
                .await();
    }

    private static ActivityMapResponse map(String viewer) {
        return cluster.as(viewer)
                .call(ActivityGrpc.getMapMethod(), ActivityMapRequest.getDefaultInstance())
                .await();
    }

    private static ActivitySpaceResponse space(String viewer, String kind, String prefix) {
        var request = ActivitySpaceRequest.newBuilder().setKind(kind).setPrefix(ByteString.copyFromUtf8(prefix));
        return cluster.as(viewer)
                .call(ActivityGrpc.getSpaceMethod(), request.build())
                .await();
    }

    private static List<HeldLock> locks(String viewer) {
        var all = new ArrayList<HeldLock>();
        String page = "";
        do {
            var request = ListHeldLocksRequest.newBuilder().setPage(page).build();
            var response = cluster.as(viewer)
                    .call(HeldLocksGrpc.getListMethod(), request)
                    .await();
            all.addAll(response.getLocksList());
            page = response.getNextPage();
        } while (!page.isEmpty());
        return all;
    }
}
