package io.althing.stacks.state;

import java.util.Comparator;

/// The address of the current object of a resource instance, or of a deposed object. A deposed
/// object was replaced with `create_before_destroy` and is not destroyed yet.
///
/// @param deposed the key of a deposed object, as eight hexadecimal digits; empty for the current
///     object
public record ObjectAddress(ResourceAddress resource, String deposed) implements Comparable<ObjectAddress> {
    private static final Comparator<ObjectAddress> ORDER =
            Comparator.comparing(ObjectAddress::resource).thenComparing(ObjectAddress::deposed);

    public static ObjectAddress current(ResourceAddress resource) {
        return new ObjectAddress(resource, "");
    }

    public boolean isDeposed() {
        return !deposed.isEmpty();
    }

    @Override
    public int compareTo(ObjectAddress other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return resource + (isDeposed() ? " (deposed object " + deposed + ")" : "");
    }
}
