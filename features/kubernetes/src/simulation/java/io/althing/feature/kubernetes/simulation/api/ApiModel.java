package io.althing.feature.kubernetes.simulation.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectWatch.EventType;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.simulation.api.ApiObservation.Period;
import io.althing.feature.kubernetes.simulation.api.ApiObservation.Verb;
import io.althing.feature.kubernetes.simulation.api.ApiObservation.Write;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// A reference model that holds a full copy of the ConfigMaps and namespaces for each revision, and
/// checks the observations of clients against it.
final class ApiModel {
    /// The state at one revision.
    ///
    /// @param open the namespaces in which objects can be created
    private record State(SortedMap<String, ObjectNode> maps, Set<String> open) {}

    private final NavigableMap<Long, State> states = new TreeMap<>();

    /// All values that any version of a ConfigMap has had in its `data`. Each value identifies one
    /// write.
    private final Set<String> tokens = new TreeSet<>();

    ApiModel(SortedMap<Long, List<KeyEvent>> history) {
        states.put(0L, new State(new TreeMap<>(), new TreeSet<>()));
        history.forEach((revision, events) -> events.stream()
                .filter(each -> ObjectTables.OBJECTS.has(each.pair().key()))
                .forEach(each -> add(revision, each)));
    }

    private void add(long revision, KeyEvent event) {
        StoredKey key = ObjectTables.OBJECTS.keyOf(event.pair().key());
        var state = new State(new TreeMap<>(at(revision).maps), new TreeSet<>(at(revision).open));
        String name = key.namespace() + "/" + key.name();
        ObjectNode object = event.isDelete()
                ? null
                : ObjectJson.parseObject(
                        ObjectVersion.of(event.pair()).content().json().array());
        if (key.plural().equals("namespaces")) {
            state.open.remove(key.name());
            if (object != null && !Metadata.isDeleting(object)) {
                state.open.add(key.name());
            }
        } else if (key.plural().equals("configmaps") && object != null) {
            Metadata.of(object).put("resourceVersion", Long.toString(revision));
            tokens.addAll(ObjectJson.textMap(object.path("data")).values());
            require(
                    state.maps.put(name, object) != null || state.open.contains(key.namespace()),
                    name + " is created at " + revision + " in a namespace that is absent or terminating");
        } else if (key.plural().equals("configmaps")) {
            state.maps.remove(name);
        }
        states.put(revision, state);
    }

    private State at(long revision) {
        return Objects.requireNonNull(states.floorEntry(revision)).getValue();
    }

    private boolean holdsOnce(Period period, Predicate<State> condition) {
        return condition.test(at(period.floor()))
                || states
                        .subMap(period.floor(), false, Math.max(period.floor(), period.ceiling()), true)
                        .values()
                        .stream()
                        .anyMatch(condition);
    }

    /// Checks one observation of a client.
    ///
    /// @throws AssertionError if the history does not allow the observation
    void check(ApiObservation observation) {
        boolean isRight = switch (observation) {
            case ApiObservation.Accepted(var write, var result, var period) -> isApplied(write, result, period);
            case ApiObservation.Refused(var write, var code, var period) ->
                !tokens.contains(write.token()) && holdsOnce(period, state -> refuses(state, write, code));
            case ApiObservation.Got(var name, var result, var period) ->
                holdsOnce(period, state -> Objects.equals(state.maps.get(name), result));
            case ApiObservation.Listed(var selector, var revision, var items, var period) ->
                revision >= period.floor()
                        && items.equals(
                                List.copyOf(selected(at(revision), selector).values()));
            case ApiObservation.Watched(var selector, var from, var through, var events) ->
                from <= through && events.equals(changes(selector, from, through));
        };
        require(isRight, "the history of the objects does not allow " + observation);
    }

    private boolean isApplied(Write write, ObjectNode result, Period period) {
        long revision = Metadata.revision(result);
        ObjectNode before = at(revision - 1).maps.get(write.name());
        ObjectNode after = at(revision).maps.get(write.name());
        if (revision <= period.floor() || (before == null) != (write.verb() == Verb.CREATE)) {
            return false;
        } else if (before != null && write.ifRevision() != 0 && Metadata.revision(before) != write.ifRevision()) {
            return false;
        } else if (write.verb() == Verb.DELETE) {
            return after == null;
        }
        Map<String, String> data = before != null && write.verb() == Verb.PATCH
                ? ObjectJson.textMap(before.path("data"))
                : new TreeMap<>();
        data.put("of-" + write.token().substring(0, write.token().indexOf('-')), write.token());
        return result.equals(after)
                && data.equals(ObjectJson.textMap(result.path("data")))
                && (before == null || Metadata.uid(before).equals(Metadata.uid(result)));
    }

    private static boolean refuses(State state, Write write, int code) {
        ObjectNode object = state.maps.get(write.name());
        if (write.verb() == Verb.CREATE) {
            return code == 409
                    ? object != null
                    : !state.open.contains(
                            write.name().substring(0, write.name().indexOf('/')));
        }
        return object == null
                ? code == 404
                : code == 409 && write.ifRevision() != 0 && write.ifRevision() != Metadata.revision(object);
    }

    private static SortedMap<String, ObjectNode> selected(State state, String selector) {
        var selected = new TreeMap<>(state.maps);
        selected.values()
                .removeIf(each -> !selector.isEmpty()
                        && !selector.equals("color=" + Metadata.labels(each).get("color")));
        return selected;
    }

    /// Returns the events that a watch must deliver for a range of revisions, computed by comparing
    /// the lists of consecutive revisions.
    private List<String> changes(String selector, long from, long through) {
        var events = new ArrayList<String>();
        states.subMap(from, false, through, true).forEach((revision, state) -> {
            var before = selected(at(revision - 1), selector);
            selected(state, selector).forEach((name, object) -> {
                ObjectNode old = before.remove(name);
                if (!object.equals(old)) {
                    events.add(ApiObservation.eventOf(
                            old == null ? EventType.ADDED : EventType.MODIFIED, object, revision));
                }
            });
            before.values().forEach(old -> events.add(ApiObservation.eventOf(EventType.DELETED, old, revision)));
        });
        return events;
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(violation);
        }
    }
}
