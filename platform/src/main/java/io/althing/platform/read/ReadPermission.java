package io.althing.platform.read;

import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import org.jspecify.annotations.Nullable;

/// What a caller needs for a read. Roles grant ranges of keys, and each feature says which key stands
/// for which of its names.
@FunctionalInterface
public interface ReadPermission {
    /// For a list, which must itself leave out what [StateAccess#mayRead] refuses.
    ReadPermission ANY_USER = Authorizer::checkAuthenticated;

    ReadPermission ROOT = Authorizer::checkRoot;

    /// Returns why the caller may not read; null if it may.
    @Nullable
    Failure check(Authorizer authorizer, Caller caller);

    static ReadPermission of(Bytes key) {
        return of(KeyRange.single(key));
    }

    /// Returns the permission to read all of a range.
    static ReadPermission of(KeyRange range) {
        return (authorizer, caller) -> authorizer.checkRead(caller, range);
    }

    /// Returns the permission to read at least one key of a range, for a list as with [#ANY_USER].
    static ReadPermission partOf(KeyRange range) {
        return (authorizer, caller) -> authorizer.checkReadPartOf(caller, range);
    }

    /// Returns the permission to write a key, for what writers need to know.
    static ReadPermission toWrite(Bytes key) {
        return (authorizer, caller) -> authorizer.checkWrite(caller, KeyRange.single(key));
    }

    default ReadPermission and(ReadPermission other) {
        return (authorizer, caller) ->
                check(authorizer, caller) instanceof Failure failure ? failure : other.check(authorizer, caller);
    }

    default ReadPermission or(ReadPermission other) {
        return (authorizer, caller) -> check(authorizer, caller) == null ? null : other.check(authorizer, caller);
    }
}
