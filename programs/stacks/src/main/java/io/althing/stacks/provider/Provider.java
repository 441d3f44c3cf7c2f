package io.althing.stacks.provider;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.Value;
import java.util.List;

/// A Terraform provider, which reads and changes resources. All methods block and are thread-safe.
///
/// Each configuration and state has the [BlockSchema#type] of its schema. Sensitive marks on
/// arguments are ignored, and results have no marks. Every method except [#close]
/// throws [ProviderException] if the provider reports an error, crashes or times out.
public interface Provider extends AutoCloseable {
    /// A resource as it is stored in the state.
    ///
    /// @param value the resource's attributes; a null value if the resource does not exist
    /// @param privateData opaque bytes that only the provider interprets
    record Stored(Value value, ByteString privateData) {
        /// Creates a stored resource without private data.
        public Stored(Value value) {
            this(value, ByteString.EMPTY);
        }
    }

    /// The result of planning a change: the expected state of the resource.
    ///
    /// @param requiresReplace the paths of the attributes whose change forces a replacement. In a
    ///     path, strings are names or keys, and numbers are indexes
    /// @param legacyTypeSystem whether the provider may deviate from the configuration and the plan
    record Planned(Stored state, List<List<Value>> requiresReplace, boolean legacyTypeSystem) {}

    /// The result of applying a change. The caller must store the state even if there are errors.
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

    /// Imports the resource with this id. The result may be incomplete, but has enough attributes
    /// to pass it to [#read].
    Stored importResource(String type, String id);

    /// Reads a data source.
    Value readDataSource(String type, Value configuration);

    /// Asks the provider to end its running calls early. They still return what they have done.
    default void stop() {}

    /// Releases the provider, and ends its process if it has one.
    @Override
    default void close() {}
}
