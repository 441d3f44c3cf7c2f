package io.althing.tasks.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes records component by component. Decoding follows the declared types, so
/// messages contain no class names. Both sides must run the same version, which the handshake
/// checks.
public final class RecordCodec {
    private static final Class<?>[] MESSAGES = WireMessage.class.getPermittedSubclasses();
    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            Method[] accessors = new Method[components.length];
            Type[] types = new Type[components.length];
            Class<?>[] classes = new Class<?>[components.length];
            for (int i = 0; i < components.length; i++) {
                accessors[i] = components[i].getAccessor();
                accessors[i].setAccessible(true);
                types[i] = components[i].getGenericType();
                classes[i] = components[i].getType();
            }
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(classes);
                constructor.setAccessible(true);
                return new Shape(Arrays.asList(MESSAGES).indexOf(type), accessors, types, constructor);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private record Shape(int number, Method[] accessors, Type[] types, Constructor<?> constructor) {}

    private ByteBuffer out;

    RecordCodec(int capacityBytes) {
        out = ByteBuffer.allocate(capacityBytes);
    }

    /// Encodes a record.
    public static byte[] encode(Record value) {
        RecordCodec codec = new RecordCodec(256);
        codec.write(value.getClass(), value);
        return Arrays.copyOf(codec.out.array(), codec.out.position());
    }

    /// Decodes a record that [#encode] has produced.
    public static <T> T decode(Class<T> type, byte[] bytes) {
        return decode(type, ByteBuffer.wrap(bytes));
    }

    static <T> T decode(Class<T> type, ByteBuffer in) {
        return type.cast(requireNonNull(read(type, in)));
    }

    /// Returns the protocol version: a hash of the names and the order of the message types.
    static int version() {
        return Arrays.toString(MESSAGES).hashCode();
    }

    /// Returns the output buffer. The encoded bytes lie between index 0 and the buffer's position.
    ByteBuffer buffer() {
        return out;
    }

    /// Appends a message to the buffer, prefixed with its length.
    void frame(WireMessage message) {
        int start = space(4).position();
        out.putInt(0);
        try {
            write(WireMessage.class, message);
        } catch (RuntimeException | OutOfMemoryError e) {
            out.position(start);
            throw e;
        }
        out.putInt(start, out.position() - start - 4);
    }

    private ByteBuffer space(int bytes) {
        if (out.remaining() < bytes) {
            out = ByteBuffer.allocate(Math.max(out.capacity() * 2, out.position() + bytes))
                    .put(out.flip());
        }
        return out;
    }

    private void write(Type type, @Nullable Object value) {
        space(9).put((byte) (value == null ? 0 : 1));
        if (value instanceof String text) {
            writeBytes(text.getBytes(UTF_8));
        } else if (value instanceof Long number) {
            out.putLong(number);
        } else if (value instanceof Record) {
            writeRecord(type, value);
        } else if (value instanceof byte[] bytes) {
            writeBytes(bytes);
        } else if (value instanceof Integer number) {
            out.putInt(number);
        } else if (value instanceof Double number) {
            out.putDouble(number);
        } else if (value instanceof Boolean flag) {
            out.put((byte) (flag ? 1 : 0));
        } else if (value instanceof Enum<?> constant) {
            out.put((byte) constant.ordinal());
        } else if (value instanceof List<?> list) {
            out.putInt(list.size());
            for (Object element : list) {
                write(argument(type, 0), element);
            }
        } else if (value instanceof Map<?, ?> map) {
            out.putInt(map.size());
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(argument(type, 0), entry.getKey());
                write(argument(type, 1), entry.getValue());
            }
        } else if (value != null) {
            throw new IllegalArgumentException("a message cannot hold " + type);
        }
    }

    private void writeRecord(Type type, Object value) {
        Shape shape = SHAPES.get(value.getClass());
        if (type == WireMessage.class) {
            out.put((byte) shape.number());
        }
        try {
            for (int i = 0; i < shape.types().length; i++) {
                write(shape.types()[i], shape.accessors()[i].invoke(value));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void writeBytes(byte[] bytes) {
        space(4 + bytes.length).putInt(bytes.length).put(bytes);
    }

    private static @Nullable Object read(Type type, ByteBuffer in) {
        if (in.get() == 0) {
            return null;
        } else if (type == String.class) {
            return new String(readBytes(in), UTF_8);
        } else if (type == long.class || type == Long.class) {
            return in.getLong();
        } else if (type == byte[].class) {
            return readBytes(in);
        } else if (type == int.class) {
            return in.getInt();
        } else if (type == Double.class) {
            return in.getDouble();
        } else if (type == boolean.class) {
            return in.get() != 0;
        } else if (type instanceof Class<?> plain) {
            return plain.isEnum()
                    ? plain.getEnumConstants()[in.get()]
                    : readRecord(plain == WireMessage.class ? MESSAGES[in.get()] : plain, in);
        }
        int size = in.getInt();
        if (((ParameterizedType) type).getRawType() == List.class) {
            List<@Nullable Object> list = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                list.add(read(argument(type, 0), in));
            }
            return list;
        }
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < size; i++) {
            map.put(read(argument(type, 0), in), read(argument(type, 1), in));
        }
        return map;
    }

    private static Object readRecord(Class<?> type, ByteBuffer in) {
        Shape shape = SHAPES.get(type);
        @Nullable Object[] values = new Object[shape.types().length];
        for (int i = 0; i < values.length; i++) {
            values[i] = read(shape.types()[i], in);
        }
        try {
            return shape.constructor().newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] readBytes(ByteBuffer in) {
        int length = in.getInt();
        Objects.checkFromIndexSize(0, length, in.remaining());
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static Type argument(Type type, int index) {
        return ((ParameterizedType) type).getActualTypeArguments()[index];
    }
}
