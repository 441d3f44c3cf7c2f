package io.althing.stacks.plugin;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.WireSchemas;
import io.althing.stacks.provider.WireValues;
import io.grpc.stub.StreamObserver;
import java.util.List;
import tfplugin6.ProviderGrpc;
import tfplugin6.Tfplugin6;
import tfplugin6.Tfplugin6.ApplyResourceChange;
import tfplugin6.Tfplugin6.AttributePath;
import tfplugin6.Tfplugin6.ConfigureProvider;
import tfplugin6.Tfplugin6.DynamicValue;
import tfplugin6.Tfplugin6.GetProviderSchema;
import tfplugin6.Tfplugin6.ImportResourceState;
import tfplugin6.Tfplugin6.PlanResourceChange;
import tfplugin6.Tfplugin6.ReadDataSource;
import tfplugin6.Tfplugin6.ReadResource;
import tfplugin6.Tfplugin6.StopProvider;
import tfplugin6.Tfplugin6.UpgradeResourceState;
import tfplugin6.Tfplugin6.ValidateDataResourceConfig;
import tfplugin6.Tfplugin6.ValidateProviderConfig;
import tfplugin6.Tfplugin6.ValidateResourceConfig;

/// Serves Althing's provider over Terraform's plugin protocol 6. It ignores the protocol's private
/// data, which this provider does not use.
final class PluginService extends ProviderGrpc.ProviderImplBase {
    private final AlthingProvider provider;

    PluginService(AlthingProvider provider) {
        this.provider = provider;
    }

    @Override
    public void getProviderSchema(GetProviderSchema.Request request, StreamObserver<GetProviderSchema.Response> out) {
        send(out, WireSchemas.encode(provider.schema()));
    }

    @Override
    public void validateProviderConfig(
            ValidateProviderConfig.Request request, StreamObserver<ValidateProviderConfig.Response> out) {
        send(out, ValidateProviderConfig.Response.getDefaultInstance());
    }

    @Override
    public void configureProvider(ConfigureProvider.Request request, StreamObserver<ConfigureProvider.Response> out) {
        var answer = ConfigureProvider.Response.newBuilder();
        var errors = errorsOf(() -> provider.configure(WireValues.decode(
                request.getConfig(), provider.schema().provider().type())));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void validateResourceConfig(
            ValidateResourceConfig.Request request, StreamObserver<ValidateResourceConfig.Response> out) {
        String type = request.getTypeName();
        var answer = ValidateResourceConfig.Response.newBuilder();
        var errors = errorsOf(() -> provider.validateResource(type, decode(type, request.getConfig())));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void validateDataResourceConfig(
            ValidateDataResourceConfig.Request request, StreamObserver<ValidateDataResourceConfig.Response> out) {
        String type = request.getTypeName();
        var answer = ValidateDataResourceConfig.Response.newBuilder();
        var errors = errorsOf(() -> provider.validateDataSource(type, decode(type, request.getConfig())));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void upgradeResourceState(
            UpgradeResourceState.Request request, StreamObserver<UpgradeResourceState.Response> out) {
        String type = request.getTypeName();
        var answer = UpgradeResourceState.Response.newBuilder();
        var errors = errorsOf(() -> answer.setUpgradedState(encode(
                type,
                provider.upgradeState(
                        type,
                        request.getVersion(),
                        request.getRawState().getJson().toStringUtf8()))));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void readResource(ReadResource.Request request, StreamObserver<ReadResource.Response> out) {
        String type = request.getTypeName();
        var answer = ReadResource.Response.newBuilder();
        var errors = errorsOf(() -> answer.setNewState(encode(
                type,
                provider.read(type, stored(type, request.getCurrentState())).value())));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void planResourceChange(
            PlanResourceChange.Request request, StreamObserver<PlanResourceChange.Response> out) {
        String type = request.getTypeName();
        var answer = PlanResourceChange.Response.newBuilder();
        var errors = errorsOf(() -> {
            Provider.Planned planned = provider.plan(
                    type,
                    stored(type, request.getPriorState()),
                    decode(type, request.getProposedNewState()),
                    decode(type, request.getConfig()));
            answer.setPlannedState(encode(type, planned.state().value()));
            planned.requiresReplace()
                    .forEach(path -> answer.addRequiresReplace(AttributePath.newBuilder()
                            .addSteps(AttributePath.Step.newBuilder()
                                    .setAttributeName(path.getFirst().asString()))));
        });
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void applyResourceChange(
            ApplyResourceChange.Request request, StreamObserver<ApplyResourceChange.Response> out) {
        String type = request.getTypeName();
        var answer = ApplyResourceChange.Response.newBuilder().setNewState(request.getPriorState());
        var errors = errorsOf(() -> {
            Provider.Applied applied = provider.apply(
                    type,
                    decode(type, request.getPriorState()),
                    stored(type, request.getPlannedState()),
                    decode(type, request.getConfig()));
            answer.setNewState(encode(type, applied.state().value()));
            applied.errors().forEach(message -> answer.addDiagnostics(error(message)));
        });
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void importResourceState(
            ImportResourceState.Request request, StreamObserver<ImportResourceState.Response> out) {
        String type = request.getTypeName();
        var answer = ImportResourceState.Response.newBuilder();
        var errors = errorsOf(() -> answer.addImportedResources(ImportResourceState.ImportedResource.newBuilder()
                .setTypeName(type)
                .setState(encode(
                        type, provider.importResource(type, request.getId()).value()))));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    @Override
    public void readDataSource(ReadDataSource.Request request, StreamObserver<ReadDataSource.Response> out) {
        String type = request.getTypeName();
        var answer = ReadDataSource.Response.newBuilder();
        var errors = errorsOf(() ->
                answer.setState(encode(type, provider.readDataSource(type, decode(type, request.getConfig())))));
        send(out, answer.addAllDiagnostics(errors).build());
    }

    /// Only acknowledges the request. Every request to the cluster ends within seconds, so nothing
    /// needs to be interrupted.
    @Override
    public void stopProvider(StopProvider.Request request, StreamObserver<StopProvider.Response> out) {
        send(out, StopProvider.Response.getDefaultInstance());
    }

    /// Decodes the value of a resource or data source. A data source has the same value type as the
    /// resource with the same name.
    private Value decode(String type, DynamicValue wire) {
        return WireValues.decode(wire, provider.schema().resource(type).type());
    }

    private Provider.Stored stored(String type, DynamicValue wire) {
        return new Provider.Stored(decode(type, wire));
    }

    private DynamicValue encode(String type, Value value) {
        return WireValues.encode(value, provider.schema().resource(type).type());
    }

    private static List<Tfplugin6.Diagnostic> errorsOf(Runnable work) {
        try {
            work.run();
            return List.of();
        } catch (ProviderException e) {
            return List.of(error(String.valueOf(e.getMessage())));
        }
    }

    private static Tfplugin6.Diagnostic error(String message) {
        return Tfplugin6.Diagnostic.newBuilder()
                .setSeverity(Tfplugin6.Diagnostic.Severity.ERROR)
                .setSummary(message)
                .build();
    }

    static <T> void send(StreamObserver<T> out, T answer) {
        out.onNext(answer);
        out.onCompleted();
    }
}
