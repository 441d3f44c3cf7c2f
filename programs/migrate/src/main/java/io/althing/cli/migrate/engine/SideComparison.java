package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/// Compares all items of both sides, one batch at a time. It scans both sides, and keeps each item
/// until the other scan returns the same name. If too many items wait, it looks the oldest ones up
/// on the other side. So the sides need no common order, but with one, each item is read only once.
public final class SideComparison implements AutoCloseable {
    private static final int WAITING_ITEMS_MAX = 20_000;
    private static final int WAITING_BYTES_MAX = 16 << 20;
    private static final int BATCH_ITEMS = 1_000;

    /// An item that differed when it was read. A change may still have been on its way.
    public record Difference(MigrationItem active, MigrationItem passive, String text) {}

    /// Finds the differences between items and their copies, which have the same positions.
    interface Differences {
        List<Difference> between(List<MigrationItem> items, List<MigrationItem> copies);
    }

    /// The scan of one side.
    private static final class Cursor {
        final MigrationSide side;
        final MigrationSide.Scan scan;

        /// The items that the other scan has not returned yet, in the order of this scan.
        final SequencedMap<ByteString, MigrationItem> waiting = new LinkedHashMap<>();

        long waitingBytes;
        boolean isScanned;
        boolean hasDroppedItems;

        Cursor(MigrationSide side) throws IOException {
            this.side = side;
            this.scan = side.scan();
        }

        boolean mustLookUp(Cursor other) {
            return waiting.size() > WAITING_ITEMS_MAX
                    || waitingBytes > WAITING_BYTES_MAX
                    || other.isScanned && !waiting.isEmpty();
        }

        List<MigrationItem> removeOldest() {
            List<MigrationItem> items = new ArrayList<>();
            while (!waiting.isEmpty() && items.size() < BATCH_ITEMS) {
                items.add(waiting.pollFirstEntry().getValue());
                waitingBytes -= items.getLast().getSerializedSize();
            }
            hasDroppedItems = true;
            return items;
        }
    }

    private final Differences differences;
    private final Cursor active;
    private final Cursor passive;
    private final boolean isOnlyWriter;
    private volatile boolean isDone;
    private final AtomicLong compared = new AtomicLong();

    /// Begins a comparison.
    ///
    /// @param isOnlyWriter whether the passive side changes only by what this comparison finds
    public SideComparison(Sides sides, boolean isOnlyWriter) throws IOException {
        this(sides.active(), sides.passive(), sides::differences, isOnlyWriter);
    }

    SideComparison(MigrationSide active, MigrationSide passive, Differences differences, boolean isOnlyWriter)
            throws IOException {
        this.differences = differences;
        this.active = new Cursor(active);
        this.passive = new Cursor(passive);
        this.isOnlyWriter = isOnlyWriter;
    }

    public boolean isDone() {
        return isDone;
    }

    /// Returns how many items of the active side have been read.
    public long compared() {
        return compared.get();
    }

    /// Returns the differences as a part, so that a [Pass] can copy them in batches.
    ///
    /// @param progress is called after each batch of the comparison
    Part<Difference> asPart(Part.Writer<List<Difference>> copy, Runnable progress) {
        Part.Reader<Difference> all = receiver -> {
            while (!isDone) {
                for (Difference each : next()) {
                    receiver.write(each);
                }
                progress.run();
            }
        };
        return new Part<>(
                "items",
                all,
                0,
                each -> Items.shown(each.active().getName()),
                batch -> Collections.nCopies(batch.size(), Part.Match.DIFFERENT),
                copy,
                BATCH_ITEMS,
                each -> each.active().getSerializedSize() + each.passive().getSerializedSize(),
                _ -> {});
    }

    /// Compares the next batch. Items that the passive side lacks come in the order of the active
    /// side's scan.
    public List<Difference> next() throws IOException {
        List<Difference> found;
        if (active.mustLookUp(passive)) {
            List<MigrationItem> items = active.removeOldest();
            // This saves the first copy all reads of the passive side.
            boolean areMissing = isOnlyWriter && passive.isScanned && !passive.hasDroppedItems;
            found = differences.between(
                    items,
                    areMissing
                            ? Items.names(items).stream().map(Items::absent).toList()
                            : passive.side.read(Items.names(items)));
        } else if (passive.mustLookUp(active)) {
            List<MigrationItem> copies = passive.removeOldest();
            found = differences.between(active.side.read(Items.names(copies)), copies).stream()
                    .filter(each -> each.active().getAbsent())
                    .toList();
        } else if (passive.isScanned || !active.isScanned && active.waiting.size() < passive.waiting.size()) {
            found = advance(active, passive);
        } else {
            found = advance(passive, active);
        }
        isDone = active.isScanned && passive.isScanned && active.waiting.isEmpty() && passive.waiting.isEmpty();
        return found;
    }

    private List<Difference> advance(Cursor pass, Cursor other) throws IOException {
        List<MigrationItem> batch = pass.scan.next();
        pass.isScanned = batch.isEmpty();
        compared.addAndGet(pass == active ? batch.size() : 0);
        List<MigrationItem> own = new ArrayList<>();
        List<MigrationItem> others = new ArrayList<>();
        for (MigrationItem item : batch) {
            if (other.waiting.remove(item.getName()) instanceof MigrationItem match) {
                other.waitingBytes -= match.getSerializedSize();
                own.add(item);
                others.add(match);
            } else if (pass.waiting.putIfAbsent(item.getName(), item) == null) {
                pass.waitingBytes += item.getSerializedSize();
            }
        }
        return pass == active ? differences.between(own, others) : differences.between(others, own);
    }

    @Override
    public void close() {
        active.scan.close();
        passive.scan.close();
    }
}
