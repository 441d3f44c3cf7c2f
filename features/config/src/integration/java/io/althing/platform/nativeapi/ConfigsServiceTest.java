package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.CanaryRule;
import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigClient;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigRelease;
import io.althing.api.v1.ConfigStatus;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.ListNamespacesRequest;
import io.althing.api.v1.ListedNamespace;
import io.althing.api.v1.NamespaceSettings;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.ReleaseDraftRequest;
import io.althing.api.v1.RemoveConfigRequest;
import io.althing.api.v1.ReportConfigRequest;
import io.althing.api.v1.ReportedRelease;
import io.althing.api.v1.RollbackConfigRequest;
import io.althing.api.v1.RolledBackConfig;
import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.SaveDraftResponse;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchConfigResponse;
import io.althing.api.v1.WatchedConfig;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ConfigsServiceTest {
    private static final long WAIT_SECONDS = 60;
    private static final ConfigNamespace ORDERS = namespace("orders");

    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private static ConfigNamespace namespace(String application) {
        return ConfigNamespace.newBuilder()
                .setApplication(application)
                .setName("application")
                .build();
    }

    /// A client's side of a watch.
    private final class Watcher implements StreamObserver<WatchConfigResponse> {
        final BlockingQueue<ClientConfig> received = new LinkedBlockingQueue<>();
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        final StreamObserver<WatchConfigRequest> out =
                ConfigsGrpc.newStub(fixture.channel()).watch(this);

        Watcher(WatchedConfig... watched) {
            var request = WatchConfigRequest.newBuilder()
                    .setClient(ConfigClient.newBuilder().setId("pod-1"));
            for (WatchedConfig each : watched) {
                request.addAdd(each);
            }
            out.onNext(request.build());
        }

        ClientConfig next() throws InterruptedException {
            var config = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
            assertThat(config).isNotNull();
            return config;
        }

        @Override
        public void onNext(WatchConfigResponse response) {
            received.addAll(response.getConfigsList());
        }

        @Override
        public void onError(Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public void onCompleted() {}
    }

    private static WatchedConfig watched(ConfigNamespace namespace) {
        return WatchedConfig.newBuilder().setNamespace(namespace).build();
    }

    private ConfigsGrpc.ConfigsBlockingStub configs() {
        return ConfigsGrpc.newBlockingStub(fixture.channel());
    }

    private long publish(ConfigNamespace namespace, String text) {
        return configs()
                .publish(PublishConfigRequest.newBuilder()
                        .addConfigs(PublishedConfig.newBuilder()
                                .setNamespace(namespace)
                                .setFile(file(text)))
                        .setReason("a test")
                        .build())
                .getRevision();
    }

    private static ConfigFile file(String text) {
        return ConfigFile.newBuilder().setText(text).build();
    }

    private String get(ConfigClient client) {
        return configs()
                .get(GetConfigRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setClient(client)
                        .build())
                .getFile()
                .getText();
    }

    @Test
    void aWatchSendsTheFileAndThenEachChange() throws Exception {
        long first = publish(ORDERS, "a=1");
        var watcher = new Watcher(watched(ORDERS));
        var initial = watcher.next();
        assertThat(initial.getFile().getText()).isEqualTo("a=1");
        assertThat(initial.getRevision()).isEqualTo(first);
        assertThat(initial.getSources(0).getRelease()).isEqualTo(first);

        publish(ORDERS, "a=2");
        assertThat(watcher.next().getFile().getText()).isEqualTo("a=2");
        configs().remove(RemoveConfigRequest.newBuilder().setNamespace(ORDERS).build());
        assertThat(watcher.next().hasFile()).isFalse();
        publish(ORDERS, "a=3");
        assertThat(watcher.next().getFile().getText()).isEqualTo("a=3");
    }

    @Test
    void aWatchSendsAChangeWithoutAskingTheLeader() throws Exception {
        publish(ORDERS, "a=1");
        var watcher = new Watcher(watched(ORDERS));
        watcher.next();
        long linearizableReads = fixture.member().confirmed.get();
        publish(ORDERS, "a=2");
        assertThat(watcher.next().getFile().getText()).isEqualTo("a=2");
        assertThat(fixture.member().confirmed).hasValue(linearizableReads);
    }

    @Test
    void aWatchTellsThatThereIsNoFileYet() throws Exception {
        var watcher = new Watcher(watched(ORDERS));
        assertThat(watcher.next().hasFile()).isFalse();
        publish(ORDERS, "a=1");
        assertThat(watcher.next().getFile().getText()).isEqualTo("a=1");
    }

    @Test
    void aWatchFailsIfTheFileIsTooLongWithWhatItInherits() throws Exception {
        String half = "x".repeat(600_000);
        publish(ORDERS, "a=" + half);
        publish(namespace("common"), "b=" + half);
        configs()
                .putSettings(PutNamespaceSettingsRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setSettings(NamespaceSettings.newBuilder().setParent(namespace("common")))
                        .build());
        assertThat(new Watcher(watched(ORDERS)).failure.get(WAIT_SECONDS, TimeUnit.SECONDS))
                .hasMessageContaining("divide it into several namespaces");
    }

    @Test
    void aWatchThatContinuesSendsOnlyWhatIsNew() throws Exception {
        publish(ORDERS, "a=1");
        publish(namespace("other"), "b=1");
        var first = new Watcher(watched(ORDERS), watched(namespace("other")));
        var known = first.next();
        first.next();
        publish(namespace("other"), "b=2");
        var second = new Watcher(
                WatchedConfig.newBuilder()
                        .setNamespace(known.getNamespace())
                        .setKnownVersion(known.getVersion())
                        .setKnownRevision(known.getRevision())
                        .build(),
                watched(namespace("other")));
        assertThat(second.next().getFile().getText()).isEqualTo("b=2");
        second.out.onNext(WatchConfigRequest.newBuilder()
                .addRemove(namespace("other"))
                .addAdd(watched(namespace("third")))
                .build());
        assertThat(second.next().getNamespace().getApplication()).isEqualTo("third");
        publish(namespace("other"), "b=3");
        publish(ORDERS, "a=2");
        assertThat(second.next().getFile().getText()).isEqualTo("a=2");
    }

    @Test
    void aCanaryReachesTheClientsWithTheAddressesOfItsRule() throws Exception {
        publish(ORDERS, "a=1");
        var watcher = new Watcher(watched(ORDERS));
        watcher.next();
        configs()
                .startCanary(StartCanaryRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setFile(file("a=2"))
                        .setRule(CanaryRule.newBuilder().addIps("127.0.0.1"))
                        .build());
        assertThat(watcher.next().getFile().getText()).isEqualTo("a=2");
        assertThat(get(ConfigClient.getDefaultInstance())).isEqualTo("a=1");
        assertThat(get(ConfigClient.newBuilder().setIp("10.0.0.1").build())).isEqualTo("a=1");

        configs()
                .endCanary(EndCanaryRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setPromote(true)
                        .build());
        assertThat(get(ConfigClient.getDefaultInstance())).isEqualTo("a=2");
    }

    @Test
    void aNamespaceIsListedAndDescribedWithItsHistoryAndClients() {
        long first = publish(ORDERS, "a=1");
        long second = publish(ORDERS, "a=2");
        publish(namespace("other"), "b=1");
        configs()
                .report(ReportConfigRequest.newBuilder()
                        .setClient(ConfigClient.newBuilder().setId("pod-1"))
                        .setLease(fixture.openSession())
                        .addReleases(ReportedRelease.newBuilder()
                                .setSource(io.althing.api.v1.ConfigSource.newBuilder()
                                        .setNamespace(ORDERS)
                                        .setRelease(second))
                                .setStatus(ConfigStatus.REFUSED)
                                .setMessage("too large"))
                        .build());
        long third = configs()
                .rollback(RollbackConfigRequest.newBuilder()
                        .addConfigs(RolledBackConfig.newBuilder()
                                .setNamespace(ORDERS)
                                .setRelease(first)
                                .setIfRelease(second))
                        .build())
                .getRevision();

        var description = configs()
                .describe(DescribeNamespaceRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .build());
        assertThat(description.getRelease().getFile().getText()).isEqualTo("a=1");
        assertThat(description.getReportsList()).singleElement().satisfies(report -> {
            assertThat(report.getMessage()).isEqualTo("too large");
            assertThat(report.getClient().getIp()).isEqualTo("127.0.0.1");
        });
        var history = configs()
                .history(ConfigHistoryRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setLimit(2)
                        .build());
        assertThat(history.getReleasesList())
                .extracting(ConfigRelease::getRelease)
                .containsExactly(third, second);
        assertThat(history.getReleases(0).getKind()).isEqualTo(ConfigRelease.Kind.ROLLBACK);

        var page = configs().list(ListNamespacesRequest.newBuilder().setLimit(1).build());
        assertThat(page.getNamespacesList())
                .singleElement()
                .extracting(ListedNamespace::getClients)
                .isEqualTo(1);
        var next = configs()
                .list(ListNamespacesRequest.newBuilder()
                        .setPage(page.getNextPage())
                        .build());
        assertThat(next.getNamespaces(0).getNamespace().getApplication()).isEqualTo("other");
        assertThat(next.getNextPage()).isEmpty();
    }

    private SaveDraftResponse save(String original, String text) {
        return configs()
                .saveDraft(SaveDraftRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setOriginal(original)
                        .setFile(file(text))
                        .build());
    }

    @Test
    void theSecondEditorOfADraftGetsBothChanges() {
        publish(ORDERS, "a=1\nb=1\n");
        assertThat(save("a=1\nb=1\n", "a=2\nb=1\n").getDraft()).isPositive();
        var second = save("a=1\nb=1\n", "a=1\nb=2\n");
        assertThat(second.getDraft()).isZero();
        assertThat(second.getMerged()).isEqualTo("a=2\nb=2\n");
        assertThat(save(second.getCurrent(), second.getMerged()).getDraft()).isPositive();
    }

    @Test
    void aDraftThatIsOlderThanTheReleaseIsMergedBeforeItIsReleased() {
        publish(ORDERS, "a=1\nb=1\n");
        save("a=1\nb=1\n", "a=2\nb=1\n");
        publish(ORDERS, "a=1\nb=2\n");
        var merged = save("a=2\nb=1\n", "a=3\nb=1\n");
        assertThat(merged.getMerged()).isEqualTo("a=3\nb=2\n");
        long draft = save(merged.getCurrent(), merged.getMerged()).getDraft();
        configs()
                .releaseDraft(ReleaseDraftRequest.newBuilder()
                        .setNamespace(ORDERS)
                        .setDraft(draft)
                        .build());
        assertThat(get(ConfigClient.getDefaultInstance())).isEqualTo("a=3\nb=2\n");
    }

    @Test
    void errorsNameTheCause() {
        assertThatThrownBy(() -> get(ConfigClient.getDefaultInstance()))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        error -> assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND))
                .hasMessageContaining("default/orders/default/default/application has no release");
        assertThatThrownBy(() -> publish(namespace("a/b"), "")).hasMessageContaining("without slashes");
        assertThatThrownBy(() -> configs().publish(PublishConfigRequest.getDefaultInstance()))
                .hasMessageContaining("names no namespace");
    }

    @Test
    void aRepeatedRequestDoesNotReplaceWhatCameInBetween() {
        var configs = ConfigsGrpc.newBlockingStub(fixture.channel());
        var publish = PublishConfigRequest.newBuilder()
                .addConfigs(PublishedConfig.newBuilder()
                        .setNamespace(ORDERS)
                        .setFile(ConfigFile.newBuilder().setText("a=1")))
                .setRequest(7)
                .build();
        var published = configs.publish(publish);
        var later = publish.toBuilder().setRequest(8);
        later.getConfigsBuilder(0).getFileBuilder().setText("a=2");
        configs.publish(later.build());
        assertThat(configs.publish(publish)).isEqualTo(published);
        var get = GetConfigRequest.newBuilder().setNamespace(ORDERS).build();
        assertThat(configs.get(get).getFile().getText()).isEqualTo("a=2");

        var save = SaveDraftRequest.newBuilder()
                .setNamespace(ORDERS)
                .setFile(ConfigFile.newBuilder().setText("a=3"))
                .setOriginal("a=2")
                .setRequest(9)
                .build();
        var saved = configs.saveDraft(save);
        assertThat(saved.getDraft()).isPositive();
        assertThat(configs.saveDraft(save)).isEqualTo(saved);
    }
}
