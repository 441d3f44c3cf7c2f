package io.althing.stacks.provider;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tfplugin6.ProviderGrpc;
import tfplugin6.Tfplugin6;
import tfplugin6.Tfplugin6.ApplyResourceChange;
import tfplugin6.Tfplugin6.AttributePath;
import tfplugin6.Tfplugin6.ConfigureProvider;
import tfplugin6.Tfplugin6.DynamicValue;
import tfplugin6.Tfplugin6.GetProviderSchema;
import tfplugin6.Tfplugin6.ImportResourceState;
import tfplugin6.Tfplugin6.PlanResourceChange;
import tfplugin6.Tfplugin6.RawState;
import tfplugin6.Tfplugin6.ReadDataSource;
import tfplugin6.Tfplugin6.ReadResource;
import tfplugin6.Tfplugin6.UpgradeResourceState;
import tfplugin6.Tfplugin6.ValidateDataResourceConfig;
import tfplugin6.Tfplugin6.ValidateProviderConfig;
import tfplugin6.Tfplugin6.ValidateResourceConfig;

/// A [Provider] that runs in its own process and speaks Terraform's plugin protocol 5 or 6.
///
/// Strings that are marked as sensitive in any argument are redacted from the provider's errors and
/// warnings.
public final class PluginProvider implements Provider {
    /// The Terraform version that this engine reports to providers.
    private static final String TERRAFORM_VERSION = "1.10.0";

    private static final DynamicValue NO_META = WireValues.encode(Value.NULL, Type.DYNAMIC);

    /// The shortest secret that is redacted. Shorter strings would match unrelated text in
    /// messages.
    private static final int MIN_SECRET_CHARACTERS = 3;

    /// The timeouts for a provider.
    ///
    /// @param start the timeout for the handshake, and for reading the schemas
    /// @param call the timeout for each call that changes nothing
    /// @param apply the timeout for each call that changes an object
    public record Timeouts(Duration start, Duration call, Duration apply) {
        /// Allows one minute to start, five minutes for a call, and two hours for a change.
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(5), Duration.ofHours(2));
    }

    private final PluginChannel channel;
    private final long pid;
    private final Timeouts timeouts;
    private final Consumer<String> warnings;
    private final ProviderSchema schema;
    private final Set<String> secrets = ConcurrentHashMap.newKeySet();
    private final Map<String, Type> resourceTypes = new ConcurrentHashMap<>();

    private PluginProvider(PluginChannel channel, long pid, Timeouts timeouts, Consumer<String> warnings) {
        this.channel = channel;
        this.pid = pid;
        this.timeouts = timeouts;
        this.warnings = warnings;
        var answer = channel.call(
                ProviderGrpc.getGetProviderSchemaMethod(),
                GetProviderSchema.Request.getDefaultInstance(),
                timeouts.start());
        schema = WireSchemas.decode(answer);
        check(answer.getDiagnosticsList());
    }

    /// Starts a provider, and reads its schemas.
    ///
    /// @param directory the provider's working directory
    /// @param warnings gets the provider's warnings, on the thread of the call
    /// @throws ProviderException if the program does not start as a provider
    public static PluginProvider start(Path program, Path directory, Timeouts timeouts, Consumer<String> warnings) {
        String name = String.valueOf(program.getFileName()).replaceFirst("^terraform-provider-", "");
        Runnable undo = () -> {};
        try {
            var process = new PluginProcess(name, program, directory);
            undo = process::close;
            var channel = new PluginChannel(name, process, process.awaitHandshake(timeouts.start()));
            undo = channel::close;
            var provider = new PluginProvider(channel, process.pid(), timeouts, warnings);
            undo = () -> {};
            return provider;
        } catch (IOException | ValueException | IllegalArgumentException e) {
            throw new ProviderException("cannot start the provider " + program + ": " + e.getMessage());
        } finally {
            undo.run();
        }
    }

    /// Returns the id of the provider's process.
    public long pid() {
        return pid;
    }

    @Override
    public ProviderSchema schema() {
        return schema;
    }

    @Override
    public void configure(Value configuration) {
        DynamicValue wire = encode(configuration, schema.provider().type());
        var validation = ValidateProviderConfig.Request.newBuilder().setConfig(wire);
        check(channel.call(ProviderGrpc.getValidateProviderConfigMethod(), validation.build(), timeouts.call())
                .getDiagnosticsList());
        var request = ConfigureProvider.Request.newBuilder()
                .setTerraformVersion(TERRAFORM_VERSION)
                .setConfig(wire);
        check(channel.call(ProviderGrpc.getConfigureProviderMethod(), request.build(), timeouts.call())
                .getDiagnosticsList());
    }

    @Override
    public void validateResource(String type, Value configuration) {
        var request = ValidateResourceConfig.Request.newBuilder()
                .setTypeName(type)
                .setConfig(encode(configuration, typeOf(type)));
        check(channel.call(ProviderGrpc.getValidateResourceConfigMethod(), request.build(), timeouts.call())
                .getDiagnosticsList());
    }

    @Override
    public void validateDataSource(String type, Value configuration) {
        var request = ValidateDataResourceConfig.Request.newBuilder()
                .setTypeName(type)
                .setConfig(encode(configuration, schema.dataSource(type).type()));
        check(channel.call(ProviderGrpc.getValidateDataResourceConfigMethod(), request.build(), timeouts.call())
                .getDiagnosticsList());
    }

    @Override
    public Value upgradeState(String type, long version, String json) {
        var request = UpgradeResourceState.Request.newBuilder()
                .setTypeName(type)
                .setVersion(version)
                .setRawState(RawState.newBuilder().setJson(ByteString.copyFromUtf8(json)));
        var answer = channel.call(ProviderGrpc.getUpgradeResourceStateMethod(), request.build(), timeouts.call());
        check(answer.getDiagnosticsList());
        return WireValues.decode(answer.getUpgradedState(), typeOf(type));
    }

    @Override
    public Stored read(String type, Stored current) {
        var request = ReadResource.Request.newBuilder()
                .setTypeName(type)
                .setCurrentState(encode(current.value(), typeOf(type)))
                .setPrivate(current.privateData())
                .setProviderMeta(NO_META);
        var answer = channel.call(ProviderGrpc.getReadResourceMethod(), request.build(), timeouts.call());
        check(answer.getDiagnosticsList());
        return new Stored(WireValues.decode(answer.getNewState(), typeOf(type)), answer.getPrivate());
    }

    @Override
    public Planned plan(String type, Stored prior, Value proposed, Value configuration) {
        Type object = typeOf(type);
        var request = PlanResourceChange.Request.newBuilder()
                .setTypeName(type)
                .setPriorState(encode(prior.value(), object))
                .setProposedNewState(encode(proposed, object))
                .setConfig(encode(configuration, object))
                .setPriorPrivate(prior.privateData())
                .setProviderMeta(NO_META);
        var answer = channel.call(ProviderGrpc.getPlanResourceChangeMethod(), request.build(), timeouts.call());
        check(answer.getDiagnosticsList());
        return new Planned(
                new Stored(WireValues.decode(answer.getPlannedState(), object), answer.getPlannedPrivate()),
                answer.getRequiresReplaceList().stream()
                        .map(PluginProvider::steps)
                        .toList(),
                answer.getLegacyTypeSystem());
    }

    @Override
    public Applied apply(String type, Value prior, Stored planned, Value configuration) {
        Type object = typeOf(type);
        var request = ApplyResourceChange.Request.newBuilder()
                .setTypeName(type)
                .setPriorState(encode(prior, object))
                .setPlannedState(encode(planned.value(), object))
                .setConfig(encode(configuration, object))
                .setPlannedPrivate(planned.privateData())
                .setProviderMeta(NO_META);
        var answer = channel.call(ProviderGrpc.getApplyResourceChangeMethod(), request.build(), timeouts.apply());
        return new Applied(
                new Stored(WireValues.decode(answer.getNewState(), object), answer.getPrivate()),
                errors(answer.getDiagnosticsList()),
                answer.getLegacyTypeSystem());
    }

    @Override
    public Stored importResource(String type, String id) {
        var request = ImportResourceState.Request.newBuilder().setTypeName(type).setId(id);
        var answer = channel.call(ProviderGrpc.getImportResourceStateMethod(), request.build(), timeouts.call());
        check(answer.getDiagnosticsList());
        if (answer.getImportedResourcesCount() != 1
                || !answer.getImportedResources(0).getTypeName().equals(type)) {
            throw new ProviderException("the provider found " + answer.getImportedResourcesCount()
                    + " resources for this id; only one " + type + " can be imported");
        }
        return new Stored(
                WireValues.decode(answer.getImportedResources(0).getState(), typeOf(type)),
                answer.getImportedResources(0).getPrivate());
    }

    @Override
    public Value readDataSource(String type, Value configuration) {
        Type object = schema.dataSource(type).type();
        var request = ReadDataSource.Request.newBuilder()
                .setTypeName(type)
                .setConfig(encode(configuration, object))
                .setProviderMeta(NO_META);
        var answer = channel.call(ProviderGrpc.getReadDataSourceMethod(), request.build(), timeouts.call());
        check(answer.getDiagnosticsList());
        return WireValues.decode(answer.getState(), object);
    }

    @Override
    public void stop() {
        try {
            channel.stop();
        } catch (ProviderException e) {
            warnings.accept(e.getMessage() + "; its running steps may continue");
        }
    }

    @Override
    public void close() {
        channel.close();
    }

    private Type typeOf(String resource) {
        return resourceTypes.computeIfAbsent(
                resource, name -> schema.resource(name).type());
    }

    private DynamicValue encode(Value value, Type type) {
        noteSecrets(value, false);
        return WireValues.encode(value, type);
    }

    private void noteSecrets(Value value, boolean inherited) {
        boolean sensitive = inherited || value.isSensitive();
        if (sensitive
                && value.isPresent()
                && (value.type().equals(Type.STRING) || value.type().equals(Type.NUMBER))) {
            String text = Coercion.convert(value, Type.STRING).asString();
            if (text.length() >= MIN_SECRET_CHARACTERS) {
                String quoted = HclJson.quote(text);
                secrets.addAll(List.of(text, quoted.substring(1, quoted.length() - 1)));
            }
        }
        value.parts().forEach(part -> noteSecrets(part, sensitive));
    }

    private void check(List<Tfplugin6.Diagnostic> diagnostics) {
        List<String> errors = errors(diagnostics);
        if (!errors.isEmpty()) {
            throw new ProviderException(String.join("; ", errors));
        }
    }

    private List<String> errors(List<Tfplugin6.Diagnostic> diagnostics) {
        List<String> errors = new ArrayList<>();
        for (Tfplugin6.Diagnostic diagnostic : diagnostics) {
            String path = steps(diagnostic.getAttribute()).stream()
                    .map(step -> Coercion.convert(step, Type.STRING).asString())
                    .collect(Collectors.joining("."));
            String text = Stream.of(path, diagnostic.getSummary(), diagnostic.getDetail())
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining(": "));
            for (String secret : secrets.stream()
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .toList()) {
                text = text.replace(secret, "(sensitive value)");
            }
            Consumer<String> sink =
                    diagnostic.getSeverity() == Tfplugin6.Diagnostic.Severity.WARNING ? warnings : errors::add;
            sink.accept(text.strip().replaceAll("\\s*\n\\s*", " "));
        }
        return errors;
    }

    private static List<Value> steps(AttributePath path) {
        return path.getStepsList().stream()
                .map(step -> step.hasElementKeyInt()
                        ? Value.of(step.getElementKeyInt())
                        : Value.of(step.hasAttributeName() ? step.getAttributeName() : step.getElementKeyString()))
                .toList();
    }
}
