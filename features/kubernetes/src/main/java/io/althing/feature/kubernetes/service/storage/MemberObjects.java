package io.althing.feature.kubernetes.service.storage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectMark;
import io.althing.feature.kubernetes.state.ObjectScope;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.ObjectTables.Tagged;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.PagedReads;
import io.althing.feature.kubernetes.state.PastObjects;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.node.Member;
import io.althing.platform.read.OwnState;
import io.althing.platform.state.Row;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads objects from one member's local state, and derives the served resources from the
/// definitions in that state. Nothing is loaded before its first use. Thread-safe.
///
/// Some kinds are cached in parsed form. Each use checks the cache against an [ObjectMark], so the
/// cache is never older than the state.
public final class MemberObjects implements LocalObjects {
    private static final int PAGE_KEYS = 128;

    private record Parsed(long mark, NavigableMap<ObjectKey, ObjectNode> byKey, List<ObjectNode> all) {}

    private record Defined(ObjectNode definition, List<Resource> resources) {}

    private record Served(
            List<ObjectNode> definitions,
            Map<String, Defined> defined,
            List<Resource> all,
            Map<List<String>, Resource> byPath) {}

    private final Member member;
    private final Supplier<ObjectCodec> codecs;
    private final Function<LocalObjects, ObjectRules> ruleSource;
    private final Map<ApiResource, Parsed> parsed = new ConcurrentHashMap<>();
    private volatile @Nullable ObjectRules rules;
    private volatile @Nullable Served served;

    /// @param codecs supplies the codec; it must always return the same instance
    /// @param ruleSource creates the rules; it is called once, on first use
    public MemberObjects(Member member, Supplier<ObjectCodec> codecs, Function<LocalObjects, ObjectRules> ruleSource) {
        this.member = member;
        this.codecs = codecs;
        this.ruleSource = ruleSource;
    }

    public Member member() {
        return member;
    }

    public ObjectCodec codec() {
        return codecs.get();
    }

    public ObjectRules rules() {
        ObjectRules known = rules;
        return known == null ? loadRules() : known;
    }

    private synchronized ObjectRules loadRules() {
        ObjectRules known = rules;
        if (known == null) {
            known = ruleSource.apply(this);
            rules = known;
        }
        return known;
    }

    public <T> T read(Function<KeyspaceView, T> read) {
        return OwnState.read(member, ObjectState.NUMBER, read);
    }

    public <T> T readPast(Function<PastObjects, T> read) {
        return read(keys -> read.apply(new PastObjects(
                keys.charging(WorkBudget.forRead()), member.store().compactedRevision(ObjectState.NUMBER))));
    }

    @Override
    public List<ObjectNode> list(ApiResource type, String namespace) {
        String within = type.isNamespaced() && !namespace.isEmpty() ? namespace : null;
        if (parsed(type) instanceof Parsed known) {
            return within == null
                    ? known.all
                    : List.copyOf(known.byKey
                            .subMap(type.key(within, ""), type.key(within + '\0', ""))
                            .values());
        }
        var scope = new ObjectScope(type.group(), type.plural(), within, null);
        return read(keys ->
                scope.in(ObjectTables.OBJECTS, null).scan(keys).map(this::parse).toList());
    }

    @Override
    public Stream<ObjectNode> scan(ApiResource type, String namespace) {
        var scope = new ObjectScope(type.group(), type.plural(), namespace, null);
        return PagedReads.<StoredKey>stream(last ->
                        read(keys -> scope.in(ObjectTables.OBJECTS, last).keys(keys, PAGE_KEYS)))
                .flatMap(key -> find(type, namespace, key.name()).stream());
    }

    @Override
    public Stream<ObjectNode> podsOn(String node, String namespace) {
        var slice = ObjectTables.TAGS.where("", ApiResource.PODS.plural(), ObjectTags.node(node), namespace);
        return PagedReads.<Tagged>stream(
                        last -> read(keys -> (last == null ? slice : slice.after(last)).keys(keys, PAGE_KEYS)))
                .flatMap(key -> find(ApiResource.PODS, namespace, key.name()).stream())
                .filter(pod -> pod.at("/spec/nodeName").asText().equals(node));
    }

    @Override
    public Optional<ObjectNode> find(ApiResource type, String namespace, String name) {
        return parsed(type) instanceof Parsed known
                ? Optional.ofNullable(known.byKey.get(type.key(namespace, name)))
                : read(keys -> Optional.ofNullable(
                                ObjectTables.OBJECTS.row(keys, ObjectCodec.keyOf(type, namespace, name)))
                        .map(this::parse));
    }

    /// Returns the revision of an object, or 0 if it does not exist.
    public long revisionOf(ObjectKey key) {
        var stored = new StoredKey(key.group(), key.plural(), key.namespace(), key.name());
        return read(
                keys -> ObjectVersion.latest(keys, stored) instanceof ObjectVersion version ? version.revision() : 0L);
    }

    private ObjectNode parse(Row<StoredKey, StoredObject> row) {
        return ObjectJson.parseObject(
                codec().json(new ObjectVersion(row.key(), row.modRevision(), row.value()), row.modRevision()));
    }

    /// Returns the up-to-date cache of a kind, or null if the kind is not cached in parsed form.
    private @Nullable Parsed parsed(ApiResource type) {
        ObjectMark mark = ObjectMark.ofGroup(type.group());
        return mark == null
                ? null
                : read(keys -> {
                    long revision = mark.revision(keys);
                    Parsed known = parsed.get(type);
                    if (known != null && known.mark >= revision) {
                        return known;
                    }
                    var byKey = new TreeMap<ObjectKey, ObjectNode>();
                    ObjectTables.OBJECTS
                            .where(type.group(), type.plural())
                            .scan(keys)
                            .forEach(row -> {
                                ObjectKey key = type.key(
                                        row.key().namespace(), row.key().name());
                                ObjectNode old = known == null ? null : known.byKey.get(key);
                                byKey.put(
                                        key,
                                        old != null && Metadata.revision(old) == row.modRevision() ? old : parse(row));
                            });
                    List<ObjectNode> all = List.copyOf(byKey.values());
                    var next = new Parsed(revision, byKey, known != null && known.all.equals(all) ? known.all : all);
                    return parsed.merge(type, next, (one, other) -> one.mark >= other.mark ? one : other);
                });
    }

    @Override
    public List<Resource> resources() {
        return served().all;
    }

    /// Returns a served resource, or null if this member does not serve it.
    public @Nullable Resource resource(String group, String version, String plural) {
        return served().byPath.get(List.of(group, version, plural));
    }

    /// Returns a served resource.
    ///
    /// @throws ApiStatusException 404 if this member does not serve it
    public Resource require(ApiResource type) {
        if (resource(type.group(), type.version(), type.plural()) instanceof Resource resource) {
            return resource;
        }
        throw ClusterFailures.unknownResource();
    }

    @SuppressWarnings("ReferenceEquality") // What has not changed stays the same instance.
    private Served served() {
        List<ObjectNode> definitions = list(ApiResource.DEFINITIONS, "");
        Served known = served;
        if (known != null && known.definitions == definitions) {
            return known;
        }
        var defined = new TreeMap<String, Defined>();
        var all = new ArrayList<>(rules().builtIn());
        for (ObjectNode each : definitions) {
            Defined old = known == null ? null : known.defined.get(Metadata.name(each));
            Defined next = old != null && old.definition == each
                    ? old
                    : new Defined(each, rules().definedBy().apply(each));
            defined.put(Metadata.name(each), next);
            all.addAll(next.resources);
        }
        var byPath = new HashMap<List<String>, Resource>();
        all.removeIf(each -> byPath.putIfAbsent(
                        List.of(
                                each.type().group(),
                                each.type().version(),
                                each.type().plural()),
                        each)
                != null);
        var next = new Served(definitions, defined, List.copyOf(all), byPath);
        served = next;
        return next;
    }
}
