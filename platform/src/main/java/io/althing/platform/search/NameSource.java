package io.althing.platform.search;

import io.althing.platform.read.ReadPermission;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/// One kind of names that the search finds, such as topics.
///
/// @param kind lower-case letters and hyphens that no other source has
/// @param names returns the names that begin with a text, as a stream that reads only as far as it
///     is consumed. If it cannot seek to them, it returns none for a text that is not empty
/// @param isVisible whether the caller may learn of a name; asked only for names that match
public record NameSource(
        String kind, BiFunction<Scope, String, Stream<Bytes>> names, BiPredicate<Scope, Bytes> isVisible) {
    /// What one search reads, and for which caller.
    public record Scope(StoreView store, Caller caller) {
        /// Returns the latest state of a state machine.
        public KeyspaceView keys(int stateMachine) {
            return store.keys(stateMachine);
        }

        public boolean may(ReadPermission permission) {
            return permission.check(store.authorizer(), caller) == null;
        }
    }

    /// Returns a source of texts, each of which needs the permission to read one key.
    public static NameSource of(
            String kind,
            int stateMachine,
            BiFunction<KeyspaceView, String, Stream<String>> names,
            Function<String, Bytes> permissionKey) {
        return new NameSource(
                kind,
                (scope, prefix) -> names.apply(scope.keys(stateMachine), prefix).map(Bytes::utf8),
                (scope, name) -> scope.may(ReadPermission.of(permissionKey.apply(text(name)))));
    }

    /// Returns the text whose UTF-8 a name is.
    public static String text(Bytes name) {
        return new String(name.array(), StandardCharsets.UTF_8);
    }
}
