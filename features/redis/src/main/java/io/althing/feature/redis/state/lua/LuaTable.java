package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A Lua table with raw access, which ignores its metatable. Keys outside the list part are kept in
/// a tree instead of a hash table: their order must be the same on all members, and no choice of
/// keys may make the table slow.
final class LuaTable {
    static final int EMPTY_BYTES = 120;

    private static final int ELEMENT_BYTES = 24;
    private static final int ENTRY_BYTES = 72;

    private final long id;

    /// The list part: the values of the keys 1, 2, 3 and so on. It never shrinks, so that [#next]
    /// works while values are being removed.
    private final List<Object> list = new ArrayList<>();

    private final TreeMap<Object, Object> entries = new TreeMap<>(LuaTable::compareKeys);
    private boolean isReadOnly;
    private @Nullable LuaTable metatable;

    LuaTable(long id) {
        this.id = id;
    }

    /// Returns an immutable table, which all runs can share.
    static LuaTable readOnly(long id, Map<String, Object> entries) {
        var table = new LuaTable(id);
        table.entries.putAll(entries);
        table.isReadOnly = true;
        return table;
    }

    long id() {
        return id;
    }

    @Nullable
    LuaTable metatable() {
        return metatable;
    }

    void setMetatable(ScriptRun run, @Nullable LuaTable table) {
        requireWritable(run);
        metatable = table;
    }

    Object get(ScriptRun run, int index) {
        return index >= 1 && index <= list.size() ? list.get(index - 1) : get(run, (Object) (double) index);
    }

    Object get(ScriptRun run, Object key) {
        int index = indexOf(key);
        if (index >= 1 && index <= list.size()) {
            return list.get(index - 1);
        }
        return entries.isEmpty() || LuaValues.isNil(key) ? NIL : entries.getOrDefault(searched(run, key), NIL);
    }

    void set(ScriptRun run, int index, Object value) {
        set(run, (Object) (double) index, value);
    }

    void set(ScriptRun run, Object key, Object value) {
        requireWritable(run);
        int index = indexOf(key);
        if (index >= 1 && index <= list.size()) {
            list.set(index - 1, value);
        } else if (LuaValues.isNil(key) || (key instanceof Double number && number.isNaN())) {
            throw run.error("table index is " + (LuaValues.isNil(key) ? "nil" : "NaN"));
        } else if (LuaValues.isNil(value)) {
            entries.remove(searched(run, key));
        } else if (index == list.size() + 1 && !entries.containsKey(searched(run, key))) {
            appendAll(run, List.of(value));
        } else if (entries.put(searched(run, key), value) == null) {
            run.allocate(ENTRY_BYTES);
        }
    }

    /// Appends values to the list part. Nil values are appended too, as in a table constructor.
    void appendAll(ScriptRun run, List<?> values) {
        run.allocate((long) ELEMENT_BYTES * values.size());
        for (Object value : values) {
            list.add(value);
            if (!entries.isEmpty()) {
                entries.remove(searched(run, (double) list.size()));
            }
        }
        while (!entries.isEmpty() && entries.containsKey(searched(run, list.size() + 1.0))) {
            list.add(entries.remove(list.size() + 1.0));
        }
    }

    /// Returns an index whose value is not nil and is followed by nil, or 0 (manual, section 2.5.5).
    int length() {
        int present = 0;
        int absent = list.size();
        if (absent == 0 || !LuaValues.isNil(list.getLast())) {
            return absent;
        }
        while (absent - present > 1) {
            int middle = (present + absent) >>> 1;
            if (LuaValues.isNil(list.get(middle - 1))) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return present;
    }

    /// Returns the entry that follows a key, as an array of key and value. Returns the first entry
    /// if the key is nil, and null at the end.
    Object @Nullable [] next(ScriptRun run, Object key) {
        int index = indexOf(key);
        boolean isInList = LuaValues.isNil(key) || (index >= 1 && index <= list.size());
        for (int at = index; isInList && at < list.size(); at++) {
            run.step(1);
            if (!LuaValues.isNil(list.get(at))) {
                return new Object[] {at + 1.0, list.get(at)};
            }
        }
        Map.Entry<Object, Object> entry = isInList ? entries.firstEntry() : entries.higherEntry(searched(run, key));
        return entry == null ? null : new Object[] {entry.getKey(), entry.getValue()};
    }

    private void requireWritable(ScriptRun run) {
        if (isReadOnly) {
            throw run.error("Attempt to modify a readonly table");
        }
    }

    private static int indexOf(Object key) {
        return key instanceof Double number && number == number.intValue() ? number.intValue() : 0;
    }

    /// Charges the cost of searching the tree for a key, and returns the key with -0 normalised to
    /// 0.
    private Object searched(ScriptRun run, Object key) {
        int levels = Integer.SIZE - Integer.numberOfLeadingZeros(entries.size());
        run.step(levels / 4);
        if (key instanceof String text) {
            run.scan((long) text.length() * levels / 4);
        }
        return key instanceof Double number ? (Object) (number + 0.0) : key;
    }

    private static int compareKeys(Object left, Object right) {
        if (left instanceof String a && right instanceof String b) {
            return a.compareTo(b);
        } else if (left instanceof Double a && right instanceof Double b) {
            return a.compareTo(b);
        }
        int byType = LuaValues.typeOf(left).compareTo(LuaValues.typeOf(right));
        return byType != 0 ? byType : Long.compare(identityOf(left), identityOf(right));
    }

    private static long identityOf(Object key) {
        return switch (key) {
            case LuaTable table -> table.id;
            case LuaFunction function -> function.id();
            default -> key.equals(true) ? 1 : 0;
        };
    }
}
