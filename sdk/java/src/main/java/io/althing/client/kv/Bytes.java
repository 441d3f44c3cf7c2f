package io.althing.client.kv;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Immutable bytes: a key or a value. Ordered like keys: byte by byte, unsigned.
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(ByteString.EMPTY);

    private final ByteString bytes;

    private Bytes(ByteString bytes) {
        this.bytes = bytes;
    }

    /// Encodes a text as UTF-8.
    public static Bytes of(String text) {
        return new Bytes(ByteString.copyFromUtf8(text));
    }

    /// Returns a copy of the array's bytes.
    public static Bytes of(byte[] array) {
        return new Bytes(ByteString.copyFrom(array));
    }

    /// Wraps the bytes without a copy.
    public static Bytes of(ByteString bytes) {
        return bytes.isEmpty() ? EMPTY : new Bytes(Objects.requireNonNull(bytes));
    }

    /// Encodes a number as eight big-endian bytes, so that non-negative numbers sort correctly as
    /// keys.
    public static Bytes of(long number) {
        return new Bytes(ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(number).flip()));
    }

    public int size() {
        return bytes.size();
    }

    public boolean isEmpty() {
        return bytes.isEmpty();
    }

    public boolean startsWith(Bytes prefix) {
        return bytes.startsWith(prefix.bytes);
    }

    /// Returns these bytes followed by `more`.
    public Bytes plus(Bytes more) {
        return of(bytes.concat(more.bytes));
    }

    public Bytes plus(String more) {
        return plus(of(more));
    }

    /// Decodes the bytes as UTF-8. Invalid sequences become U+FFFD.
    public String utf8() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /// Returns the number that was passed to [#of(long)].
    ///
    /// @throws IllegalStateException if there are not exactly eight bytes
    public long asLong() {
        if (bytes.size() != Long.BYTES) {
            throw new IllegalStateException("a number needs 8 bytes, not " + bytes.size()
                    + "; for digits, as 'ctl put' writes them, use Long.parseLong(value.utf8())");
        }
        return bytes.asReadOnlyByteBuffer().getLong();
    }

    /// Returns a copy of the bytes.
    public byte[] toArray() {
        return bytes.toByteArray();
    }

    /// Returns the bytes without a copy.
    public ByteString toByteString() {
        return bytes;
    }

    @Override
    public int compareTo(Bytes other) {
        return ByteString.unsignedLexicographicalComparator().compare(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that && that.bytes.equals(bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    /// Returns the text if the bytes are valid UTF-8, and hexadecimal digits otherwise. Use the
    /// result only for display.
    @Override
    public String toString() {
        if (bytes.isValidUtf8()) {
            return bytes.toStringUtf8();
        }
        StringBuilder text = new StringBuilder("0x");
        for (byte each : bytes) {
            text.append(Character.forDigit(each >> 4 & 0xf, 16)).append(Character.forDigit(each & 0xf, 16));
        }
        return text.toString();
    }
}
