package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.integer;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.StringBytes;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The commands that treat a string as an array of bits. Bit 0 is the highest bit of the first
/// byte.
final class BitCommands {
    /// The number of bits in the longest string of Redis. Our own limit is lower.
    private static final long BITS_MAX = 1L << 32;

    private static final int CHUNK_BYTES = 64 << 10;
    private static final int FIELD_STEPS = 30;
    private static final Pattern FIELD_TYPE = Pattern.compile("[iu][1-9]\\d?");
    private static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";

    /// The bits from `first` to `last`, both inclusive. It is empty if `first` is greater.
    private record BitRange(long first, long last) {}

    /// One operation of `BITFIELD`.
    private record Field(String action, boolean isSigned, int bits, long offset, long operand, String overflow) {}

    private BitCommands() {}

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("getbit", 3, READ, BitCommands::getBit),
                ofKey("setbit", 4, WRITE, BitCommands::setBit),
                ofKey("bitcount", -2, READ, BitCommands::count),
                ofKey("bitpos", -3, READ, BitCommands::position),
                new RedisCommand("bitop", -4, WRITE, -1, 1, BitCommands::combine).withFirstKey(2),
                ofKey("bitfield", -2, WRITE, (run, words) -> fields(run, words, false)),
                ofKey("bitfield_ro", -2, READ, (run, words) -> fields(run, words, true)));
    }

    /// Parses a bit offset. If `width` is positive, `#N` means N times that width.
    private static long offset(RedisWords words, int position, int width) {
        boolean isIndex = width > 0 && words.quoted(position).startsWith("#");
        Long number = RedisNumbers.integerOf(Bytes.utf8(words.quoted(position).substring(isIndex ? 1 : 0)));
        if (number == null || number < 0 || number >= BITS_MAX || (isIndex && number * width >= BITS_MAX)) {
            throw new CommandException(BAD_OFFSET);
        }
        return isIndex ? number * width : number;
    }

    private static RedisReply getBit(RedisExecution run, RedisWords words) {
        long offset = offset(words, 2, 0);
        return integer(read(run.string(run.key(words)), offset, 1));
    }

    private static RedisReply setBit(RedisExecution run, RedisWords words) {
        long offset = offset(words, 2, 0);
        if (!List.of("0", "1").contains(words.quoted(3))) {
            throw new CommandException("ERR bit is not an integer or out of range");
        }
        StringBytes string = run.string(run.key(words));
        long old = read(string, offset, 1);
        if (old != words.integer(3) || offset / 8 >= string.length()) {
            write(string, offset, 1, words.integer(3));
            string.save("setbit");
        }
        return integer(old);
    }

    private static byte[] bytesAround(StringBytes string, long offset, int bits) {
        return string.read((int) (offset / 8), (int) ((offset % 8 + bits + 7) / 8));
    }

    /// Returns up to 64 bits as an unsigned number.
    private static long read(StringBytes string, long offset, int bits) {
        byte[] bytes = bytesAround(string, offset, bits);
        long value = 0;
        for (int at = (int) (offset % 8); at < offset % 8 + bits; at++) {
            value = (value << 1) | ((bytes[at / 8] >> (7 - at % 8)) & 1);
        }
        return value;
    }

    private static void write(StringBytes string, long offset, int bits, long value) {
        byte[] bytes = bytesAround(string, offset, bits);
        for (int i = 0; i < bits; i++) {
            int at = (int) (offset % 8) + i;
            int mask = 0x80 >> (at % 8);
            bytes[at / 8] =
                    (byte) (((value >> (bits - 1 - i)) & 1) == 0 ? bytes[at / 8] & ~mask : bytes[at / 8] | mask);
        }
        string.write(offset / 8, bytes);
    }

    /// Parses the optional word `BYTE` or `BIT`, and returns the number of bits in that unit.
    private static int unit(RedisWords words, int position) {
        return switch (position < words.size() ? words.option(position) : "byte") {
            case "byte" -> 8;
            case "bit" -> 1;
            default -> throw CommandException.syntax();
        };
    }

    private static BitRange range(long start, long end, int unit, int length) {
        long size = length * 8L / unit;
        long first = Math.clamp(start < 0 ? start + size : start, 0, size);
        long last = Math.min(size - 1, Math.max(0, end < 0 ? end + size : end));
        return new BitRange(first * unit, last * unit + unit - 1);
    }

    /// Returns the bytes of a range from `offset` on, up to one chunk. The bits outside of the
    /// range are zero.
    ///
    /// @param flip the bits to invert in each byte of the range
    private static byte[] chunk(StringBytes string, BitRange range, long offset, int flip) {
        byte[] bytes = string.read((int) offset, (int) Math.min(CHUNK_BYTES, range.last / 8 + 1 - offset));
        for (int i = 0; flip != 0 && i < bytes.length; i++) {
            bytes[i] = (byte) (bytes[i] ^ flip);
        }
        if (offset == range.first / 8) {
            bytes[0] = (byte) (bytes[0] & (0xFF >> (int) (range.first % 8)));
        }
        if (offset + bytes.length > range.last / 8) {
            bytes[bytes.length - 1] = (byte) (bytes[bytes.length - 1] & (0xFF << (int) (7 - range.last % 8)));
        }
        return bytes;
    }

    private static RedisReply count(RedisExecution run, RedisWords words) {
        if (words.size() > 5) {
            throw CommandException.syntax();
        }
        long start = words.size() > 2 ? words.integer(2) : 0;
        int unit = unit(words, 4);
        long end = words.size() > 3 ? words.integer(3) : -1;
        StringBytes string = run.string(run.key(words));
        BitRange range =
                start < 0 && start > end && end < 0 ? new BitRange(1, 0) : range(start, end, unit, string.length());
        long count = 0;
        for (long at = range.first / 8; range.first <= range.last && at <= range.last / 8; at += CHUNK_BYTES) {
            count += BitSet.valueOf(chunk(string, range, at, 0)).cardinality();
        }
        return integer(count);
    }

    private static RedisReply position(RedisExecution run, RedisWords words) {
        long bit = words.integer(2);
        if (bit != 0 && bit != 1) {
            throw new CommandException("ERR The bit argument must be 1 or 0.");
        }
        if (words.size() > 6) {
            throw CommandException.syntax();
        }
        long start = words.size() > 3 ? words.integer(3) : 0;
        int unit = unit(words, 5);
        long end = words.size() > 4 ? words.integer(4) : -1;
        if (run.database.findString(run.key(words)) == null) {
            return integer(-bit);
        }
        StringBytes string = run.string(run.key(words));
        BitRange range = range(start, end, unit, string.length());
        if (range.first > range.last) {
            return integer(-1);
        }
        for (long at = range.first / 8; at <= range.last / 8; at += CHUNK_BYTES) {
            byte[] bytes = chunk(string, range, at, bit == 0 ? 0xFF : 0);
            for (int i = 0; i < bytes.length; i++) {
                if (bytes[i] != 0) {
                    return integer((at + i) * 8 + Integer.numberOfLeadingZeros(bytes[i] & 0xFF) - 24);
                }
            }
        }
        // Without an end, the string counts as followed by zeros.
        return integer(bit == 0 && words.size() <= 4 ? range.last + 1 : -1);
    }

    private static RedisReply combine(RedisExecution run, RedisWords words) {
        String name = words.option(1);
        IntBinaryOperator operator = switch (name) {
            case "and" -> (one, other) -> one & other;
            case "or" -> (one, other) -> one | other;
            case "xor", "not" -> (one, other) -> one ^ other;
            default -> throw CommandException.syntax();
        };
        if (name.equals("not") && words.size() != 4) {
            throw new CommandException("ERR BITOP NOT must be called with a single source key.");
        }
        List<RedisKey> sources = words.from(3).stream().map(run.database::key).toList();
        int length =
                sources.stream().mapToInt(key -> run.string(key).length()).max().orElseThrow();
        StringBytes.requireCopyable(length);
        run.keys().budget().write(length);
        byte[] result = new byte[length];
        Arrays.fill(result, (byte) (name.equals("and") || name.equals("not") ? 0xFF : 0));
        for (RedisKey source : sources) {
            byte[] bytes = run.string(source).read(0, length);
            for (int i = 0; i < length; i++) {
                result[i] = (byte) operator.applyAsInt(result[i], bytes[i]);
            }
        }
        RedisKey target = run.database.key(words.get(2));
        if (KeyspaceCommands.prepareStore(run, target, length)) {
            StringBytes string = run.string(target);
            string.write(0, result);
            string.save("set");
        }
        return integer(length);
    }

    private static List<Field> parseFields(RedisWords words) {
        var fields = new ArrayList<Field>();
        String overflow = "wrap";
        int at = 2;
        while (at < words.size()) {
            String action = words.option(at);
            int arguments = switch (action) {
                case "overflow" -> 1;
                case "get" -> 2;
                case "set", "incrby" -> 3;
                default -> throw CommandException.syntax();
            };
            if (at + arguments >= words.size()) {
                throw CommandException.syntax();
            } else if (arguments > 1) {
                fields.add(parseField(words, at, overflow));
            } else if (List.of("wrap", "sat", "fail").contains(words.option(at + 1))) {
                overflow = words.option(at + 1);
            } else {
                throw new CommandException("ERR Invalid OVERFLOW type specified");
            }
            at += arguments + 1;
        }
        return fields;
    }

    private static Field parseField(RedisWords words, int at, String overflow) {
        String type = words.quoted(at + 1);
        boolean isSigned = type.startsWith("i");
        int bits = FIELD_TYPE.matcher(type).matches() ? Integer.parseInt(type.substring(1)) : Integer.MAX_VALUE;
        if (bits > (isSigned ? 64 : 63)) {
            throw new CommandException("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not"
                    + " supported but i64 is.");
        }
        String action = words.option(at);
        long offset = offset(words, at + 2, bits);
        return new Field(action, isSigned, bits, offset, action.equals("get") ? 0 : words.integer(at + 3), overflow);
    }

    private static RedisReply fields(RedisExecution run, RedisWords words, boolean isReadOnly) {
        run.step((long) FIELD_STEPS * words.size());
        List<Field> fields = parseFields(words);
        if (isReadOnly && fields.stream().anyMatch(field -> !field.action.equals("get"))) {
            throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
        }
        StringBytes string = run.string(run.key(words));
        boolean grows = fields.stream()
                .anyMatch(
                        field -> !field.action.equals("get") && (field.offset + field.bits - 1) / 8 >= string.length());
        boolean hasChanged = false;
        boolean hasSucceeded = false;
        var replies = new ArrayList<RedisReply>();
        for (Field field : fields) {
            long old = wrapped(field, read(string, field.offset, field.bits));
            if (field.action.equals("get")) {
                replies.add(integer(old));
                continue;
            }
            Long next = next(field, old);
            // As in Redis, the string grows even if the operation fails because of an overflow.
            if ((next != null && next != old) || (field.offset + field.bits - 1) / 8 >= string.length()) {
                write(string, field.offset, field.bits, next == null ? old : next);
                hasChanged = true;
            }
            hasSucceeded |= next != null && (grows || next != old);
            replies.add(next == null ? NULL : integer(field.action.equals("set") ? old : next));
        }
        if (hasChanged) {
            string.save(hasSucceeded ? new String[] {"setbit"} : new String[0]);
        }
        return array(replies.stream());
    }

    /// Returns the lowest bits of a number, as a value of the field's type.
    private static long wrapped(Field field, long value) {
        int unused = Long.SIZE - field.bits;
        return field.isSigned ? (value << unused) >> unused : (value << unused) >>> unused;
    }

    /// Returns the new value of a field, or null if the operation fails because of an overflow.
    private static @Nullable Long next(Field field, long old) {
        BigInteger exact = BigInteger.valueOf(field.operand);
        if (field.action.equals("incrby")) {
            exact = exact.add(BigInteger.valueOf(old));
        } else if (!field.isSigned && field.operand < 0) {
            exact = exact.add(BigInteger.ONE.shiftLeft(Long.SIZE));
        }
        long wrapped = wrapped(field, exact.longValue());
        if (field.overflow.equals("wrap") || exact.equals(BigInteger.valueOf(wrapped))) {
            return wrapped;
        }
        if (field.overflow.equals("fail")) {
            return null;
        }
        long max = (1L << (field.isSigned ? field.bits - 1 : field.bits)) - 1;
        return exact.signum() > 0 ? max : field.isSigned ? -max - 1 : 0;
    }
}
