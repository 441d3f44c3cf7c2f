package io.althing.protocol.etcd.snapshot;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The names of the buckets in etcd's database file, and of the fixed keys in these buckets.
final class BucketNames {
    static final byte[] ALARM = name("alarm");

    /// The bucket with the records of the audit log, keyed by their position. Only Althing's
    /// snapshots have it.
    static final byte[] ALTHING_AUDIT = name("althing_audit");

    /// The bucket in which earlier builds stored the keys of the coordination module. A snapshot
    /// that has it is rejected.
    static final byte[] ALTHING_PROCEDURES = name("althing_procedures");

    /// Returns the name of the bucket for a state machine module, which only Althing's snapshots
    /// have. The bucket starts with the key [#FORMAT]. The versions of the module's keys follow, in
    /// the same format as in the bucket `key`.
    static byte[] module(int number) {
        return name(String.format(Locale.ROOT, "althing_module_%03d", number));
    }

    static final byte[] AUTH = name("auth");
    static final byte[] AUTH_ROLES = name("authRoles");
    static final byte[] AUTH_USERS = name("authUsers");
    static final byte[] CLUSTER = name("cluster");
    static final byte[] KEY = name("key");
    static final byte[] LEASE = name("lease");
    static final byte[] MEMBERS = name("members");
    static final byte[] MEMBERS_REMOVED = name("members_removed");
    static final byte[] META = name("meta");

    /// The first key in each bucket `althing_module_…`. Its value is [#MODULE_FORMAT]. Earlier
    /// builds expect a different first key, so they reject the snapshot.
    static final byte[] FORMAT = {0, 0};

    /// The version number of the format in which state machine modules store their keys and values.
    static final long MODULE_FORMAT = 4;

    // Keys in the bucket `auth`.
    static final byte[] ALTHING_DELETED_NAMES = name("althingDeletedNames");
    static final byte[] ALTHING_PERSON_DELETED = name("althingPersonDeleted");
    static final byte[] AUTH_ENABLED = name("authEnabled");
    static final byte[] AUTH_REVISION = name("authRevision");

    // Keys in the bucket `meta`.
    static final byte[] ALTHING_FEATURE_LEVEL = name("althingFeatureLevel");
    static final byte[] ALTHING_TIME = name("althingTime");
    static final byte[] CONSISTENT_INDEX = name("consistent_index");
    static final byte[] FINISHED_COMPACTION = name("finishedCompactRev");
    static final byte[] SCHEDULED_COMPACTION = name("scheduledCompactRev");
    static final byte[] STORAGE_VERSION = name("storageVersion");
    static final byte[] TERM = name("term");

    private BucketNames() {}

    static byte[] name(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
