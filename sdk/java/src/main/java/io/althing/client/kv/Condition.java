package io.althing.client.kv;

import io.etcd.jetcd.api.Compare;

/// A condition of a [Transaction]. For a missing key, all numbers are 0 and a comparison of the
/// value never holds. For a range of keys, the condition must hold for each existing key; if there
/// is none, the range counts as one missing key.
///
/// Common conditions have their own methods. Others are built from an attribute and a comparison:
///
/// ```java
/// Condition.absent("owner")
/// Condition.modRevision(Keys.prefix("config/")).below(revision + 1)
/// ```
public final class Condition {
    private final Compare wire;

    /// How the current value compares to the expected one.
    public enum Comparison {
        EQUAL,
        NOT_EQUAL,
        LESS,
        GREATER
    }

    /// The numeric attributes of a key.
    public enum Attribute {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        /// The id of the lease that the key is attached to.
        LEASE
    }

    Condition(Compare wire) {
        this.wire = wire;
    }

    /// Starts a condition on the number of writes since the key was created.
    public static Comparand<Long> version(Keys keys) {
        return Comparand.version(keys);
    }

    /// Starts a condition on the revision at which the key was created.
    public static Comparand<Long> createRevision(Keys keys) {
        return Comparand.createRevision(keys);
    }

    /// Starts a condition on the revision of the key's last write.
    public static Comparand<Long> modRevision(Keys keys) {
        return Comparand.modRevision(keys);
    }

    /// Starts a condition on the key's value. Such a condition never holds for a missing key.
    public static Comparand<Bytes> value(Keys keys) {
        return Comparand.value(keys);
    }

    /// Starts a condition on the id of the key's lease, which is 0 if the key has none.
    public static Comparand<Long> lease(Keys keys) {
        return Comparand.lease(keys);
    }

    /// Compares an attribute of each of these keys with a number.
    public static Condition of(Keys keys, Attribute attribute, Comparison comparison, long number) {
        Comparand<Long> comparand = switch (attribute) {
            case VERSION -> version(keys);
            case CREATE_REVISION -> createRevision(keys);
            case MOD_REVISION -> modRevision(keys);
            case LEASE -> lease(keys);
        };
        return comparand.compared(comparison, number);
    }

    /// Compares the value of each of these keys with `value`, byte by byte and unsigned.
    public static Condition value(Keys keys, Comparison comparison, Bytes value) {
        return value(keys).compared(comparison, value);
    }

    /// Returns the condition that the key exists.
    public static Condition exists(String key) {
        return exists(Bytes.of(key));
    }

    public static Condition exists(Bytes key) {
        return createRevision(Keys.one(key)).above(0L);
    }

    /// Returns the condition that the key does not exist.
    public static Condition absent(String key) {
        return absent(Bytes.of(key));
    }

    public static Condition absent(Bytes key) {
        return createRevision(Keys.one(key)).equalTo(0L);
    }

    /// Returns the condition that the key exists and has exactly this value.
    public static Condition valueIs(String key, String value) {
        return valueIs(Bytes.of(key), Bytes.of(value));
    }

    public static Condition valueIs(Bytes key, Bytes value) {
        return value(Keys.one(key)).equalTo(value);
    }

    /// Returns the condition that the key exists and its value is lexicographically less than
    /// `value`.
    public static Condition valueBelow(Bytes key, Bytes value) {
        return value(Keys.one(key)).below(value);
    }

    /// Returns the condition that the key was last written at `modRevision`, and is therefore
    /// unchanged. Pass 0 to require that the key does not exist.
    public static Condition unchangedSince(Bytes key, long modRevision) {
        return modRevision(Keys.one(key)).equalTo(modRevision);
    }

    public static Condition unchangedSince(String key, long modRevision) {
        return unchangedSince(Bytes.of(key), modRevision);
    }

    /// Returns the condition that none of these keys was written after the revision. Deletions are
    /// not detected.
    public static Condition noneNewerThan(Keys keys, long revision) {
        return modRevision(keys).below(revision + 1);
    }

    /// Returns the condition that the key was created at this revision and has not been deleted
    /// since.
    public static Condition createdAt(Bytes key, long createRevision) {
        return createRevision(Keys.one(key)).equalTo(createRevision);
    }

    /// Returns the condition that the key has been written exactly `version` times since it was
    /// created.
    public static Condition versionIs(Bytes key, long version) {
        return version(Keys.one(key)).equalTo(version);
    }

    /// Returns the condition that the key is attached to this lease. With 0, the condition holds if
    /// the key has no lease or does not exist.
    public static Condition leaseIs(Bytes key, long lease) {
        return lease(Keys.one(key)).equalTo(lease);
    }

    public static Condition leaseIs(String key, long lease) {
        return leaseIs(Bytes.of(key), lease);
    }

    Compare toWire() {
        return wire;
    }
}
