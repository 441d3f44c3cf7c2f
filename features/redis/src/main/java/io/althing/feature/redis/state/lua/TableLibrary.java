package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;
import static io.althing.feature.redis.state.lua.LuaValues.NONE;

import java.util.Arrays;

/// The library `table` (manual, section 5.5).
final class TableLibrary {
    static final LuaTable TABLE = new LuaLibrary("table")
            .with("getn", in -> (double) in.table(1).length())
            .with("maxn", TableLibrary::greatestIndex)
            .with("insert", TableLibrary::insert)
            .with("remove", TableLibrary::remove)
            .with("concat", TableLibrary::join)
            .with("sort", TableLibrary::sort)
            .table();

    private TableLibrary() {}

    private static Object greatestIndex(LuaArguments in) {
        LuaTable table = in.table(1);
        double greatest = 0;
        for (Object[] entry = table.next(in.run, NIL); entry != null; entry = table.next(in.run, entry[0])) {
            in.run.step(1);
            greatest = entry[0] instanceof Double index ? Math.max(greatest, index) : greatest;
        }
        return greatest;
    }

    private static Object insert(LuaArguments in) {
        LuaTable table = in.table(1);
        if (in.count() != 2 && in.count() != 3) {
            throw in.run.error("wrong number of arguments to 'insert'");
        }
        int end = table.length() + 1;
        int position = in.count() == 2 ? end : in.integer(2);
        in.run.step(Math.max(0, (long) end - position) / 2);
        for (int i = end; i > position; i--) {
            table.set(in.run, i, table.get(in.run, i - 1));
        }
        table.set(in.run, position, in.get(in.count()));
        return NONE;
    }

    private static Object remove(LuaArguments in) {
        LuaTable table = in.table(1);
        int last = table.length();
        int position = in.integer(2, last);
        if (position < 1 || position > last) {
            return NONE;
        }
        in.run.step((last - position) / 2);
        Object removed = table.get(in.run, position);
        for (int i = position; i < last; i++) {
            table.set(in.run, i, table.get(in.run, i + 1));
        }
        table.set(in.run, last, NIL);
        return removed;
    }

    private static Object join(LuaArguments in) {
        LuaTable table = in.table(1);
        String separator = in.has(2) ? in.text(2) : "";
        int last = in.integer(4, table.length());
        var joined = new CountedText(in.run);
        for (long i = in.integer(3, 1); i <= last; i++) {
            Object value = table.get(in.run, (int) i);
            String text = LuaValues.toText(in.run, value);
            if (text == null) {
                throw in.run.error(
                        "invalid value (" + LuaValues.typeOf(value) + ") at index " + i + " in table for 'concat'");
            }
            joined.add(text).add(i < last ? separator : "");
        }
        return joined.finish();
    }

    private static Object sort(LuaArguments in) {
        LuaTable table = in.table(1);
        if (in.has(2) && !(in.get(2) instanceof LuaFunction)) {
            throw in.expected(2, "function");
        }
        var values = new Object[table.length()];
        in.run.allocate(8L * values.length);
        Arrays.setAll(values, i -> table.get(in.run, i + 1));
        Object[] sorted = mergeSort(in, values);
        for (int i = 0; i < sorted.length; i++) {
            table.set(in.run, i + 1, sorted[i]);
        }
        return NONE;
    }

    /// Sorts with its own merge sort. A script can observe each comparison, and the JDK's sort
    /// might compare differently on members with different JDKs.
    private static Object[] mergeSort(LuaArguments in, Object[] values) {
        Object[] source = values;
        var target = new Object[values.length];
        for (int width = 1; width < values.length; width *= 2) {
            for (int start = 0; start < values.length; start += 2 * width) {
                int middle = Math.min(start + width, values.length);
                int end = Math.min(middle + width, values.length);
                for (int at = start, left = start, right = middle; at < end; at++) {
                    boolean takesRight = left == middle || (right < end && isLess(in, source[right], source[left]));
                    target[at] = source[takesRight ? right++ : left++];
                }
            }
            Object[] merged = target;
            target = source;
            source = merged;
        }
        return source;
    }

    private static boolean isLess(LuaArguments in, Object left, Object right) {
        in.run.step(1);
        return in.get(2) instanceof LuaFunction order
                ? LuaValues.isTrue(LuaValues.first(order.call(in.run, left, right)))
                : LuaOperators.isLess(in.run, left, right, false);
    }
}
