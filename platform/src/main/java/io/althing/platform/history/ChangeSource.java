package io.althing.platform.history;

import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Translates the stored changes of one kind of object, such as znodes, into the names and
/// descriptions that the list of recent changes shows to users. The objects are the rows in
/// [io.althing.store.module.StateMachineModule#authoredKeys].
public interface ChangeSource {
    /// The number of the keyspace that has the keys of etcd's clients.
    int CLIENT_KEYSPACE = 0;

    /// What a row means to users.
    ///
    /// @param instance distinguishes the objects that share a name; usually empty
    /// @param permissionKey decides to which team the object belongs
    record Subject(Bytes name, String instance, String detail, Bytes permissionKey) {}

    /// Returns the label of this kind, which is the same as in the search.
    String kind();

    int keyspace();

    /// Describes the version of a row that a revision has written. Returns null if the caller may
    /// not read that version.
    @Nullable
    Subject describe(Scope scope, Bytes key, long revision);

    /// A source whose objects are overwritten and deleted. In any other source, each new row is a
    /// release.
    interface Versioned extends ChangeSource {
        /// Returns the keys of the rows that have a name.
        KeyRange keysOf(Bytes name);

        ReadPermission toRead(Bytes name);

        ReadPermission toWrite(Bytes name);

        /// Returns the value of a version as users see it, or null if the value is gone.
        @Nullable
        Bytes valueOf(Scope scope, KeyValue version);

        /// Returns the current version of a row, or null if the row does not exist.
        default @Nullable KeyValue current(Scope scope, Bytes key) {
            return scope.keys(keyspace()).get(key);
        }

        /// Writes the value of a version again for the caller, unless the row is no longer
        /// `current`.
        CompletableFuture<?> restore(Scope scope, KeyValue version, @Nullable KeyValue current);
    }
}
