package io.althing.stacks.state;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An entry of the journal. An apply writes one entry before and one after each provider call that
/// changes something.
///
/// @param serial the serial number of the state that the apply started from
/// @param object the resulting object for [Kind#CREATED], [Kind#STORED] and [Kind#REPLACED];
///     otherwise null
public record JournalEntry(
        long serial,
        Kind kind,
        ObjectAddress address,
        @Nullable StateObject object) {
    /// The intent or outcome that an entry records. The names of the constants are stored, so do
    /// not rename them.
    public enum Kind {
        CREATING,
        UPDATING,
        DELETING,
        /// The object was created or imported.
        CREATED,
        /// The entry's object is now stored at the address, for example after an update.
        STORED,
        /// A replacement was created. The entry's object becomes the current object, and the
        /// previous object moves to the entry's deposed address.
        REPLACED,
        /// The object at the address was deleted.
        REMOVED,
        /// The creation failed and left no object behind.
        NOT_CREATED
    }

    public byte[] toBytes() {
        ObjectNode json = JsonTrees.object()
                .put("serial", serial)
                .put("kind", kind.name())
                .put("address", address.resource().toString())
                .put("deposed", address.deposed());
        if (object != null) {
            json.put("provider", object.provider().toString());
            json.set("object", object.json());
        }
        return JsonTrees.write(json).getBytes(StandardCharsets.UTF_8);
    }

    public static JournalEntry parse(byte[] bytes) {
        ObjectNode json = JsonTrees.asObject(JsonDialect.LENIENT.parse(new String(bytes, StandardCharsets.UTF_8)));
        return new JournalEntry(
                JsonTrees.asLong(json.get("serial")),
                Kind.valueOf(JsonTrees.asText(json.get("kind"))),
                new ObjectAddress(
                        ResourceAddress.parse(JsonTrees.asText(json.get("address"))),
                        JsonTrees.asText(json.get("deposed"))),
                json.get("object") instanceof ObjectNode object
                        ? new StateObject(ProviderAddress.parse(JsonTrees.asText(json.get("provider"))), object)
                        : null);
    }

    /// Applies the outcome to the objects of a state.
    void change(Map<ObjectAddress, StateObject> objects) {
        ObjectAddress current = ObjectAddress.current(address.resource());
        if (kind == Kind.REMOVED) {
            objects.remove(address);
        } else if (object != null) {
            StateObject previous = objects.put(kind == Kind.REPLACED ? current : address, object);
            if (kind == Kind.REPLACED && previous != null) {
                objects.put(address, previous.withOrder(previous.dependencies(), true));
            }
        }
    }

    /// Updates the set of creations that have started but have no recorded outcome. Updates and
    /// deletions need no tracking: their objects are in the state, so a refresh reveals their
    /// outcome.
    void track(Set<ResourceAddress> unknown) {
        if (kind == Kind.CREATING) {
            unknown.add(address.resource());
        } else if (kind == Kind.CREATED || kind == Kind.NOT_CREATED || kind == Kind.REPLACED) {
            unknown.remove(address.resource());
        }
    }
}
