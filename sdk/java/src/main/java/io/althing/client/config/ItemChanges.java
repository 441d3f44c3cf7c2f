package io.althing.client.config;

import io.althing.client.config.ConfigChange.Item;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The items in which two releases differ.
public interface ItemChanges {
    /// Returns the old and the new value of each item that differs, by key.
    SortedMap<String, Item> items();

    /// Returns the keys that only the new release has.
    default SortedSet<String> added() {
        return keys(item -> item.before() == null);
    }

    /// Returns the keys that both releases have, with different values.
    default SortedSet<String> changed() {
        return keys(item -> item.before() != null && item.now() != null);
    }

    /// Returns the keys that only the old release has.
    default SortedSet<String> removed() {
        return keys(item -> item.now() == null);
    }

    private SortedSet<String> keys(Predicate<Item> isWanted) {
        SortedSet<String> keys = new TreeSet<>();
        items().forEach((key, item) -> {
            if (isWanted.test(item)) {
                keys.add(key);
            }
        });
        return Collections.unmodifiableSortedSet(keys);
    }

    /// Returns the items that differ. Values are compared as texts.
    static SortedMap<String, Item> between(Map<String, ?> before, Map<String, ?> now) {
        SortedMap<String, Item> items = new TreeMap<>();
        before.forEach((key, value) -> items.put(key, new Item(String.valueOf(value), null)));
        now.forEach((key, value) -> {
            Item old = items.remove(key);
            String text = String.valueOf(value);
            if (old == null || !text.equals(old.before())) {
                items.put(key, new Item(old == null ? null : old.before(), text));
            }
        });
        return items;
    }
}
