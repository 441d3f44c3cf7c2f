package io.althing.stacks.resource;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.Provider.Stored;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.state.StateObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Calls a configured provider for one type of resource or data source. Unlike [Provider], it
/// preserves the marks on sensitive values, and redacts those values from errors.
public final class ResourceDriver {
    /// The change that a provider has planned for an object.
    ///
    /// @param config the configuration that was sent to the provider
    /// @param forcing the paths of the changed attributes that force a replacement
    public record Proposal(Stored planned, Value config, Set<List<Value>> forcing) {}

    private final Provider provider;
    private final Value providerConfig;
    private final String type;
    private final BlockSchema schema;

    ResourceDriver(Provider provider, Value providerConfig, String type, BlockSchema schema) {
        this.provider = provider;
        this.providerConfig = providerConfig;
        this.type = type;
        this.schema = schema;
    }

    public BlockSchema schema() {
        return schema;
    }

    /// Returns the value of an object that does not exist.
    public Stored absent() {
        return new Stored(Value.nullOf(schema.type()));
    }

    /// Decodes a stored object without calling the provider. Returns an unknown value if the object
    /// is null or has another schema version.
    public static Value peek(@Nullable StateObject object, BlockSchema schema) {
        return object == null || object.schemaVersion() != schema.version()
                ? Value.unknown(schema.type())
                : SensitiveMarks.mark(
                        HclJson.decode(object.attributes(), schema.type()), object.sensitivePaths(), schema);
    }

    /// Upgrades a stored object to the provider's current schema, and returns it.
    public Stored load(StateObject object) {
        if (object.schemaVersion() > schema.version()) {
            throw new ProviderException("a newer version of the provider has written this object; use that version");
        }
        Value value =
                call(() -> provider.upgradeState(type, object.schemaVersion(), JsonTrees.write(object.attributes())));
        return new Stored(
                SensitiveMarks.mark(value, object.sensitivePaths(), schema), ByteString.copyFrom(object.privateData()));
    }

    /// Returns a copy of `base` that holds the given value. A failed apply can leave unknown parts
    /// in the value; they are stored as null.
    public StateObject store(StateObject base, Stored object) {
        Value value = known(object.value());
        return base.withValue(
                schema.version(),
                HclJson.encode(value, schema.type()),
                SensitiveMarks.of(value),
                object.privateData().toByteArray());
    }

    private static Value known(Value value) {
        return value.isWhollyKnown()
                ? value
                : value.isKnown()
                        ? value.mapParts(ResourceDriver::known)
                        : Value.nullOf(value.type()).sensitiveIf(value.isSensitive());
    }

    public Stored read(Stored current) {
        return marked(call(() -> provider.read(type, current), current.value()), current.value());
    }

    /// Returns the existing object with this id.
    ///
    /// @throws ProviderException if there is none
    public Stored importObject(String id) {
        Stored found = marked(call(() -> provider.importResource(type, id)), Value.NULL);
        Stored object = found.value().isNull() ? found : read(found);
        if (object.value().isNull()) {
            throw new ProviderException("the provider finds no object with this id");
        }
        return object;
    }

    public Value readData(Value config) {
        return marked(new Stored(call(() -> provider.readDataSource(type, config), config)), config)
                .value();
    }

    /// Returns the planned value of a data source that cannot be read yet: its configuration, with
    /// the computed attributes unknown.
    public Value unreadData(Value config) {
        Value value = Proposals.computed(
                schema, config.unmarked(), (_, part) -> part.isNull() ? Value.unknown(part.type()) : part);
        return marked(new Stored(value), config).value();
    }

    /// Plans a creation if `prior` is [#absent], and else an update.
    public Proposal propose(Stored prior, Value config, ResourceConfig.Lifecycle lifecycle) {
        Value before = prior.value().unmarked();
        Value effective = before.isNull() ? config : Proposals.ignoring(lifecycle, schema, prior.value(), config);
        Value given = effective.unmarked();
        Provider.Planned answer = call(
                () -> provider.plan(type, prior, Proposals.proposed(schema, before, given), given),
                prior.value(),
                config);
        Value after = answer.state().value();
        if (!after.isPresent()) {
            throw new ProviderException("the provider has planned no object; this is a fault of the provider");
        }
        if (answer.legacyTypeSystem() && !before.isNull()) {
            after = lifecycle.ignoresAll() ? before : Proposals.ignoring(lifecycle, schema, before, after);
        }
        Set<List<Value>> forcing = new HashSet<>();
        for (List<Value> path : answer.requiresReplace()) {
            if (!before.isNull() && !ValuePaths.isSame(ValuePaths.get(before, path), ValuePaths.get(after, path))) {
                forcing.add(path);
            }
        }
        return new Proposal(marked(new Stored(after, answer.state().privateData()), effective), given, forcing);
    }

    /// Returns the planned value of a replacement. As in OpenTofu, ignored attributes that were
    /// sensitive stay so in the plan.
    ///
    /// @param update the value that an update in place would have had
    public Value replacement(Value update, Value config, ResourceConfig.Lifecycle lifecycle) {
        return marked(propose(absent(), config, lifecycle).planned(), update).value();
    }

    /// Returns whether the same parts of both values are marked as sensitive. The values themselves
    /// are not compared.
    public static boolean hasSameMarks(Value one, Value other) {
        return SensitiveMarks.of(one).equals(SensitiveMarks.of(other));
    }

    /// Creates or updates an object as proposed. If this method throws, it is unknown whether the
    /// change took effect.
    public Provider.Applied apply(Stored prior, Proposal proposal) {
        Value planned = proposal.planned().value();
        Provider.Applied applied = call(
                () -> provider.apply(type, prior.value(), proposal.planned(), proposal.config()),
                prior.value(),
                planned);
        Stored result = marked(applied.state(), planned);
        List<String> errors = new ArrayList<>();
        applied.errors().forEach(error -> errors.add(scrub(error, prior.value(), planned, result.value())));
        if (errors.isEmpty()
                && (result.value().isNull() != planned.isNull()
                        || !result.value().isWhollyKnown()
                        || (!applied.legacyTypeSystem() && !ValuePaths.fits(planned, result.value(), false)))) {
            errors.add("the result differs from what the provider had planned; this is a fault of the provider");
        }
        return new Provider.Applied(result, errors, applied.legacyTypeSystem());
    }

    public Provider.Applied delete(Stored prior) {
        Value none = absent().value();
        return apply(prior, new Proposal(new Stored(none, prior.privateData()), none, Set.of()));
    }

    private Stored marked(Stored object, Value like) {
        return new Stored(SensitiveMarks.mark(object.value(), SensitiveMarks.of(like), schema), object.privateData());
    }

    <T> T call(Supplier<T> call, Value... values) {
        try {
            return call.get();
        } catch (ProviderException e) {
            throw new ProviderException(scrub(String.valueOf(e.getMessage()), values));
        }
    }

    private String scrub(String message, Value... values) {
        Stream<Value> marked = Stream.of(values).map(value -> SensitiveMarks.mark(value, JsonTrees.array(), schema));
        return SensitiveMarks.scrub(
                message, Stream.concat(marked, Stream.of(providerConfig)).toList());
    }
}
