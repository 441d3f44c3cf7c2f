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
import java.util.TreeSet;

/// Writes the audit log as rows of the engine's meta column, numbered from 1. The records are not
/// ordinary keys, because a change of users must not raise the revision that etcd clients see.
///
/// Only the apply thread may call [#add].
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

        Share(List<String> names) {
            this.names = names;
        }
    }

    private static final Comparator<Share> MOST_THEN_OLDEST = Comparator.<Share>comparingInt(
                    share -> -share.entries.size())
            .thenComparingLong(share -> share.entries.getFirst().place);

    /// The shares, by their names.
    private final TreeMap<String, Share> shares = new TreeMap<>();

    /// The shares, by the place of their first record. An administrator can cause any number of
    /// shares, so a write must not search them.
    private final TreeMap<Long, Share> byAge = new TreeMap<>();

    private final TreeMap<String, Long> bytesByName = new TreeMap<>();
    private final TreeMap<String, AuditLogReader.TeamStart> teamStarts = new TreeMap<>();

    private int count;
    private long bytes;
    private long next = 1;

    /// The time of the first record that has one. The age of earlier records counts from then.
    private long firstStoredMillis;

    private AuditLogWriter() {}

    static AuditLogWriter load(Engine engine) {
        var writer = new AuditLogWriter();
        new AuditLogReader(engine, writer::startOfTeam).read(0, (place, record) -> {
            writer.remember(place, record, record.encode().length);
            return true;
        });
        return writer;
    }

    /// Refused requests have shares of their own, so that they do not count against the changes of
    /// the same user. So have the sign-ins of each user, which members send in their own name.
    /// Failed logins count against the user whose name was tried.
    private static String shareName(String owner, AuditAction action, boolean isKeptByTime) {
        if (isKeptByTime && action.type().equals(SIGN_IN)) {
            return SIGN_IN + " " + action.subject();
        }
        return action.isRefusal() ? action.type() + " " + owner : owner;
    }

    private static List<String> shareNames(AuditRecord record) {
        AuditAction action = record.action();
        if (action.isFailedLogin()) {
            // All users that an administrator can add begin with the name of the team and a hyphen.
            String prefix = action.subject().split("-", 2)[0] + "-";
            return List.of(action.type(), shareName(action.subject(), action, true), shareName(prefix, action, true));
        }
        boolean isOfTeam = !record.team().isEmpty() && !record.user().equals(User.ROOT);
        String owner = isOfTeam ? new Team(record.team()).ownRole() : record.user();
        // A team's record counts against its user too, because another team may pay for that user.
        return record.storedMillis() == 0
                ? List.of(shareName(owner, action, false))
                : List.of(shareName(owner, action, true), shareName(record.user(), action, true));
    }

    private void charge(Share share, long change) {
        bytes += change;
        for (String name : new TreeSet<>(share.names)) {
            bytesByName.merge(name, change, Long::sum);
            bytesByName.remove(name, 0L);
        }
    }

    private void remember(long place, AuditRecord record, int encodedBytes) {
        AuditAction action = record.action();
        if (action.type().equals("team.delete")
                || action.type().equals("team.add") && teamStarts.containsKey(action.subject())) {
            teamStarts.put(
                    action.subject(),
                    new AuditLogReader.TeamStart(place, record.origin().atMillis()));
        }
        var entry = new Entry(place, record.storedMillis(), encodedBytes + OVERHEAD_BYTES);
        List<String> names = shareNames(record);
        var share = shares.computeIfAbsent(String.join("\n", names), _ -> new Share(names));
        share.entries.addLast(entry);
        byAge.put(share.entries.getFirst().place, share);
        charge(share, entry.bytes);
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
            deleteFirst(Collections.min(shares.values(), MOST_THEN_OLDEST), rows);
        }
        for (int i = 0; i < DELETIONS_MAX && hasExpired(expiredMillis); i++) {
            deleteFirst(byAge.sequencedValues().getFirst(), rows);
        }
    }

    private boolean hasExpired(long expiredMillis) {
        if (firstStoredMillis == 0) {
            return false;
        }
        long storedMillis = byAge.sequencedValues().getFirst().entries.getFirst().storedMillis;
        return (storedMillis == 0 ? firstStoredMillis : storedMillis) <= expiredMillis;
    }

    private void deleteFirst(Share share, RowWriter rows) {
        Entry entry = share.entries.removeFirst();
        rows.write(MetaRows.auditKey(entry.place), null);
        byAge.remove(entry.place);
        charge(share, -entry.bytes);
        count--;
        if (share.entries.isEmpty()) {
            shares.remove(String.join("\n", share.names));
        } else {
            byAge.put(share.entries.getFirst().place, share);
        }
    }

    synchronized AuditLogReader.TeamStart startOfTeam(String name) {
        return teamStarts.getOrDefault(name, AuditLogReader.TeamStart.FIRST);
    }

    synchronized long bytes() {
        return bytes;
    }

    /// Returns the size of the log, and the largest amount of such actions that an owner has.
    ///
    /// @param owners a user, and its team
    synchronized AuditLogReader.Usage usage(List<String> owners, AuditAction action, long expiredMillis) {
        long ownBytes = owners.stream()
                .mapToLong(owner -> bytesByName.getOrDefault(shareName(owner, action, true), 0L))
                .max()
                .orElse(0);
        return new AuditLogReader.Usage(
                bytes, ownBytes, bytesByName.getOrDefault(AuditAction.LOGIN_FAILED, 0L), hasExpired(expiredMillis));
    }
}
