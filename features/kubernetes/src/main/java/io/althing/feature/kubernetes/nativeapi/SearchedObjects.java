package io.althing.feature.kubernetes.nativeapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.platform.search.NameSource;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Provides the names of objects, such as `deployments.apps/default/web`, to the global search. A
/// user finds only the objects that the user may list.
public final class SearchedObjects {
    public static final NameSource SOURCE =
            new NameSource("object", SearchedObjects::names, SearchedObjects::isVisible, SearchedObjects::ofTeam);

    private SearchedObjects() {}

    private static Stream<Bytes> names(NameSource.Scope scope, String prefix) {
        KeyspaceView keys = scope.keys(ObjectState.NUMBER);
        // Skip Events, because their names repeat the names of the objects that they are about.
        var events = ObjectTables.OBJECTS.where("", "events");
        return !prefix.isEmpty()
                ? Stream.empty()
                : Stream.concat(
                                ObjectTables.OBJECTS.all().before("", "events").scan(keys),
                                ObjectTables.OBJECTS.all().beyond(events).scan(keys))
                        .map(row -> Bytes.utf8(row.key().path()));
    }

    /// Seeks to the namespaces of a team in each resource.
    private static Stream<Bytes> ofTeam(NameSource.Scope scope, String team) {
        KeyspaceView keys = scope.keys(ObjectState.NUMBER);
        var table = ObjectTables.OBJECTS;
        var slices = new ArrayList<Slice<StoredKey, StoredObject>>();
        for (var row = table.all().first(keys); row != null; ) {
            StoredKey key = row.key();
            if (!key.resource().equals("events")) {
                slices.add(table.where(key.group(), key.plural(), team));
                slices.add(table.startingWith(key.group(), key.plural(), team + "-"));
            }
            row = table.all().after(key.group(), key.plural()).first(keys);
        }
        return slices.stream()
                .flatMap(slice -> slice.scan(keys))
                .map(row -> Bytes.utf8(row.key().path()));
    }

    private static boolean isVisible(NameSource.Scope scope, Bytes name) {
        return allows(scope, "list", name);
    }

    /// Returns whether the caller may use a verb on all objects of this one's resource and namespace.
    static boolean allows(NameSource.Scope scope, String verb, Bytes name) {
        String[] path = NameSource.text(name).split("/", -1);
        String[] resource = (path[0] + (path[0].contains(".") ? "" : ".")).split("\\.", 2);
        var authorization = new Authorization(scope.store()::auth, new StoredRoles(scope.keys(ObjectState.NUMBER)));
        return authorization.allows(
                authorization.userOf(scope.caller()),
                new AccessRequest(verb, resource[1], resource[0], "", path.length == 3 ? path[1] : "", ""));
    }

    /// Reads roles and bindings through the keyspace view of the search, so that these reads count
    /// against its budget.
    private record StoredRoles(KeyspaceView keys) implements LocalObjects {
        @Override
        public List<ObjectNode> list(ApiResource type, String namespace) {
            var slice = namespace.isEmpty()
                    ? ObjectTables.OBJECTS.where(type.group(), type.plural())
                    : ObjectTables.OBJECTS.where(type.group(), type.plural(), namespace);
            return slice.scan(keys).map(row -> parsed(row.value())).toList();
        }

        @Override
        public Optional<ObjectNode> find(ApiResource type, String namespace, String name) {
            return Optional.ofNullable(ObjectTables.OBJECTS.get(
                            keys,
                            new StoredKey(type.group(), type.plural(), type.isNamespaced() ? namespace : "", name)))
                    .map(StoredRoles::parsed);
        }

        private static ObjectNode parsed(StoredObject stored) {
            return ObjectJson.parseObject(stored.content().json().array());
        }

        @Override
        public List<Resource> resources() {
            return List.of();
        }
    }
}
