package io.althing.platform.activity.view;

import io.althing.platform.activity.NameKind;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Says who may see the names of one kind in the views. A name can be a secret, such as the token in
/// a session's key. It need not exist, and can be a prefix or be malformed.
///
/// @param mayRead whether the caller may see the name, and its own team's use of it
/// @param mayWrite whether the caller may also learn that other clients use the name
public record NameRule(NameKind kind, BiPredicate<Scope, Bytes> mayRead, BiPredicate<Scope, Bytes> mayWrite) {

    /// Creates the rule for a kind whose names are the keys of permissions in a space.
    public static NameRule of(NameKind kind, PermissionSpace space) {
        return new NameRule(
                kind,
                (scope, name) -> scope.may(ReadPermission.of(space, name)),
                (scope, name) -> scope.may(ReadPermission.toWrite(space, name)));
    }

    /// Creates the rule for a kind whose permissions have a key for each name, such as `topic/NAME`.
    public static NameRule of(NameKind kind, UnaryOperator<Bytes> permissionKey) {
        return new NameRule(
                kind,
                (scope, name) -> scope.may(ReadPermission.of(permissionKey.apply(name))),
                (scope, name) -> scope.may(ReadPermission.toWrite(permissionKey.apply(name))));
    }

    /// Works like [#of(NameKind, UnaryOperator)] for a kind whose names are texts.
    public static NameRule ofText(NameKind kind, Function<String, Bytes> permissionKey) {
        return of(kind, name -> permissionKey.apply(NameSource.text(name)));
    }
}
