package io.althing.stacks.provider;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.Value;
import java.util.List;

/// A provider of resources. All methods block, and several threads may call them at once.
///
/// Each configuration and state has the [BlockSchema#type] of its schema. Marks on arguments are
/// ignored, and results have none. Each method but [#stop] and [#close] throws
/// [ProviderException] if the provider reports an error, crashes or does not answer in time.
public interface Provider extends AutoCloseable {
    /// A resource as the state keeps it.
    ///
    /// @param value a null value if the resource does not exist
    /// @param privateData the provider's own bytes, which only it reads
    record Stored(Value value, ByteString privateData) {
        /// Makes one without private data.
        public Stored(Value value) {
            this(value, ByteString.EMPTY);
        }
    }

    /// What a change will make of a resource.
    ///
    /// @param requiresReplace the attributes whose change needs a new resource, each as the steps
    ///     of its path: strings for names and keys, numbers for indexes
    /// @param legacyTypeSystem whether the provider may deviate from the configuration and plan
    record Planned(Stored state, List<List<Value>> requiresReplace, boolean legacyTypeSystem) {}

    /// What a change made of a resource. The state must be kept even if there are errors.
    record Applied(Stored state, List<String> errors, boolean legacyTypeSystem) {}

    /// Returns the schemas.
    ProviderSchema schema();

    /// Validates the provider's own configuration and applies it. Call it once, before any method
    /// that reads, plans, applies or imports.
    void configure(Value configuration);

    /// Checks the configuration of a resource, which may have unknown parts.
    void validateResource(String type, Value configuration);

    /// Checks the configuration of a data source, which may have unknown parts.
    void validateDataSource(String type, Value configuration);

    /// Converts the `attributes` of a state file, written under schema `version`, to a value.
    Value upgradeState(String type, long version, String json);

    /// Returns the resource as it is now.
    Stored read(String type, Stored current);

    /// Plans a creation (`prior` is null) or an update.
    ///
    /// @param proposed the configuration, with the prior values of computed attributes it omits
    Planned plan(String type, Stored prior, Value proposed, Value configuration);

    /// Creates (`prior` is null), updates, or deletes (`planned` is null) a resource. Errors that
    /// the provider reports are in the result; after an exception the outcome is unknown.
    Applied apply(String type, Value prior, Stored planned, Value configuration);

    /// Returns the resource with this id, as far as needed to [#read] it.
    Stored importResource(String type, String id);

    /// Reads a data source.
    Value readDataSource(String type, Value configuration);

    /// Asks the provider to end the running calls soon.
    default void stop() {}

    /// Releases the provider, and ends its process if it has one.
    @Override
    default void close() {}
}
