package io.althing.platform.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What one member has recorded about one client. Thread-safe.
final class ClientRecord {
    /// A client that polls counts as following for this long after each poll.
    static final long POLL_GAP_MILLIS = 10_000;

    private static final int FAILURES_MAX = 16;

    /// The memory of a record without its tables, and that of one kind of error with its texts.
    private static final int RECORD_BYTES = 480;

    private static final int FAILURE_BYTES = 1_024;

    final ClientId id;
    final OwnerRecord owner;
    final ProtocolRates rates;

    @GuardedBy("this")
    private final UseCounter all;

    @GuardedBy("this")
    private final List<NameTable> tables = new ArrayList<>(2);

    /// The newest last.
    @GuardedBy("this")
    private final List<ClientSnapshot.Failures> failures = new ArrayList<>();

    @GuardedBy("this")
    private long errors;

    @GuardedBy("this")
    private int open;

    @GuardedBy("this")
    private long bytes;

    /// Whether the owner has removed this record. It then records nothing.
    private volatile boolean isDropped;

    ClientRecord(ClientId id, OwnerRecord owner, ProtocolRates rates, long nowMillis) {
        this.id = id;
        this.owner = owner;
        this.rates = rates;
        this.all = new UseCounter(Bytes.EMPTY, nowMillis);
        all.lastMillis = nowMillis;
        this.bytes = RECORD_BYTES + 2L * id.length();
        owner.charge(bytes);
    }

    boolean isDropped() {
        return isDropped;
    }

    /// Counts a request, and the use of its names. Returns false if this record was dropped.
    synchronized boolean count(List<ReportedName> names, int minute, long nowMillis) {
        if (isDropped) {
            return false;
        }
        all.count(minute);
        all.lastMillis = nowMillis;
        for (int i = 0; i < names.size(); i++) {
            ReportedName name = names.get(i);
            NameTable table = tableOf(name);
            long before = table.bytes;
            UseCounter counter = table.counterOf(name.name(), minute, nowMillis);
            counter.count(minute);
            counter.lastMillis = nowMillis;
            charge(table.bytes - before);
        }
        return true;
    }

    synchronized void countError(String operation, String error, @Nullable ReportedName name, long nowMillis) {
        if (isDropped) {
            return;
        }
        errors++;
        int sizeBefore = failures.size();
        long count = 1;
        for (int i = 0; i < sizeBefore; i++) {
            if (failures.get(i).operation().equals(operation)
                    && failures.get(i).error().equals(error)) {
                count += failures.remove(i).count();
                break;
            }
        }
        if (failures.size() == FAILURES_MAX) {
            failures.removeFirst();
        }
        failures.add(new ClientSnapshot.Failures(operation, error, count, nowMillis, name));
        charge((long) (failures.size() - sizeBefore) * FAILURE_BYTES);
    }

    /// Begins a use that lasts. Returns null if this record was dropped.
    ///
    /// @param isSummary whether the use stands for any names of its kind
    synchronized @Nullable UseCounter open(ReportedName name, boolean isSummary, int minute, long nowMillis) {
        if (isDropped) {
            return null;
        }
        NameTable table = tableOf(name);
        long before = table.bytes;
        UseCounter counter =
                isSummary ? table.summaryOf(Bytes.EMPTY, nowMillis) : table.counterOf(name.name(), minute, nowMillis);
        counter.count(minute);
        counter.open++;
        open++;
        all.lastMillis = nowMillis;
        charge(table.bytes - before);
        return counter;
    }

    /// Ends a use that [#open] has begun.
    synchronized void close(ReportedName name, UseCounter opened, OpenUse.End end, long nowMillis) {
        if (isDropped) {
            owner.closeLost(nowMillis);
            return;
        }
        UseCounter counter = Objects.requireNonNullElse(opened.summary, opened);
        counter.open--;
        open--;
        all.lastMillis = nowMillis;
        if (end != OpenUse.End.REFUSED) {
            counter.lastMillis = nowMillis;
            counter.isPolled = end == OpenUse.End.POLLED;
        } else if (--counter.requests == 0) {
            NameTable table = tableOf(name);
            long before = table.bytes;
            table.remove(counter);
            charge(table.bytes - before);
        }
    }

    @GuardedBy("this")
    private NameTable tableOf(ReportedName name) {
        for (int i = 0; i < tables.size(); i++) {
            if (tables.get(i).isFor(name)) {
                return tables.get(i);
            }
        }
        tables.add(new NameTable(name));
        charge(NameTable.TABLE_BYTES);
        return tables.getLast();
    }

    @GuardedBy("this")
    private void charge(long moreBytes) {
        if (moreBytes != 0) {
            bytes += moreBytes;
            owner.charge(moreBytes);
        }
    }

    /// Sums up the oldest names of each table that has more than `size` names.
    synchronized void shrinkTo(int size) {
        for (NameTable table : tables) {
            long before = table.bytes;
            table.shrinkTo(size);
            charge(table.bytes - before);
        }
    }

    /// Returns when the client was last active; the far future while it has an open use.
    synchronized long activeUntilMillis() {
        return open > 0 ? Long.MAX_VALUE : all.lastMillis;
    }

    /// Frees the memory of this record, and notes the loss at its owner.
    synchronized void drop() {
        isDropped = true;
        // Open uses and connections can still refer to this object.
        tables.clear();
        failures.clear();
        charge(-bytes);
        owner.noteLoss(all.lastMillis, open);
    }

    /// Copies this record, with those of its names that `isWanted` accepts.
    synchronized ClientSnapshot snapshot(Predicate<ClientSnapshot.Use> isWanted, int minute, long nowMillis) {
        List<ClientSnapshot.Use> uses = new ArrayList<>();
        for (NameTable table : tables) {
            table.names.values().forEach(each -> uses.add(use(table, each, false, minute, nowMillis)));
            table.summaries.values().forEach(each -> uses.add(use(table, each, true, minute, nowMillis)));
        }
        return new ClientSnapshot(
                id,
                owner.team,
                all.requests,
                all.recent(minute),
                errors,
                all.lastMillis,
                uses.stream()
                        .filter(each -> each.requests() > 0 && isWanted.test(each))
                        .toList(),
                List.copyOf(failures));
    }

    private static ClientSnapshot.Use use(
            NameTable table, UseCounter counter, boolean isSummary, int minute, long nowMillis) {
        boolean isBetweenPolls = counter.isPolled && nowMillis - counter.lastMillis < POLL_GAP_MILLIS;
        int open = Math.max(counter.open, isBetweenPolls ? 1 : 0);
        return new ClientSnapshot.Use(
                new ReportedName(table.type, table.kind, counter.name, table.isPrefix || isSummary),
                isSummary,
                counter.requests,
                counter.recent(minute),
                open,
                counter.firstMillis,
                open > 0 ? nowMillis : counter.lastMillis);
    }
}
