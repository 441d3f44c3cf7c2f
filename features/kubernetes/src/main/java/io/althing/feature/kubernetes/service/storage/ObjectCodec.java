package io.althing.feature.kubernetes.service.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Converts objects to and from their stored form. That form is JSON that begins with `apiVersion`,
/// `kind` and `metadata`, so a read can insert the `resourceVersion` without parsing. Thread-safe.
public final class ObjectCodec {
    @Limit(of = "Kubernetes object as JSON", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    static final int OBJECT_BYTES_MAX = 3 << 19;

    @Limit(
            of = "memory of one Kubernetes object; a value counts 100 bytes",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    public static final int MEMORY_BYTES_MAX = 16 << 20;

    /// The assumed ratio of heap size to stored size for an encrypted object, whose values cannot
    /// be counted without its key.
    private static final int SEALED_EXPANSION = 4;

    private static final System.Logger LOG = System.getLogger(ObjectCodec.class.getName());
    private static final byte[] METADATA = "\"metadata\":{".getBytes(StandardCharsets.UTF_8);
    private static final String IN_THE_CLEAR =
            "the Secret is stored without encryption: start each member with --secret-keys, and then write it again";

    private final SecretCipher cipher;
    private final AtomicLong clearSecrets = new AtomicLong();

    public ObjectCodec(SecretCipher cipher) {
        this.cipher = cipher;
    }

    public static StoredKey keyOf(ApiResource storedType, String namespace, String name) {
        return new StoredKey(storedType.group(), storedType.plural(), storedType.isNamespaced() ? namespace : "", name);
    }

    /// Returns how many times this member has encoded a Secret without encryption.
    public long clearSecrets() {
        return clearSecrets.get();
    }

    /// Encodes an object for storage. A Secret is encrypted if the member has a master key.
    ///
    /// @param object the object in its storage version
    /// @throws ApiStatusException 413 if the object is too large
    public ObjectContent encode(StoredKey key, ObjectNode object, List<String> claims, Consumer<String> warnings) {
        ObjectNode metadata = ObjectJson.object().setAll((ObjectNode) object.get("metadata"));
        metadata.remove("resourceVersion");
        ObjectNode ordered = begin(object, metadata);
        object.properties().forEach(field -> ordered.putIfAbsent(field.getKey(), field.getValue()));
        byte[] json = ObjectJson.bytes(ordered);
        if (json.length > OBJECT_BYTES_MAX) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    "the object has " + json.length + " bytes as JSON, and the limit is " + OBJECT_BYTES_MAX);
        }
        if (ObjectMemory.of(json) > MEMORY_BYTES_MAX) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    "the object has too many values: it takes more than " + MEMORY_BYTES_MAX
                            + " bytes of memory. Divide it into smaller ones");
        }
        ObjectContent.Sealed sealed = null;
        if (isSecret(key) && cipher.isOn()) {
            sealed = cipher.seal(key, json);
            // Keep annotations out of the unencrypted metadata, because kubectl copies the data of the Secret into
            // one.
            json = ObjectJson.bytes(begin(object, metadata.remove(List.of("annotations", "managedFields"))));
        } else if (isSecret(key)) {
            warnings.accept(IN_THE_CLEAR);
            if (clearSecrets.getAndIncrement() == 0) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=kubernetes_secret_not_encrypted reason=\"{0}\"",
                        IN_THE_CLEAR);
            }
        }
        return new ObjectContent(
                object.path("apiVersion").asText(),
                Bytes.wrap(json),
                sealed,
                Metadata.isDeleting(object),
                claims,
                linksOf(key, object));
    }

    private static ObjectLinks linksOf(StoredKey key, ObjectNode object) {
        var blockedByUid = new TreeMap<String, Boolean>();
        for (JsonNode reference : Metadata.ownerReferences(object)) {
            blockedByUid.merge(
                    ObjectLinks.shorten(reference.path("uid").asText()),
                    reference.path("blockOwnerDeletion").asBoolean(),
                    Boolean::logicalOr);
        }
        return new ObjectLinks(
                Metadata.uid(object),
                Metadata.isDeleting(object),
                blockedByUid.entrySet().stream()
                        .map(each -> new ObjectLinks.Owner(each.getKey(), each.getValue()))
                        .toList(),
                ObjectTags.of(new ObjectKey(key.group(), key.plural(), key.namespace(), key.name()), object));
    }

    /// Estimates the bytes of heap that a stored object needs as a parsed tree.
    public static long memoryOf(ObjectContent content) {
        return ObjectMemory.of(content.json().array())
                + (long) SEALED_EXPANSION
                        * (content.sizeBytes() - content.json().length());
    }

    private static ObjectNode begin(ObjectNode object, ObjectNode metadata) {
        return ObjectJson.object()
                .put("apiVersion", object.path("apiVersion").asText())
                .put("kind", object.path("kind").asText())
                .set("metadata", metadata);
    }

    private static boolean isSecret(StoredKey key) {
        return key.group().isEmpty() && key.plural().equals("secrets");
    }

    /// Returns whether an object must be rewritten even by an update that changes nothing, because
    /// its storage version or its master key is outdated.
    public boolean isOutdated(Resource resource, ObjectVersion version) {
        return !version.content().apiVersion().equals(resource.storedType().apiVersion())
                || isSecret(version.key())
                        && cipher.isOutdated(version.content().sealed());
    }

    /// Returns the JSON of a stored version, decrypted if necessary, with the given revision as its
    /// `resourceVersion`.
    public byte[] json(ObjectVersion version, long revision) {
        var sealed = version.content().sealed();
        byte[] stored = sealed == null ? version.content().json().array() : cipher.open(version.key(), sealed);
        int at = METADATA.length;
        while (!Arrays.equals(stored, at - METADATA.length, at, METADATA, 0, METADATA.length)) {
            at++;
        }
        byte[] field = ("\"resourceVersion\":\"" + revision + "\",").getBytes(StandardCharsets.UTF_8);
        byte[] json = Arrays.copyOf(stored, stored.length + field.length);
        System.arraycopy(field, 0, json, at, field.length);
        System.arraycopy(stored, at, json, at + field.length, stored.length - at);
        return json;
    }

    /// Decodes stored objects, and converts them to the API version of a resource.
    public CompletionStage<List<EncodedObject>> serve(Resource resource, List<ObjectVersion> versions) {
        return serve(
                resource,
                versions,
                versions.stream().map(ObjectVersion::revision).toList());
    }

    /// Decodes stored objects, and converts them to the API version of a resource.
    ///
    /// @param revisions the `resourceVersion` to show for each object
    public CompletionStage<List<EncodedObject>> serve(
            Resource resource, List<ObjectVersion> versions, List<Long> revisions) {
        var objects = new ArrayList<EncodedObject>(versions.size());
        String apiVersion = resource.type().apiVersion();
        boolean isAsStored = resource.isServedAsStored();
        for (int i = 0; i < versions.size(); i++) {
            objects.add(new EncodedObject(json(versions.get(i), revisions.get(i))));
            isAsStored &= versions.get(i).content().apiVersion().equals(apiVersion);
        }
        return isAsStored || objects.isEmpty()
                ? CompletableFuture.completedFuture(objects)
                : resource.convert(objects.stream().map(EncodedObject::tree).toList(), resource.type())
                        .thenApply(converted -> converted.stream()
                                .map(ObjectJson::bytes)
                                .map(EncodedObject::new)
                                .toList());
    }
}
