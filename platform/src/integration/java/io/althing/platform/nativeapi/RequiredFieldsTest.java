package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.CanaryRule;
import io.althing.api.v1.ChangeCanaryRequest;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.CountersGrpc;
import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.EnterBarrierRequest;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ReportTryRequest;
import io.althing.api.v1.ReviewDraftRequest;
import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.SeekRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SetInstanceStateRequest;
import io.althing.api.v1.SettleRequest;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.api.v1.TransactionsGrpc;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A request is refused if it leaves out a field whose zero value would be a choice with consequences.
class RequiredFieldsTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void report() {
        softly.assertAll();
    }

    private void needs(String field, ThrowingCallable call) {
        softly.assertThat(String.valueOf(catchThrowable(call)))
                .contains("INVALID_ARGUMENT", "`" + field + "` is missing: set it to ");
    }

    @Test
    void transactionsNeedTheirKindAndEachOutcome() {
        var stub = TransactionsGrpc.newBlockingStub(fixture.channel());
        needs(
                "kind",
                () -> stub.begin(
                        BeginTransactionRequest.newBuilder().setApplication("a").build()));
        needs(
                "commit",
                () -> stub.decide(
                        DecideTransactionRequest.newBuilder().setId("t").build()));
        needs(
                "done",
                () -> stub.reportTry(
                        ReportTryRequest.newBuilder().setId("t").setBranch("a").build()));
        needs(
                "undo",
                () -> stub.enterBarrier(EnterBarrierRequest.newBuilder()
                        .setId("t")
                        .setBranch("a")
                        .setAction("cancel")
                        .build()));
    }

    @Test
    void changesOfConfigurationNeedTheirContentAndVerdict() {
        var stub = ConfigsGrpc.newBlockingStub(fixture.channel());
        var id = ConfigNamespace.newBuilder().setApplication("a").setName("n").build();
        var canary = StartCanaryRequest.newBuilder().setNamespace(id);
        needs(
                "file",
                () -> stub.publish(PublishConfigRequest.newBuilder()
                        .addConfigs(PublishedConfig.newBuilder().setNamespace(id))
                        .build()));
        needs(
                "file",
                () -> stub.saveDraft(
                        SaveDraftRequest.newBuilder().setNamespace(id).build()));
        needs(
                "file",
                () -> stub.startCanary(
                        canary.clone().setRule(CanaryRule.getDefaultInstance()).build()));
        needs(
                "rule",
                () -> stub.startCanary(
                        canary.clone().setFile(ConfigFile.getDefaultInstance()).build()));
        needs(
                "rule",
                () -> stub.changeCanary(
                        ChangeCanaryRequest.newBuilder().setNamespace(id).build()));
        needs(
                "promote",
                () -> stub.endCanary(
                        EndCanaryRequest.newBuilder().setNamespace(id).build()));
        needs(
                "approve",
                () -> stub.reviewDraft(
                        ReviewDraftRequest.newBuilder().setNamespace(id).build()));
        needs(
                "settings",
                () -> stub.putSettings(PutNamespaceSettingsRequest.newBuilder()
                        .setNamespace(id)
                        .build()));
    }

    @Test
    void instancesAreNotUpOrHealthyByOmission() {
        var stub = ServicesGrpc.newBlockingStub(fixture.channel());
        var id = InstanceId.newBuilder().setName("a").build();
        needs(
                "state",
                () -> stub.setState(
                        SetInstanceStateRequest.newBuilder().setId(id).build()));
        needs(
                "health",
                () -> stub.reportHealth(
                        ReportHealthRequest.newBuilder().setId(id).build()));
    }

    @Test
    void messagesAreNotAcknowledgedOrRepeatedByOmission() {
        var stub = MessagingGrpc.newBlockingStub(fixture.channel());
        needs(
                "outcome",
                () -> stub.settle(SettleRequest.newBuilder()
                        .setTopic("t")
                        .setGroup("g")
                        .addSettle(Settlement.getDefaultInstance())
                        .build()));
        needs(
                "time_millis",
                () -> stub.seek(
                        SeekRequest.newBuilder().setTopic("t").setGroup("g").build()));
    }

    @Test
    void countersAreNotIncreasedByOmission() {
        var change = ChangeCounterRequest.newBuilder()
                .setName("n")
                .setRequest(1)
                .setOperand(5)
                .build();
        needs("change", () -> CountersGrpc.newBlockingStub(fixture.channel()).change(change));
    }
}
