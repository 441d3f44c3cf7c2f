package io.althing.feature.redis.state.lua;

import java.util.ArrayList;
import java.util.List;

/// The Lua library `struct`, which packs values into bytes according to a format string, as Redis
/// documents it. Sizes and the default byte order are those of a 64-bit little-endian machine. An
/// instance processes one format string.
final class StructLibrary {
    static final LuaTable TABLE = new LuaLibrary("struct")
            .with("pack", in -> new StructLibrary(in).pack())
            .with("unpack", in -> new StructLibrary(in).unpack())
            .with("size", in -> new StructLibrary(in).size())
            .table();

    private final LuaArguments in;
    private final String format;
    private int at;
    private boolean isBigEndian;
    private int alignment = 1;

    /// The current item of the format, and its size in bytes. The size is 0 if it depends on the
    /// value.
    private char item;

    private int size;

    private StructLibrary(LuaArguments in) {
        this.in = in;
        format = in.text(1);
        in.run.step(2L * format.length());
    }

    /// Advances to the next format item that stands for data, and returns false at the end of the
    /// format.
    private boolean next() {
        while (at < format.length()) {
            item = format.charAt(at++);
            switch (item) {
                case ' ' -> {}
                case '<', '>' -> isBigEndian = item == '>';
                case '!' -> alignment = count(8);
                default -> {
                    size = sizeOfItem();
                    return true;
                }
            }
            if (Integer.bitCount(alignment) != 1) {
                throw in.run.error("alignment " + alignment + " is not a power of 2");
            }
        }
        return false;
    }

    private int sizeOfItem() {
        int bytes = switch (item) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'l', 'L', 'T', 'd' -> 8;
            case 'i', 'I' -> count(4);
            case 'c' -> count(1);
            case 's' -> 0;
            default -> throw in.bad(1, "invalid format option '" + item + "'");
        };
        if ((item == 'i' || item == 'I') && (bytes < 1 || bytes > 32)) {
            throw in.run.error("integral size " + bytes + " is larger than limit of 32");
        }
        return bytes;
    }

    private int count(int absent) {
        long count = -1;
        while (at < format.length() && format.charAt(at) >= '0' && format.charAt(at) <= '9') {
            count = Math.max(count, 0) * 10 + format.charAt(at++) - '0';
            if (count > Integer.MAX_VALUE) {
                throw in.run.error("integral size overflow");
            }
        }
        return count < 0 ? absent : (int) count;
    }

    private int padding(long offset) {
        int unit = size == 0 || item == 'c' ? 1 : Math.min(size, alignment);
        return (int) ((unit - (offset & (unit - 1))) & (unit - 1));
    }

    private Object size() {
        long total = 0;
        while (next()) {
            if (size == 0) {
                throw in.bad(1, "option '" + (item == 's' ? "s" : "c0") + "' has no fixed size");
            }
            total += padding(total) + (long) size;
        }
        return (double) total;
    }

    private Object pack() {
        var bytes = new CountedText(in.run);
        int argument = 2;
        while (next()) {
            bytes.add("\0".repeat(padding(bytes.length())));
            switch (item) {
                case 'x' -> bytes.add('\0');
                case 's' -> bytes.add(in.text(argument++)).add('\0');
                case 'c' -> {
                    String text = in.text(argument++);
                    if (text.length() < size) {
                        throw in.bad(argument, "string too short");
                    }
                    bytes.add(size == 0 ? text : text.substring(0, size));
                }
                default -> write(bytes, bitsOf(in.number(argument++)));
            }
        }
        return bytes.finish();
    }

    private long bitsOf(double number) {
        return switch (item) {
            case 'f' -> Float.floatToIntBits((float) number);
            case 'd' -> Double.doubleToLongBits(number);
            default -> StringFormat.unsigned(number);
        };
    }

    private void write(CountedText bytes, long bits) {
        for (int i = 0; i < size; i++) {
            int place = isBigEndian ? size - 1 - i : i;
            bytes.add((char) (place < 8 ? bits >>> 8 * place & 0xFF : 0));
        }
    }

    private Object unpack() {
        String data = in.text(2);
        long offset = in.integer(3, 1) - 1L;
        if (offset < 0) {
            throw in.bad(3, "offset must be 1 or greater");
        }
        List<Object> values = new ArrayList<>();
        while (next()) {
            offset += padding(offset);
            if (item == 'c' && size == 0) {
                if (values.isEmpty() || !(values.removeLast() instanceof Double length)) {
                    throw in.run.error("format 'c0' needs a previous size");
                }
                size = length < 0 ? Integer.MAX_VALUE : length.intValue();
            }
            if (offset + size > data.length()) {
                throw in.bad(2, "data string too short");
            } else if (item != 'x') {
                values.add(read(data, (int) offset));
            }
            offset += size;
        }
        values.add(offset + 1.0);
        return values.toArray();
    }

    private Object read(String data, int offset) {
        if (item == 's') {
            size = data.indexOf('\0', offset) + 1 - offset;
            in.run.scan(size <= 0 ? data.length() : 0);
            if (size <= 0) {
                throw in.run.error("unfinished string in data");
            }
        }
        if (item == 's' || item == 'c') {
            return in.run.counted(data.substring(offset, offset + size - (item == 's' ? 1 : 0)));
        }
        long bits = 0;
        for (int i = 0; i < size; i++) {
            bits = bits << 8 | data.charAt(offset + (isBigEndian ? i : size - 1 - i));
        }
        int unused = Math.max(0, Long.SIZE - 8 * size);
        return switch (item) {
            case 'f' -> (double) Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'i', 'l' -> (double) (bits << unused >> unused);
            default -> bits < 0 ? bits + 0x1p64 : (double) bits;
        };
    }
}
