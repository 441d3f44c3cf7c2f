package io.althing.stacks.state;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What an apply records before and after each call that changes something.
///
/// @param serial of the state that the apply began with
/// @param object for [Kind#CREATED], [Kind#STORED] and [Kind#REPLACED]
public record JournalEntry(
        long serial,
        Kind kind,
        ObjectAddress address,
        @Nullable StateObject object) {
    /// The names are stored.
    public enum Kind {
        CREATING,
        UPDATING,
        DELETING,
        /// The object was created or imported.
        CREATED,
        /// The address has this object now.
        STORED,
        /// The current object moves to this deposed address, and the given one becomes current.
        REPLACED,
        /// The address has no object now.
        REMOVED,
        /// The creation has had no effect.
        NOT_CREATED
    }

    public byte[] toBytes() {
        JsonObject json = new JsonObject();
        json.addProperty("serial", serial);
        json.addProperty("kind", kind.name());
        json.addProperty("address", address.resource().toString());
        json.addProperty("deposed", address.deposed());
        if (object != null) {
            json.addProperty("provider", object.provider().toString());
            json.add("object", object.json());
        }
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    public static JournalEntry parse(byte[] bytes) {
        JsonObject json = JsonParser.parseString(new String(bytes, StandardCharsets.UTF_8))
                .getAsJsonObject();
        return new JournalEntry(
                json.get("serial").getAsLong(),
                Kind.valueOf(json.get("kind").getAsString()),
                new ObjectAddress(
                        ResourceAddress.parse(json.get("address").getAsString()),
                        json.get("deposed").getAsString()),
                json.get("object") instanceof JsonObject object
                        ? new StateObject(
                                ProviderAddress.parse(json.get("provider").getAsString()), object)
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

    /// Updates the set of creations that have begun and have no outcome. An update or deletion
    /// without an outcome needs no such care: its object is in the state, and a refresh finds out.
    void track(Set<ResourceAddress> unknown) {
        if (kind == Kind.CREATING) {
            unknown.add(address.resource());
        } else if (kind == Kind.CREATED || kind == Kind.NOT_CREATED || kind == Kind.REPLACED) {
            unknown.remove(address.resource());
        }
    }
}
