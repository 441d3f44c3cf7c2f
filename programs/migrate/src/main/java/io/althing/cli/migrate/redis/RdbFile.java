package io.althing.cli.migrate.redis;

import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads the RDB files of Redis 4 to 8 and of Valkey.
final class RdbFile {
    private static final int MAGIC_BYTES = 9;

    /// The polynomial of the file's checksum, which is CRC-64/Jones, in reflected bit order.
    private static final long POLYNOMIAL = 0x95AC9329AC4BC9B5L;

    private static final int SLOT_INFO = 0xF4;
    private static final int FUNCTION = 0xF5;
    private static final int IDLE_TIME = 0xF8;
    private static final int FREQUENCY = 0xF9;
    private static final int PROPERTY = 0xFA;
    private static final int TABLE_SIZES = 0xFB;
    private static final int EXPIRY_MILLIS = 0xFC;
    private static final int EXPIRY_SECONDS = 0xFD;
    private static final int DATABASE = 0xFE;
    private static final int END = 0xFF;

    private static final int STREAM = 15;
    private static final int STREAM_2 = 19;
    private static final int STREAM_3 = 21;
    private static final int STREAM_ID_BYTES = 16;

    private final Path path;
    private final RdbInput in;

    private record Value(String type, List<Bytes> content) {}

    private RdbFile(Path path, ByteBuffer bytes) {
        this.path = path;
        this.in = new RdbInput(bytes);
    }

    /// Returns the keys in an RDB file that have not expired.
    ///
    /// @throws IOException if the file is damaged, is not an RDB file, or contains an unsupported
    ///     type
    static List<RedisEntry> read(Path path) throws IOException {
        if (!Files.isRegularFile(path) || Files.size(path) > Integer.MAX_VALUE) {
            throw new IOException(path + " is no file of at most 2 GiB: use --from with --prefix");
        }
        try (FileChannel channel = FileChannel.open(path)) {
            ByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size())
                    .order(ByteOrder.LITTLE_ENDIAN);
            String magic = StandardCharsets.ISO_8859_1
                    .decode(bytes.slice(0, Math.min(MAGIC_BYTES, bytes.limit())))
                    .toString();
            if (!magic.matches("REDIS\\d{4}|VALKEY\\d{3}")) {
                throw new IOException(path + " is no RDB file: make one with `redis-cli --rdb FILE`");
            }
            int end = bytes.limit() - Long.BYTES;
            // A server with `rdbchecksum no` writes zero.
            if (bytes.getLong(end) != 0 && bytes.getLong(end) != checksum(bytes.slice(0, end))) {
                throw new IOException(path + " is damaged or cut off: its checksum does not match");
            }
            return new RdbFile(path, bytes.slice(MAGIC_BYTES, end - MAGIC_BYTES)).entries();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException(path + " is damaged: a value cannot be read", e);
        }
    }

    private static long checksum(ByteBuffer bytes) {
        long[] table = new long[256];
        for (int i = 0; i < table.length; i++) {
            table[i] = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                table[i] = (table[i] >>> 1) ^ ((table[i] & 1) * POLYNOMIAL);
            }
        }
        long sum = 0;
        while (bytes.hasRemaining()) {
            sum = table[(int) (sum ^ bytes.get()) & 0xFF] ^ (sum >>> Byte.SIZE);
        }
        return sum;
    }

    private List<RedisEntry> entries() throws IOException {
        List<RedisEntry> entries = new ArrayList<>();
        int database = 0;
        long expiresMillis = 0;
        for (int code = in.unsigned(); code != END; code = in.unsigned()) {
            switch (code) {
                case DATABASE -> database = (int) in.length();
                case EXPIRY_MILLIS -> expiresMillis = in.signed(Long.BYTES);
                case EXPIRY_SECONDS -> expiresMillis = in.signed(Integer.BYTES) * 1_000;
                case PROPERTY -> in.strings(2);
                case FUNCTION -> in.strings(1);
                case IDLE_TIME -> in.skipLengths(1);
                case TABLE_SIZES -> in.skipLengths(2);
                case SLOT_INFO -> in.skipLengths(3);
                case FREQUENCY -> in.skip(1);
                default -> {
                    Bytes key = in.string();
                    Value value = value(code);
                    if (expiresMillis == 0 || expiresMillis > System.currentTimeMillis()) {
                        entries.add(RedisEntry.of(database, key, value.type(), value.content(), expiresMillis));
                    }
                    expiresMillis = 0;
                }
            }
        }
        return entries;
    }

    /// Reads the value of a key.
    ///
    /// @param code the type and encoding of the value, as listed in Redis' `rdb.h`
    private Value value(int code) throws IOException {
        return switch (code) {
            case 0 -> new Value("string", in.strings(1));
            case 1 -> new Value("list", in.strings(in.length()));
            case 2 -> new Value("set", in.strings(in.length()));
            case 4 -> new Value("hash", in.strings(2 * in.length()));
            case 5 -> new Value("zset", scored());
            case 10 -> new Value("list", in.nested().ziplist());
            case 11 -> new Value("set", in.nested().intset());
            case 12 -> new Value("zset", in.nested().ziplist());
            case 13 -> new Value("hash", in.nested().ziplist());
            case 14, 18 -> new Value("list", quicklist(code == 18));
            case 16 -> new Value("hash", in.nested().listpack());
            case 17 -> new Value("zset", in.nested().listpack());
            case 20 -> new Value("set", in.nested().listpack());
            case STREAM, STREAM_2, STREAM_3 -> skipStream(code);
            default ->
                throw new IOException(path + " has data of the type " + code + ", such as of a module or a hash"
                        + " whose fields expire, which is not read from a file: use --from");
        };
    }

    private List<Bytes> scored() {
        List<Bytes> content = new ArrayList<>();
        for (long left = in.length(); left > 0; left--) {
            content.add(in.string());
            content.add(Bytes.of(Double.toString(Double.longBitsToDouble(in.signed(Long.BYTES)))));
        }
        return content;
    }

    private List<Bytes> quicklist(boolean hasListpacks) {
        List<Bytes> content = new ArrayList<>();
        for (long left = in.length(); left > 0; left--) {
            if (hasListpacks) {
                boolean isPlain = in.length() == 1;
                content.addAll(isPlain ? in.strings(1) : in.nested().listpack());
            } else {
                content.addAll(in.nested().ziplist());
            }
        }
        return content;
    }

    /// Skips a stream. It must be parsed completely, because the file does not store the length of
    /// a value.
    private Value skipStream(int code) {
        in.strings(2 * in.length());
        in.skipLengths(code == STREAM ? 3 : 8);
        for (long groups = in.length(); groups > 0; groups--) {
            in.string();
            in.skipLengths(code == STREAM ? 2 : 3);
            for (long pending = in.length(); pending > 0; pending--) {
                in.skip(STREAM_ID_BYTES + Long.BYTES);
                in.skipLengths(1);
            }
            for (long consumers = in.length(); consumers > 0; consumers--) {
                in.string();
                in.skip(code == STREAM_3 ? 2 * Long.BYTES : Long.BYTES);
                in.skip(in.length() * STREAM_ID_BYTES);
            }
        }
        return new Value("stream", List.of());
    }
}
