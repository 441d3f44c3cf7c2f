package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// Fields of a request or a value, one after the other. The format is on disk.
final class FieldCodec {
    private FieldCodec() {}

    static final class Writer {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(64);
        private final DataOutputStream out = new DataOutputStream(bytes);

        Writer int64(long value) {
            return write(() -> out.writeLong(value));
        }

        Writer int32(int value) {
            return write(() -> out.writeInt(value));
        }

        Writer flag(boolean value) {
            return write(() -> out.writeBoolean(value));
        }

        Writer bytes(Bytes value) {
            return write(() -> {
                out.writeInt(value.length());
                out.write(value.array());
            });
        }

        Writer text(String value) {
            return bytes(Bytes.utf8(value));
        }

        Bytes toBytes() {
            return Bytes.wrap(bytes.toByteArray());
        }

        private interface Step {
            void write() throws IOException;
        }

        private Writer write(Step step) {
            try {
                step.write();
            } catch (IOException e) {
                throw new UncheckedIOException("writing to memory failed", e);
            }
            return this;
        }
    }

    /// Throws [IllegalArgumentException] for damaged bytes.
    static final class Reader {
        private final DataInputStream in;

        Reader(Bytes bytes) {
            in = new DataInputStream(new ByteArrayInputStream(bytes.array()));
        }

        long int64() {
            return read(in::readLong);
        }

        int int32() {
            return read(in::readInt);
        }

        int count(int max) {
            int count = int32();
            if (count < 0 || count > max) {
                throw new IllegalArgumentException("a count of " + count + ", at most " + max + " is allowed");
            }
            return count;
        }

        boolean flag() {
            return read(in::readBoolean);
        }

        Bytes bytes() {
            int length = count(remaining());
            return read(() -> Bytes.wrap(in.readNBytes(length)));
        }

        String text() {
            return new String(bytes().array(), StandardCharsets.UTF_8);
        }

        boolean hasMore() {
            return remaining() > 0;
        }

        void end() {
            if (remaining() > 0) {
                throw new IllegalArgumentException(remaining() + " unexpected bytes at the end");
            }
        }

        private int remaining() {
            return read(in::available);
        }

        private interface Step<T> {
            T read() throws IOException;
        }

        private static <T> T read(Step<T> step) {
            try {
                return step.read();
            } catch (IOException e) {
                throw new IllegalArgumentException("the data ends too early", e);
            }
        }
    }
}
