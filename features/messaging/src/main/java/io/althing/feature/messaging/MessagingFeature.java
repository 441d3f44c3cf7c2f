package io.althing.feature.messaging;

import io.althing.feature.messaging.service.ConsumerUpkeep;
import io.althing.feature.messaging.service.SenderChecks;
import io.althing.feature.messaging.service.nativeapi.MessagingService;
import io.althing.feature.messaging.state.MessagingDirectory;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// Registers the state machine, the controllers and the native API of messaging with the server.
public final class MessagingFeature implements Feature {
    @Override
    public String name() {
        return "messaging";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(MessagingModule.MACHINE);
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(
                NameSource.of(
                        "topic", MessagingModule.NUMBER, MessagingDirectory::topics, MessagingNames::permissionOfTopic),
                NameSource.of(
                        "group",
                        MessagingModule.NUMBER,
                        MessagingDirectory::groups,
                        MessagingNames::permissionOfGroup));
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                ControllerSpec.whenDue(
                        "due-messages",
                        MessagingModule.MACHINE,
                        MessagingReader.changesOfDue(),
                        keys -> new MessagingReader(keys).nextDueMillis(),
                        MessagingRequest.of(new MessagingOperation.RunDue())),
                ControllerSpec.atEveryMember("sender-checks", SenderChecks::new),
                ConsumerUpkeep.SPEC);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        return new Running(new MessagingService(context));
    }

    private record Running(MessagingService messaging) implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(messaging);
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            messaging.writeMetrics(out);
        }

        @Override
        public void drain() {
            messaging.drain();
        }

        @Override
        public void close() {
            messaging.close();
        }
    }
}
