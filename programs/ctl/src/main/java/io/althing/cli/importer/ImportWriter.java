package io.althing.cli.importer;

import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Condition;
import io.althing.client.kv.Get;
import io.althing.client.kv.Kv;
import io.althing.client.kv.Operation;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import io.althing.client.kv.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Writes keys in order, many per transaction. Not thread-safe.
public final class ImportWriter {
    /// The maximum number of keys in a batch. This and the size below stay under the members'
    /// default limits of 128 operations and 1.5 MiB per transaction.
    private static final int KEYS_MAX = 100;

    private static final long BYTES_MAX = 512 * 1024;

    /// What to do with a key.
    public enum Mode {
        WRITE,
        WRITE_IF_ABSENT,
        /// Writes nothing, and only checks whether the key exists. A dry run uses this mode.
        LOOK
    }

    private final Kv kv;
    private final Mode mode;
    private final Consumer<ImportSummary> progress;
    private final List<ImportEntry> batch = new ArrayList<>();
    private final Set<Bytes> keys = new HashSet<>();
    private long bytes;
    private int keysMax = KEYS_MAX;
    private ImportSummary importSummary = ImportSummary.NOTHING;

    /// Creates a writer with an empty batch.
    ///
    /// @param progress receives the counts after each transaction
    public ImportWriter(Kv kv, Mode mode, Consumer<ImportSummary> progress) {
        this.kv = kv;
        this.mode = mode;
        this.progress = progress;
    }

    ImportSummary tally() {
        return importSummary;
    }

    /// Returns the keys whose write has not been confirmed yet, in input order.
    List<ImportEntry> open() {
        return List.copyOf(batch);
    }

    /// Adds a key to the current batch. If the batch is full, writes it first.
    ///
    /// @throws AlthingException if a transaction fails. [#open()] then returns the unconfirmed
    ///     keys, and [#tally()] counts the earlier keys.
    public void add(ImportEntry importEntry) {
        // A transaction may write a key only once.
        if (batch.size() >= keysMax || bytes + importEntry.size() > BYTES_MAX || keys.contains(importEntry.key())) {
            flush();
        }
        batch.add(importEntry);
        keys.add(importEntry.key());
        bytes += importEntry.size();
    }

    /// Writes the remaining keys. Fails as [#add] does.
    public void flush() {
        while (!batch.isEmpty()) {
            int count = Math.min(batch.size(), keysMax);
            List<ImportEntry> some = List.copyOf(batch.subList(0, count));
            try {
                Result.Committed done = kv.commit(transaction(some)).await();
                for (int i = 0; i < count; i++) {
                    count(some.get(i), done.results().get(i));
                }
            } catch (InvalidRequestException | AccessDeniedException e) {
                // The member may have lower limits, or a single key may be the cause. Halve the batch to find out.
                if (count == 1) {
                    batch.subList(1, batch.size()).clear();
                    throw e;
                }
                keysMax = count / 2;
                continue;
            }
            batch.subList(0, count).clear();
            progress.accept(importSummary);
        }
        keys.clear();
        bytes = 0;
    }

    private Transaction transaction(List<ImportEntry> entries) {
        return Transaction.of(entries.stream().map(this::operation).toArray(Operation[]::new));
    }

    private Operation operation(ImportEntry importEntry) {
        Put put = Put.of(importEntry.key(), importEntry.value());
        return switch (mode) {
            case WRITE -> put;
            case WRITE_IF_ABSENT ->
                Transaction.when(Condition.absent(importEntry.key())).then(put);
            case LOOK -> Get.key(importEntry.key()).countOnly();
        };
    }

    private void count(ImportEntry importEntry, Result result) {
        boolean isLeftAlone = switch (result) {
            case Result.Committed committed -> !committed.isHeld();
            case Result.Found found -> found.count() > 0;
            case Result.Written _, Result.Deleted _ -> false;
        };
        importSummary = isLeftAlone ? importSummary.leftAlone() : importSummary.written(importEntry);
    }
}
