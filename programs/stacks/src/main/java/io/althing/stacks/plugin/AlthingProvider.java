package io.althing.stacks.plugin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.ProviderSchema;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The Terraform provider that manages a cluster's keys, users, roles, service instances,
/// configuration, topics and consumer groups.
///
/// Creating a resource fails if the object already exists, because a later destroy would delete it.
/// The user must import such an object instead. Every resource type except `althing_user` is also a
/// data source.
public final class AlthingProvider implements Provider {
    /// The provider's source address. No public registry can have this host name, so no registry
    /// can supply a fake provider under this address.
    public static final String SOURCE = "althing.internal/althing/althing";

    private static final Map<String, ManagedKind> KINDS = Map.ofEntries(
            Map.entry("althing_key", new KeyKind()),
            Map.entry("althing_user", new UserKind()),
            Map.entry("althing_role", new RoleKind()),
            Map.entry("althing_service_instance", new InstanceKind()),
            Map.entry("althing_config", new ConfigKind()),
            Map.entry("althing_topic", new TopicKind()),
            Map.entry("althing_consumer_group", new GroupKind()));
    private static final ProviderSchema SCHEMA =
            new ProviderSchema(ProviderSettings.SCHEMA, schemas(false), schemas(true));

    private final @Nullable Althing shared;

    // The monitor of this object guards the next two fields.
    @GuardedBy("this")
    private ProviderSettings settings = new ProviderSettings(Value.object(Map.of()));

    @GuardedBy("this")
    private @Nullable Althing own;

    /// Creates the provider.
    ///
    /// @param shared the client to use if the `provider` block has no settings; the provider does
    ///     not close it
    public AlthingProvider(@Nullable Althing shared) {
        this.shared = shared;
    }

    private static Map<String, BlockSchema> schemas(boolean data) {
        Map<String, BlockSchema> schemas = new TreeMap<>();
        KINDS.forEach((type, kind) -> {
            Map<String, Field> fields =
                    new TreeMap<>(Map.of("id", Field.of(Type.STRING, "The id for import.", Flag.COMPUTED)));
            for (ResourceArgument argument : kind.arguments()) {
                Field field = argument.field();
                fields.put(
                        argument.name(),
                        data && !kind.identity().contains(argument.name())
                                ? Field.of(field.type(), field.description(), Flag.COMPUTED)
                                : field);
            }
            if (!data || !(kind instanceof UserKind)) {
                schemas.put(type, new BlockSchema(0, fields, Map.of()));
            }
        });
        return schemas;
    }

    @Override
    public ProviderSchema schema() {
        return SCHEMA;
    }

    @Override
    public synchronized void configure(Value configuration) {
        settings = new ProviderSettings(configuration.unmarked());
    }

    /// Returns the client. It connects on first use, so that a plan without Althing resources needs
    /// no cluster.
    private synchronized Althing client() {
        if (shared != null && settings.isEmpty()) {
            return shared;
        }
        if (own == null) {
            own = settings.connect();
        }
        return own;
    }

    @Override
    public void validateResource(String type, Value configuration) {
        guarded(() -> complete(kind(type), configuration, true));
    }

    @Override
    public void validateDataSource(String type, Value configuration) {
        SCHEMA.dataSource(type);
    }

    @Override
    public Value upgradeState(String type, long version, String json) {
        if (version != 0) {
            throw new ProviderException("a newer provider has written this " + type + "; install that one");
        }
        return guarded(
                () -> HclJson.decode(HclJson.parse(json), SCHEMA.resource(type).type()));
    }

    @Override
    public Stored read(String type, Stored current) {
        Value known = current.value().unmarked();
        return new Stored(guarded(() -> find(kind(type), known).orElse(Value.nullOf(known.type()))));
    }

    private Optional<Value> find(ManagedKind kind, Value known) {
        try {
            return kind.read(client(), known);
        } catch (NotFoundException _) {
            return Optional.empty();
        }
    }

    @Override
    public Planned plan(String type, Stored prior, Value proposed, Value configuration) {
        if (proposed.isNull()) {
            return new Planned(new Stored(proposed), List.of(), false);
        }
        Value before = prior.value().unmarked();
        Value after = guarded(() -> complete(kind(type), configuration, true));
        // Removing an argument also forces a replacement, because the cluster can change a password but cannot
        // remove it.
        List<List<Value>> replace = kind(type).arguments().stream()
                .filter(argument ->
                        !before.isNull() && !before.get(argument.name()).equals(after.get(argument.name())))
                .filter(argument ->
                        argument.fixed() || after.get(argument.name()).isNull())
                .map(argument -> List.of(Value.of(argument.name())))
                .toList();
        return new Planned(new Stored(after), replace, false);
    }

    /// Fills in the defaults and the id.
    private static Value complete(ManagedKind kind, Value configuration, boolean validate) {
        Value value = configuration.unmarked();
        for (ResourceArgument argument : kind.arguments()) {
            value = value.get(argument.name()).isNull() ? value.with(argument.name(), argument.fallback()) : value;
        }
        List<Value> identity = kind.identity().stream().map(value::get).toList();
        value = value.with(
                "id",
                identity.stream().allMatch(Value::isKnown)
                        ? Value.of(identity.stream().map(Value::asString).collect(Collectors.joining("/")))
                        : Value.unknown(Type.STRING));
        if (validate && value.isWhollyKnown()) {
            kind.validate(value);
        }
        return value;
    }

    @Override
    public Applied apply(String type, Value prior, Stored planned, Value configuration) {
        ManagedKind kind = kind(type);
        Value wanted = planned.value().unmarked();
        Value current = prior.unmarked();
        try {
            if (wanted.isNull()) {
                find(kind, current).ifPresent(found -> kind.delete(client(), found));
                return new Applied(new Stored(wanted), List.of(), false);
            }
            if (current.isNull()) {
                if (find(kind, wanted).isPresent()) {
                    throw new IllegalArgumentException("this " + type + " exists already; import it with the id "
                            + String.join("/", kind.identity()).toUpperCase(Locale.ROOT));
                }
                current = kind.create(client(), wanted);
            }
            if (!current.equals(wanted)) {
                kind.update(client(), current, wanted);
            }
            return new Applied(new Stored(wanted), List.of(), false);
        } catch (AlthingException | IllegalArgumentException | ValueException | UncheckedIOException e) {
            if (e instanceof UnknownOutcomeException && current.isNull()) {
                throw new ProviderException("the " + type + " may or may not have been created: " + e.getMessage());
            }
            return new Applied(new Stored(current), List.of(String.valueOf(e.getMessage())), false);
        }
    }

    @Override
    public Stored importResource(String type, String id) {
        List<String> names = kind(type).identity();
        String[] parts = id.split("/", names.size());
        if (parts.length != names.size()) {
            throw new ProviderException(
                    "the id of an " + type + " is " + String.join("/", names).toUpperCase(Locale.ROOT));
        }
        var identity = JsonTrees.object();
        IntStream.range(0, parts.length).forEach(i -> identity.put(names.get(i), parts[i]));
        return new Stored(
                existing(type, HclJson.decode(identity, SCHEMA.resource(type).type())));
    }

    @Override
    public Value readDataSource(String type, Value configuration) {
        return existing(type, configuration);
    }

    private Value existing(String type, Value identity) {
        return guarded(() -> find(kind(type), complete(kind(type), identity, false)))
                .orElseThrow(() -> new ProviderException("the cluster has no such " + type));
    }

    @Override
    public synchronized void close() {
        if (own != null) {
            own.close();
        }
    }

    private static ManagedKind kind(String type) {
        return Optional.ofNullable(KINDS.get(type))
                .orElseThrow(() -> new ProviderException("the provider has no resource type " + type));
    }

    private static <T> T guarded(Supplier<T> work) {
        try {
            return work.get();
        } catch (AlthingException | IllegalArgumentException | ValueException | UncheckedIOException e) {
            throw new ProviderException(String.valueOf(e.getMessage()));
        }
    }
}
