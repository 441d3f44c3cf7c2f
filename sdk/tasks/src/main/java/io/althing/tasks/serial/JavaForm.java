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
import org.jspecify.annotations.Nullable;

/// Writes an object with Java's own serialisation, under the same allow-list. Objects inside it that
/// are not [Serializable] go back to Kryo.
final class JavaForm extends Serializer<Object> {
    private record Nested(byte[] bytes) implements Serializable {}

    private final Marshaller values;

    JavaForm(Marshaller values) {
        this.values = values;
    }

    @Override
    public void write(Kryo kryo, Output output, Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new Writer(bytes)) {
            out.writeObject(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
        output.writeVarInt(bytes.size(), true);
        output.writeBytes(bytes.toByteArray());
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> type) {
        try (ObjectInputStream in = new CheckingReader(input.readBytes(input.readVarInt(true)))) {
            return in.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    private final class Writer extends ObjectOutputStream {
        Writer(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            return object instanceof Serializable ? object : new Nested(values.write(object));
        }
    }

    private final class CheckingReader extends ObjectInputStream {
        CheckingReader(byte[] bytes) throws IOException {
            super(new ByteArrayInputStream(bytes));
            enableResolveObject(true);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass description) {
            return values.allowList().value(description.getName());
        }

        @Override
        protected Class<?> resolveProxyClass(String[] interfaces) throws IOException {
            throw new InvalidClassException("a proxy is not on the allow-list");
        }

        @Override
        protected @Nullable Object resolveObject(Object object) {
            return object instanceof Nested nested ? values.read(nested.bytes()) : object;
        }
    }
}
