package io.althing.stacks.state;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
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
