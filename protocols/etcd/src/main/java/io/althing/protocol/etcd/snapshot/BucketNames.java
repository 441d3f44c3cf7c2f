package io.althing.protocol.etcd.snapshot;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The buckets of etcd's database, and the fixed keys in them.
final class BucketNames {
    static final byte[] ALARM = name("alarm");

    /// Only in Althing's snapshots: records of the audit log by place.
    static final byte[] ALTHING_AUDIT = name("althing_audit");

    /// Only in snapshots of earlier builds, which are refused: the keys of the coordination module.
    static final byte[] ALTHING_PROCEDURES = name("althing_procedures");

    /// Only in Althing's snapshots: versions of the keys of a state machine module, as in `key`,
    /// after the key [#FORMAT].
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

    /// The first key in `althing_module_…`; its value is [#MODULE_FORMAT]. Earlier builds have another
    /// key there, and refuse this one.
    static final byte[] FORMAT = {0, 0};

    /// The format of the keys and values of state machine modules.
    static final long MODULE_FORMAT = 3;

    // In `auth`.
    static final byte[] AUTH_ENABLED = name("authEnabled");
    static final byte[] AUTH_REVISION = name("authRevision");

    // In `meta`.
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
