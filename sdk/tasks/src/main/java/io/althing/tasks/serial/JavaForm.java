package io.althing.tasks.serial;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serialises one object with Java's built-in serialisation, and enforces the allow-list. The
/// objects that it refers to (its parts) are delegated to Kryo, which knows whether they also occur
/// elsewhere in the value.
final class JavaForm extends Serializer<Object> {
    /// A placeholder in the Java stream for the next object that Kryo has written.
    ///
    /// @param owner the object that the Java stream serialises. The reader gets it here before it
    ///     is fully read, so that its parts can refer back to it. Null for a part that is written
    ///     before that object
    private record Part(@Nullable Object owner) implements Serializable {}

    /// Tells for each class whether it is mutable and Java's serialisation writes a replacement
    /// object instead of it.
    private static final ClassValue<Boolean> IS_REPLACED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return AllowList.isJdk(type)
                    ? EnumSet.class.isAssignableFrom(type) || type == LongAdder.class || type == DoubleAdder.class
                    : Serializable.class.isAssignableFrom(type)
                            && !type.isEnum()
                            && declares(type, Set.of("writeReplace"));
        }
    };

    private final AllowList allowList;
    private final References references;

    /// Whether the class declares `readResolve`, which can replace an object after it was read.
    private final boolean isResolved;

    JavaForm(Class<?> type, AllowList allowList, References references) {
        this.allowList = allowList;
        this.references = references;
        this.isResolved = declares(type, Set.of("readResolve"));
    }

    /// Returns whether a class or one of its superclasses has a method with one of these names.
    static boolean declares(Class<?> type, Set<String> methods) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
                .anyMatch(method -> methods.contains(method.getName()));
    }

    @Override
    public void write(Kryo kryo, Output output, Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Output parts = new Output(64, -1);
        try (Writer out = new Writer(bytes, kryo, parts)) {
            out.writeWithParts(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
        output.writeVarInt(bytes.size(), true);
        output.writeBytes(bytes.toByteArray());
        output.writeBytes(parts.getBuffer(), 0, parts.position());
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> type) {
        try (ObjectInputStream in = new CheckingReader(kryo, input, type)) {
            for (int left = in.readInt(); left > 0; left--) {
                in.readObject();
            }
            return in.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    private static final class Writer extends ObjectOutputStream {
        private final Kryo kryo;
        private final Output parts;

        /// The part that is currently being written ahead of the object that contains it, or null.
        private @Nullable Object early;

        private @Nullable Object owner;

        Writer(OutputStream out, Kryo kryo, Output parts) throws IOException {
            super(out);
            this.kryo = kryo;
            this.parts = parts;
            enableReplaceObject(true);
        }

        /// Writes a value, preceded by those of its parts that have `writeReplace`. For such a
        /// part, [#replaceObject] sees only the replacement. Writing the part separately lets this
        /// class pass the original object to Kryo.
        void writeWithParts(Object value) throws IOException {
            Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            List<Object> replaced = partsOf(value);
            for (int i = 0; i < replaced.size(); i++) {
                // An immutable collection stays in this stream, so its elements are parts too.
                Object each = replaced.get(i);
                if (each != null && ImmutableForm.TYPES.contains(each.getClass()) && seen.add(each)) {
                    replaced.addAll(partsOf(each));
                }
            }
            replaced.removeIf(each -> each == null || !IS_REPLACED.get(each.getClass()) || !seen.add(each));
            writeInt(replaced.size());
            for (Object each : replaced) {
                early = each;
                writeObject(each);
            }
            early = null;
            writeObject(value);
        }

        private static List<Object> partsOf(Object value) throws IOException {
            List<Object> parts = fieldsOf(value);
            Class<?> jdkType = value.getClass();
            while (!AllowList.isJdk(jdkType)) {
                jdkType = jdkType.getSuperclass();
            }
            if (!Serializable.class.isAssignableFrom(jdkType)) {
                // A collection of the user's own design can compute or load its elements, so it is not iterated.
                return parts;
            }
            if (value instanceof Map<?, ?> map) {
                parts.addAll(map.values());
            } else if (value instanceof AtomicReference<?> reference) {
                parts.add(reference.get());
            } else if (value instanceof Collection<?> elements) {
                parts.addAll(elements);
            }
            return parts;
        }

        private static List<Object> fieldsOf(Object value) throws IOException {
            List<Object> values = new ArrayList<>();
            for (Class<?> type = value.getClass(); !AllowList.isJdk(type); type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                            && field.trySetAccessible()) {
                        try {
                            values.add(field.get(value));
                        } catch (IllegalAccessException e) {
                            throw new IOException(e);
                        }
                    }
                }
            }
            return values;
        }

        @Override
        protected Object replaceObject(Object object) {
            if (early != null) {
                kryo.writeClassAndObject(parts, early);
                return new Part(null);
            } else if (owner == null) {
                owner = object;
                return object;
            } else if (staysInStream(object)) {
                return object;
            }
            kryo.writeClassAndObject(parts, object);
            return new Part(owner);
        }

        /// Returns whether an object is written to the Java stream instead of being delegated to
        /// Kryo. This applies to objects whose identity does not have to be tracked.
        private static boolean staysInStream(Object object) {
            return object instanceof String
                    || object instanceof Enum
                    || object instanceof StackTraceElement
                    || object instanceof StackTraceElement[]
                    || object.getClass().getName().equals("java.util.CollSer");
        }
    }

    private final class CheckingReader extends ObjectInputStream {
        private final Kryo kryo;
        private final Input parts;
        private final Class<?> type;
        private boolean isOwnerKnown;

        CheckingReader(Kryo kryo, Input input, Class<?> type) throws IOException {
            super(new ByteArrayInputStream(input.readBytes(input.readVarInt(true))));
            this.kryo = kryo;
            this.parts = input;
            this.type = type;
            enableResolveObject(true);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass description) {
            return allowList.value(description.getName());
        }

        @Override
        protected Class<?> resolveProxyClass(String[] interfaces) throws IOException {
            throw new InvalidClassException("a proxy is not on the allow-list");
        }

        @Override
        protected @Nullable Object resolveObject(Object object) {
            if (!(object instanceof Part part)) {
                return object;
            }
            if (!isOwnerKnown && !isResolved && type.isInstance(part.owner())) {
                isOwnerKnown = true;
                kryo.reference(part.owner());
            }
            Object value = kryo.readClassAndObject(parts);
            references.requireComplete();
            return value;
        }
    }
}
