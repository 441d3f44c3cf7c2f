package io.althing.platform.read;

import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import org.jspecify.annotations.Nullable;

/// The permission that a caller needs for a read. Roles grant access to ranges of keys, so each
/// feature maps its objects to keys, such as `topic/NAME` for a topic. The methods without a
/// [PermissionSpace] are for such keys, which begin with a prefix of their feature.
@FunctionalInterface
public interface ReadPermission {
    /// Admits any authenticated user. Use it for a list, whose code must then leave out the entries
    /// that [StateAccess#mayRead] refuses.
    ReadPermission ANY_USER = Authorizer::checkAuthenticated;

    ReadPermission ROOT = Authorizer::checkRoot;

    /// Returns the reason for refusing the caller, or null if the caller has this permission.
    @Nullable
    Failure check(Authorizer authorizer, Caller caller);

    static ReadPermission of(Bytes key) {
        return of(KeyRange.single(key));
    }

    /// Returns a permission that requires read access to every key of a range.
    static ReadPermission of(KeyRange range) {
        return (authorizer, caller) -> authorizer.checkRead(caller, range);
    }

    static ReadPermission of(PermissionSpace space, Bytes name) {
        return of(space, KeyRange.single(name));
    }

    /// Returns a permission that requires read access to every name of a range in a space.
    static ReadPermission of(PermissionSpace space, KeyRange range) {
        return (authorizer, caller) -> authorizer.checkRead(caller, space, range);
    }

    /// Returns a permission that requires read access to at least one key of a range. As with
    /// [#ANY_USER], the list must filter its entries itself.
    static ReadPermission partOf(KeyRange range) {
        return (authorizer, caller) -> authorizer.checkReadPartOf(caller, range);
    }

    /// Returns a permission that requires write access to a key. Use it for reads of data that
    /// writers need.
    static ReadPermission toWrite(Bytes key) {
        return (authorizer, caller) -> authorizer.checkWrite(caller, KeyRange.single(key));
    }

    static ReadPermission toWrite(PermissionSpace space, Bytes name) {
        return (authorizer, caller) -> authorizer.checkWrite(caller, space, KeyRange.single(name));
    }

    /// Returns a permission that requires write access to at least one key of a range.
    static ReadPermission toWritePartOf(KeyRange range) {
        return (authorizer, caller) -> authorizer.checkWritePartOf(caller, range);
    }

    default ReadPermission and(ReadPermission other) {
        return (authorizer, caller) ->
                check(authorizer, caller) instanceof Failure failure ? failure : other.check(authorizer, caller);
    }

    default ReadPermission or(ReadPermission other) {
        return (authorizer, caller) -> check(authorizer, caller) == null ? null : other.check(authorizer, caller);
    }
}
