package io.althing.store;

import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.RowWriter;
import io.althing.store.engine.Engine;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Writes the audit log as rows of the engine's meta column, numbered from 1. The records are not
/// ordinary keys, because a change of users must not raise the revision that etcd clients see.
///
/// Only [#bytes] and [#usage] may be called by other threads than the apply thread.
final class AuditLogWriter {
    /// What a record counts in addition to its size. This keeps the heap for the entries below a
    /// quarter of the quota.
    private static final int OVERHEAD_BYTES = 128;

    private static final int DELETIONS_MAX = 100;
    private static final String SIGN_IN = "user.sign-in";

    private record Entry(long place, long storedMillis, int bytes) {}

    /// The records of one user or team, the oldest first. There is at least one.
    private static final class Share {
        final ArrayDeque<Entry> entries = new ArrayDeque<>(2);
        /// The results of [#shareName] for those against whom the records count.
        final List<String> names;

        long bytes;

        Share(List<String> names) {
            this.names = names;
        }
    }

    private static final Comparator<Share> OLDEST = Comparator.comparingLong(share -> share.entries.getFirst().place);

    private static final Comparator<Share> MOST_THEN_OLDEST =
            Comparator.<Share>comparingInt(share -> -share.entries.size()).thenComparing(OLDEST);

    /// The shares, by their names.
    private final TreeMap<String, Share> shares = new TreeMap<>();

    private int count;
    private long bytes;
    private long next = 1;

    /// The time of the first record that has one. The age of earlier records counts from then.
    private long firstStoredMillis;

    private AuditLogWriter() {}

    static AuditLogWriter load(Engine engine) {
        var writer = new AuditLogWriter();
        AuditLogReader.read(engine, 0, (place, record) -> {
            writer.remember(place, record, record.encode().length);
            return true;
        });
        return writer;
    }

    /// Refused requests have shares of their own, so that they do not count against the changes of
    /// the same user. So have the sign-ins of each user, which members send in their own name.
    /// All failed logins have one share together.
    private static String shareName(String owner, AuditAction action, boolean isKeptByTime) {
        if (action.isFailedLogin()) {
            return AuditAction.LOGIN_FAILED;
        }
        if (isKeptByTime && action.type().equals(SIGN_IN)) {
            return SIGN_IN + " " + action.subject();
        }
        return action.isRefusal() ? AuditAction.REFUSED + " " + owner : owner;
    }

    private void remember(long place, AuditRecord record, int encodedBytes) {
        boolean isOfTeam = !record.team().isEmpty() && !record.user().equals(User.ROOT);
        String owner = isOfTeam ? new Team(record.team()).ownRole() : record.user();
        var entry = new Entry(place, record.storedMillis(), encodedBytes + OVERHEAD_BYTES);
        // A team's record counts against its user too, because another team may pay for that user.
        List<String> names = entry.storedMillis == 0
                ? List.of(shareName(owner, record.action(), false))
                : List.of(shareName(owner, record.action(), true), shareName(record.user(), record.action(), true));
        var share = shares.computeIfAbsent(String.join("\n", names), _ -> new Share(names));
        share.entries.addLast(entry);
        share.bytes += entry.bytes;
        bytes += entry.bytes;
        count++;
        next = place + 1;
        if (firstStoredMillis == 0) {
            firstStoredMillis = entry.storedMillis;
        }
    }

    /// Writes a record, and deletes some records that were stored at or before `expiredMillis`.
    ///
    /// At feature level 1, a log that is too long loses the oldest record of the user who has the
    /// most records instead.
    synchronized void add(AuditRecord record, long expiredMillis, RowWriter rows) {
        byte[] encoded = record.encode();
        rows.write(MetaRows.auditKey(next), encoded);
        remember(next, record, encoded.length);
        if (record.storedMillis() == 0 && count > AuditLogReader.RECORDS_MAX) {
            deleteFirst(MOST_THEN_OLDEST, rows);
        }
        for (int i = 0; i < DELETIONS_MAX && hasExpired(expiredMillis); i++) {
            deleteFirst(OLDEST, rows);
        }
    }

    private boolean hasExpired(long expiredMillis) {
        if (firstStoredMillis == 0) {
            return false;
        }
        long storedMillis = Collections.min(shares.values(), OLDEST).entries.getFirst().storedMillis;
        return (storedMillis == 0 ? firstStoredMillis : storedMillis) <= expiredMillis;
    }

    private void deleteFirst(Comparator<Share> order, RowWriter rows) {
        Share share = Collections.min(shares.values(), order);
        Entry entry = share.entries.removeFirst();
        rows.write(MetaRows.auditKey(entry.place), null);
        share.bytes -= entry.bytes;
        bytes -= entry.bytes;
        count--;
        if (share.entries.isEmpty()) {
            shares.values().remove(share);
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    /// Returns the size of the log, and of the shares to which such an action can be added.
    ///
    /// @param owners a user, and its team
    synchronized AuditLogReader.Usage usage(List<String> owners, AuditAction action, long expiredMillis) {
        var names = owners.stream().map(owner -> shareName(owner, action, true)).toList();
        long ownBytes = shares.values().stream()
                .filter(share -> !Collections.disjoint(share.names, names))
                .mapToLong(share -> share.bytes)
                .sum();
        return new AuditLogReader.Usage(bytes, ownBytes, hasExpired(expiredMillis));
    }
}
