package io.althing.tasks.serial;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serialises and deserialises values. Null, strings and the common primitive wrappers are handled
/// directly, so a simple job never loads Kryo.
public final class Marshaller {
    private static final byte NULL = 0;
    private static final byte INT = 1;
    private static final byte LONG = 2;
    private static final byte DOUBLE = 3;
    private static final byte BOOLEAN = 4;
    private static final byte TEXT = 5;
    private static final byte GRAPH = 6;

    private final AllowList allowList;
    private final ConcurrentLinkedQueue<Graphs> idle = new ConcurrentLinkedQueue<>();

    public Marshaller(AllowList allowList) {
        this.allowList = allowList;
    }

    /// Serialises a value.
    ///
    /// @throws IllegalArgumentException if the value contains something that cannot be serialised
    public byte[] write(@Nullable Object value) {
        if (value == null) {
            return new byte[] {NULL};
        } else if (value instanceof Integer number) {
            return ByteBuffer.allocate(5).put(INT).putInt(number).array();
        } else if (value instanceof Long number) {
            return ByteBuffer.allocate(9).put(LONG).putLong(number).array();
        } else if (value instanceof Double number) {
            return ByteBuffer.allocate(9).put(DOUBLE).putDouble(number).array();
        } else if (value instanceof Boolean flag) {
            return new byte[] {BOOLEAN, (byte) (flag ? 1 : 0)};
        } else if (value instanceof String text && hasNoSurrogates(text)) {
            byte[] bytes = text.getBytes(UTF_8);
            return ByteBuffer.allocate(1 + bytes.length).put(TEXT).put(bytes).array();
        }
        return withGraphs(graphs -> graphs.write(GRAPH, value));
    }

    /// Deserialises bytes that [#write] has produced.
    ///
    /// @throws IllegalArgumentException if a class in the value is missing or not allowed
    public @Nullable Object read(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return switch (in.get()) {
            case NULL -> null;
            case INT -> Integer.valueOf(in.getInt());
            case LONG -> Long.valueOf(in.getLong());
            case DOUBLE -> Double.valueOf(in.getDouble());
            case BOOLEAN -> Boolean.valueOf(in.get() != 0);
            case TEXT -> new String(bytes, 1, bytes.length - 1, UTF_8);
            default -> withGraphs(graphs -> graphs.read(bytes));
        };
    }

    /// Returns whether the text has no surrogate characters. Encoding as UTF-8 would corrupt an
    /// unpaired surrogate.
    private static boolean hasNoSurrogates(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private <T> T withGraphs(Function<Graphs, T> action) {
        Graphs graphs = idle.poll();
        if (graphs == null) {
            // Keep Kryo from using sun.misc.Unsafe, for which Java 24 and later print a warning.
            System.getProperties().putIfAbsent("kryo.unsafe", "false");
            graphs = new Graphs(allowList);
        }
        try {
            T result = action.apply(graphs);
            idle.add(graphs);
            return result;
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("Its objects are nested too deeply. Use an array or a list.", e);
        }
    }
}
