package io.althing.tasks.serial;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.DefaultClassResolver;
import java.io.Externalizable;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// Serialises object graphs with Kryo. Not thread-safe. Kryo cannot access private fields of JDK
/// classes without JVM flags, so [JavaForm] serialises those classes.
final class Graphs {
    private static final Set<Class<?>> KRYO_KNOWS = Set.of(
            Object.class,
            String.class,
            Integer.class,
            Long.class,
            Double.class,
            Float.class,
            Short.class,
            Byte.class,
            Character.class,
            Boolean.class,
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            ConcurrentHashMap.class,
            HashMap.class,
            LinkedHashMap.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeMap.class,
            TreeSet.class,
            Optional.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            BigInteger.class,
            BigDecimal.class,
            Instant.class,
            Duration.class,
            LocalDate.class);
    private static final Set<String> JAVA_HOOKS = Set.of("writeReplace", "readResolve", "writeObject", "readObject");

    private final References references = new References();
    private final Kryo kryo;

    Graphs(AllowList allowList) {
        DefaultClassResolver resolver = new DefaultClassResolver() {
            @Override
            protected Class<?> getTypeByName(String name) {
                return allowList.value(name);
            }
        };
        kryo = new Kryo(resolver, references) {
            @Override
            @SuppressWarnings("rawtypes") // Kryo declares the parameter so.
            public Serializer<?> getDefaultSerializer(Class type) {
                if (ByteBuffer.class.isAssignableFrom(type)) {
                    return new Buffers();
                } else if (type == Class.class) {
                    return new ClassNames(allowList);
                } else if (ImmutableForm.TYPES.contains(type)) {
                    return new ImmutableForm(references);
                }
                return needsJavaForm(type, allowList)
                        ? new JavaForm(type, allowList, references)
                        : super.getDefaultSerializer(type);
            }

            @Override
            @SuppressWarnings("rawtypes") // Kryo declares the parameter so.
            protected Serializer<?> newDefaultSerializer(Class type) {
                return new ObjectFields(this, type, references);
            }
        };
        kryo.setAutoReset(false);
        kryo.setRegistrationRequired(false);
        kryo.setOptimizedGenerics(false);
        kryo.setClassLoader(allowList.loader());
    }

    byte[] write(byte tag, Object value) {
        Output output = new Output(256, -1);
        output.writeByte(tag);
        try {
            kryo.writeClassAndObject(output, value);
        } catch (RuntimeException e) {
            throw explained(e);
        }
        kryo.reset();
        return output.toBytes();
    }

    Object read(byte[] bytes) {
        try {
            Object value = kryo.readClassAndObject(new Input(bytes, 1, bytes.length - 1));
            references.requireComplete();
            kryo.reset();
            return value;
        } catch (RuntimeException e) {
            throw explained(e);
        }
    }

    private static RuntimeException explained(RuntimeException failure) {
        if (!(failure instanceof KryoException)) {
            return failure;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError || cause instanceof StackOverflowError) {
                throw (Error) cause;
            }
        }
        // Keep Kryo's message, because it contains the cause and the path of fields that led to the error.
        return new IllegalArgumentException(
                String.valueOf(failure.getMessage()).replace("java.lang.IllegalArgumentException: ", ""), failure);
    }

    private static boolean needsJavaForm(Class<?> type, AllowList allowList) {
        if (type.isPrimitive()
                || type.isArray()
                || type.isInterface()
                || Enum.class.isAssignableFrom(type)
                || KRYO_KNOWS.contains(type)) {
            return false;
        } else if (type.isSynthetic()) {
            throw new IllegalArgumentException("A lambda is no value. Pass an object of a named class.");
        }
        // Some classes need Java's own serialisation. For a custom collection, for example, Kryo would write only
        // the elements and none of its fields.
        boolean special = Externalizable.class.isAssignableFrom(type)
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type);
        boolean serializable = Serializable.class.isAssignableFrom(type);
        for (Class<?> each = type; each != Object.class && each != Record.class; each = each.getSuperclass()) {
            if (AllowList.isJdk(each) && !serializable) {
                throw new IllegalArgumentException("The class " + type.getName()
                        + " is not serialisable. Pass plain data " + "instead, or make the field transient.");
            }
            special |= AllowList.isJdk(each);
        }
        if (AllowList.isJdk(type)) {
            allowList.value(type.getName());
        }
        return serializable && (special || JavaForm.declares(type, JAVA_HOOKS));
    }

    /// Serialises a [Class] by its name. The allow-list applies as it does to an object of that
    /// class.
    private static final class ClassNames extends Serializer<Class<?>> {
        private final AllowList allowList;

        ClassNames(AllowList allowList) {
            this.allowList = allowList;
        }

        @Override
        public void write(Kryo kryo, Output output, Class<?> value) {
            output.writeString(value.getName());
        }

        @Override
        public Class<?> read(Kryo kryo, Input input, Class<? extends Class<?>> type) {
            return allowList.value(input.readString());
        }
    }

    /// Serialises only the remaining bytes of a [ByteBuffer], as Ray does.
    private static final class Buffers extends Serializer<ByteBuffer> {
        @Override
        public void write(Kryo kryo, Output output, ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            kryo.writeObject(output, bytes);
        }

        @Override
        public ByteBuffer read(Kryo kryo, Input input, Class<? extends ByteBuffer> type) {
            return ByteBuffer.wrap(kryo.readObject(input, byte[].class));
        }
    }
}
