package io.althing.feature.config.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.ConfigFeature;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.node.Outcome;
import io.althing.platform.CompetingTeams;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConfigAccessTest {
    private static final int SECONDS_MAX = 60;
    private static final NamespaceId ORDERS = NamespaceId.of("orders", "application");
    private static final NamespaceId COMMON = NamespaceId.of("platform", "common");

    private final SoloMember member = new SoloMember();
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private RunningFeature running;
    private ConfigAccess access;

    @BeforeEach
    void start() throws IOException {
        var feature = new ConfigFeature();
        running = feature.start(context, new ProtocolSettings(feature.settings(), Map.of()));
        context.controllers().start(feature.name(), feature.controllers());
        access = new ConfigAccess(context);
    }

    @AfterEach
    void close() {
        running.close();
        context.close();
        member.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static RequestException error(CompletableFuture<?> future) throws Exception {
        try {
            throw new AssertionError("no error, but " + get(future));
        } catch (ExecutionException e) {
            return (RequestException) e.getCause();
        }
    }

    private long publish(NamespaceId namespace, String text) throws Exception {
        var file = new NamespaceFile(FileFormat.PROPERTIES, text);
        return get(access.write(
                Caller.ANONYMOUS, "a test", new ConfigOperation.Publish(namespace, file, ConfigOperation.ANY, 0)));
    }

    private CompletableFuture<EffectiveConfig> read(long knownRevision) {
        return access.read(Caller.ANONYMOUS, ORDERS, ConfigClient.NONE, knownRevision);
    }

    @Test
    void aReleaseIsReadAndAMissingOneIsAnError() throws Exception {
        var error = error(read(0));
        assertThat(error.kind()).isEqualTo(ErrorKind.NOT_FOUND);
        assertThat(error.reason()).isEqualTo(ConfigRefusal.NO_SUCH_RELEASE.name());
        long revision = publish(ORDERS, "a=1");
        assertThat(get(read(0)).file().text()).isEqualTo("a=1");
        var history = get(access.query(
                Caller.ANONYMOUS,
                ConfigPermission.RELEASES,
                ORDERS,
                reader -> reader.history(ORDERS, Long.MAX_VALUE, 10)));
        assertThat(history).extracting(each -> each.revision()).containsExactly(revision);
    }

    @Test
    void aMemberWithoutLeaderRespondsUnlessTheClientKnowsMore() throws Exception {
        long revision = publish(ORDERS, "a=1");
        member.trouble = Outcome.Reason.NO_LEADER;
        assertThat(get(read(revision)).file().text()).isEqualTo("a=1");
        assertThat(error(read(revision + 1)).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
        member.isCaughtUp = false;
        assertThat(error(read(revision)).kind()).isEqualTo(ErrorKind.UNAVAILABLE);
    }

    @Test
    void aSubscriptionSeesChangesOfTheNamespaceAndOfItsParent() throws Exception {
        var revisions = new LinkedBlockingQueue<Long>();
        long first = publish(ORDERS, "a=1");
        try (var _ = access.subscribe(Caller.ANONYMOUS, ORDERS, ConfigClient.NONE, 0, revisions::add, _ -> {})) {
            assertThat(revisions.poll(SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo(first);
            long second = publish(ORDERS, "a=2");
            assertThat(revisions.poll(SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo(second);

            long third = get(access.write(
                    Caller.ANONYMOUS,
                    "",
                    new ConfigOperation.PutSettings(
                            ORDERS, new NamespaceSettings("", false, COMMON, 0, 0, ""), ConfigOperation.ANY)));
            assertThat(revisions.poll(SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo(third);
            long fourth = publish(COMMON, "b=1");
            assertThat(revisions.poll(SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo(fourth);
            assertThat(get(read(0)).file().text()).isEqualTo("a=2\nb=1\n");
        }
        publish(ORDERS, "a=3");
        get(read(0));
        assertThat(revisions).isEmpty();
    }

    @Test
    void theReleaseThatAClientWasSentIsReportedOnce() throws Exception {
        long release = publish(ORDERS, "a=1");
        var config = get(read(0));
        for (String client : List.of("first", "first", "second")) {
            SentReleases.of(context).add(inZone(client, ""), config);
        }
        awaitReports(ORDERS, 2);
        assertThat(reader().reports(ORDERS))
                .hasSize(2)
                .allMatch(each -> each.release() == release && each.status() == ReportStatus.SENT);
        SentReleases.of(context).add(inZone("first", ""), config);
        assertThat(SentReleases.of(context).isEmpty()).isTrue();
    }

    private ConfigReader reader() {
        return new ConfigReader(member.store().keys(ConfigModule.NUMBER));
    }

    private static ConfigClient inZone(String id, String zone) {
        return new ConfigClient(id, "", zone, Collections.emptySortedSet());
    }

    @Test
    void clientsOfAZoneShareALookupAtOneRevision() throws Exception {
        long first = publish(ORDERS, "a=1");
        long second = publish(ORDERS.inCluster("east"), "a=2");
        var before = reader();
        var shared = access.lookup(before, ORDERS, inZone("a", "east"));
        assertThat(shared.revision()).isEqualTo(second);
        assertThat(access.lookup(reader(), ORDERS, inZone("b", "east"))).isSameAs(shared);
        assertThat(access.lookup(reader(), ORDERS, inZone("c", "west")).revision())
                .isEqualTo(first);

        long third = publish(ORDERS, "a=3");
        assertThat(access.lookup(reader(), ORDERS, inZone("a", "east")).revision())
                .isEqualTo(third);
        // A thread that is late neither gets the new lookup nor replaces it.
        assertThat(access.lookup(before, ORDERS, inZone("a", "east"))).isEqualTo(shared);
        assertThat(access.lookup(reader(), ORDERS, inZone("a", "east")).revision())
                .isEqualTo(third);
    }

    @Test
    void theNumberOfSharedLookupsIsLimited() {
        for (int i = 0; i < LookupCache.LOOKUPS_MAX; i++) {
            access.lookup(reader(), ORDERS, inZone("a", "zone-" + i));
        }
        assertThat(access.lookup(reader(), ORDERS, ConfigClient.NONE))
                .isNotSameAs(access.lookup(reader(), ORDERS, ConfigClient.NONE));
    }

    private CompletableFuture<Long> write(ConfigOperation operation) {
        return access.write(Caller.ANONYMOUS, "", operation);
    }

    @Test
    void filesAreCheckedWithTheSchemaOfTheirNamespace() throws Exception {
        String schema = "{\"properties\": {\"port\": {\"type\": \"integer\"}}}";
        var settings = new NamespaceSettings("", false, null, 0, 0, schema);
        get(write(new ConfigOperation.PutSettings(ORDERS, settings, 0)));
        publish(ORDERS, "port=1");
        var wrong = new NamespaceFile(FileFormat.PROPERTIES, "port=many");
        assertThat(error(write(new ConfigOperation.Publish(ORDERS, wrong, -1, 0)))
                        .reason())
                .isEqualTo(ConfigRefusal.NOT_VALID.name());
        long draft = get(write(new ConfigOperation.SaveDraft(ORDERS, wrong, 0, 0)));
        assertThat(error(write(new ConfigOperation.ReleaseDraft(ORDERS, draft, 0, 0))))
                .hasMessageContaining("/port");
        var noSchema = new NamespaceSettings("", false, null, 0, 0, "{\"type\": 7}");
        assertThat(error(write(new ConfigOperation.PutSettings(ORDERS, noSchema, ConfigOperation.ANY))))
                .hasMessageContaining("is not a valid JSON Schema");
    }

    @Test
    void aScheduledDraftIsReleasedByTheLeader() throws Exception {
        var revisions = new LinkedBlockingQueue<Long>();
        long first = publish(ORDERS, "a=1");
        var file = new NamespaceFile(FileFormat.PROPERTIES, "a=2");
        long draft = get(write(new ConfigOperation.SaveDraft(ORDERS, file, first, 0)));
        try (var _ = access.subscribe(Caller.ANONYMOUS, ORDERS, ConfigClient.NONE, first, revisions::add, _ -> {})) {
            long atMillis = System.currentTimeMillis() + 50;
            get(write(new ConfigOperation.ReleaseDraft(ORDERS, draft, atMillis, 0)));
            assertThat(revisions.poll(SECONDS_MAX, TimeUnit.SECONDS)).isGreaterThan(first);
            assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(atMillis);
            assertThat(get(read(0)).file().text()).isEqualTo("a=2");
            var metrics = new PrometheusText();
            running.writeMetrics(metrics);
            assertThat(metrics.toString())
                    .contains("althing_config_entries{kind=\"namespace\"} 1")
                    .contains("althing_config_entries{kind=\"scheduled\"} 0");
        }
    }

    @Test
    void listedClientsCountForTheirTeamButNeverFillItsLimit() throws Exception {
        var shop = new NamespaceId("default", "orders", "shop", "default", "application");
        var bank = new NamespaceId("default", "orders", "bank", "default", "application");
        Map<NamespaceId, Long> releases = Map.of(shop, publish(shop, "a=1"), bank, publish(bank, "a=1"));
        CompetingTeams.addTo(member);
        BiConsumer<NamespaceId, String> read = (namespace, client) ->
                SentReleases.of(context).add(inZone(client, ""), namespace, releases.getOrDefault(namespace, 0L));
        read.accept(shop, "first");
        awaitReports(shop, 1);
        long storedBytes = member.store().account(User.account("shop:team")).storedBytes;
        assertThat(storedBytes).isPositive();

        var limited = new CompletableFuture<Object>();
        member.write(
                new AuthChange.LimitRole("shop:team", UserLimits.of(UserLimit.STORED_BYTES, storedBytes + 10))
                        .onBehalfOf(Caller.of("root")),
                limited::complete);
        get(limited);
        read.accept(shop, "second");
        read.accept(bank, "first");
        awaitReports(bank, 1);
        assertThat(reader().reportCount(shop)).isOne();
    }

    private void awaitReports(NamespaceId namespace, int count) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (reader().reportCount(namespace) < count && System.nanoTime() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        assertThat(reader().reportCount(namespace)).isEqualTo(count);
    }
}
