package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/// Orders, groups and compares the items of a migration.
public final class Items {
    public static final Comparator<ByteString> NAME_ORDER = ByteString.unsignedLexicographicalComparator();

    /// Deletions come first, children before their parents. Then come parents before their
    /// children.
    public static final Comparator<MigrationItem> WRITE_ORDER = (one, other) -> {
        if (one.getAbsent() != other.getAbsent()) {
            return one.getAbsent() ? -1 : 1;
        }
        return one.getAbsent()
                ? NAME_ORDER.compare(other.getName(), one.getName())
                : NAME_ORDER.compare(one.getName(), other.getName());
    };

    private Items() {}

    public static MigrationItem absent(ByteString name) {
        return MigrationItem.newBuilder().setName(name).setAbsent(true).build();
    }

    public static List<ByteString> names(List<MigrationItem> items) {
        return items.stream().map(MigrationItem::getName).toList();
    }

    /// Returns an item for each name: the one that was found, or an absent one.
    public static List<MigrationItem> forNames(List<ByteString> names, List<MigrationItem> found) {
        Map<ByteString, MigrationItem> byName = new HashMap<>();
        found.forEach(item -> byName.put(item.getName(), item));
        return names.stream()
                .map(name -> byName.getOrDefault(name, absent(name)))
                .toList();
    }

    /// Returns a name in a form that is safe to print.
    public static String shown(ByteString name) {
        return EscapedText.escaped(Bytes.of(name.substring(0, Math.min(name.size(), 1_000))));
    }

    /// Splits a list into parts of at most `countMax` elements.
    public static <T> List<List<T>> split(List<T> all, int countMax) {
        return IntStream.range(0, Math.ceilDiv(all.size(), countMax))
                .mapToObj(i -> all.subList(i * countMax, Math.min(all.size(), (i + 1) * countMax)))
                .toList();
    }

    /// Splits items into parts within both limits. A larger item gets a part of its own.
    public static List<List<MigrationItem>> split(List<MigrationItem> all, int countMax, int bytesMax) {
        List<List<MigrationItem>> parts = new ArrayList<>();
        long bytes = 0;
        for (MigrationItem item : all) {
            bytes += item.getSerializedSize();
            if (parts.isEmpty() || parts.getLast().size() == countMax || bytes > bytesMax) {
                parts.add(new ArrayList<>());
                bytes = item.getSerializedSize();
            }
            parts.getLast().add(item);
        }
        return parts;
    }

    /// Returns whether `item` is a stand-in, and the other side's item is no longer held.
    static boolean isReleased(MigrationItem item, MigrationItem other) {
        return item.getHold() == MigrationItem.Hold.STAND_IN && other.getHold() != MigrationItem.Hold.OWNED;
    }

    /// Returns what differs between an item and its copy, or an empty string.
    public static String difference(
            MigrationSource source, boolean isForward, MigrationItem active, MigrationItem passive) {
        if (active.getAbsent() || passive.getAbsent()) {
            String present = passive.getAbsent() == isForward ? "source" : "cluster";
            return active.getAbsent() == passive.getAbsent() ? "" : "only in the " + present;
        }

        return passive.getHold() == holdOfCopy(active) ? source.difference(active, passive) : "the holder differs";
    }

    /// Returns a hash of what a client has written into a key or a node, without its numbers.
    static UUID contentHash(MigrationItem item) {
        var content = MigrationItem.newBuilder()
                .setAbsent(item.getAbsent())
                .setValue(item.getValue())
                .setFlags(item.getFlags());
        content.getZnodeBuilder().setData(item.getZnode().getData());
        return UUID.nameUUIDFromBytes(content.build().toByteArray());
    }

    public static MigrationItem.Hold holdOfCopy(MigrationItem item) {
        return switch (item.getHold()) {
            case OWNED -> MigrationItem.Hold.STAND_IN;
            case STAND_IN -> MigrationItem.Hold.OWNED;
            case FREE, UNRECOGNIZED -> MigrationItem.Hold.FREE;
        };
    }
}
