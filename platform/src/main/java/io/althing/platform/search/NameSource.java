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

/// Supplies one kind of name to the search, such as the names of topics.
///
/// @param kind a unique label in lower-case letters and hyphens, such as `topic`
/// @param names returns the names with a given prefix as a lazy stream. An empty prefix requests
///     all names. A source that cannot seek to a prefix efficiently returns nothing for other
///     prefixes
/// @param isVisible returns whether the caller may see a name; it is called only for names that
///     match
/// @param ofTeam returns the names of a team. A source that cannot seek to them returns [#SKIPPED] for
///     each other name, so that the search can stop in time
public record NameSource(
        String kind,
        BiFunction<Scope, String, Stream<Bytes>> names,
        BiPredicate<Scope, Bytes> isVisible,
        BiFunction<Scope, String, Stream<Bytes>> ofTeam) {
    public static final Bytes SKIPPED = Bytes.EMPTY;

    /// Creates a source in which the names of a team begin with the team's name.
    public NameSource(
            String kind, BiFunction<Scope, String, Stream<Bytes>> names, BiPredicate<Scope, Bytes> isVisible) {
        this(
                kind,
                names,
                isVisible,
                (scope, team) -> Stream.concat(
                        names.apply(scope, team).limit(1),
                        Stream.of("-", "/", "%").flatMap(separator -> names.apply(scope, team + separator))));
    }

    /// Returns this source for names that have their team at any place, and a cheap permission.
    public NameSource withTeamAnywhere() {
        return new NameSource(
                kind,
                names,
                isVisible,
                (scope, team) -> names.apply(scope, "")
                        .map(name -> text(name).contains(team) && isVisible.test(scope, name) ? name : SKIPPED));
    }

    /// The context of one search: the store to read, and the caller.
    public record Scope(StoreView store, Caller caller) {
        /// Returns the latest state of a state machine.
        public KeyspaceView keys(int stateMachine) {
            return store.keys(stateMachine);
        }

        public boolean may(ReadPermission permission) {
            return permission.check(store.authorizer(), caller) == null;
        }
    }

    /// Creates a source of names that are strings. A caller sees a name if it may read the key that
    /// `permissionKey` returns for that name.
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

    /// Decodes a name from UTF-8.
    public static String text(Bytes name) {
        return new String(name.array(), StandardCharsets.UTF_8);
    }
}
