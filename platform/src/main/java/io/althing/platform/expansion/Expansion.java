package io.althing.platform.expansion;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/// Protects against requests that are small on the wire but huge in memory. A few bytes can
/// decompress to megabytes, and two bytes can parse to an object. This class counts the growth
/// before it happens. Use one instance for all parts of a request. Not thread-safe.
///
/// When a limit is exceeded, the methods throw a [RequestException] of the kind `INVALID_ARGUMENT`.
public final class Expansion {
    @Limit(of = "decompressed parts of one request together", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int INFLATED_BYTES_MAX = 4 << 20;

    @Limit(of = "fields and list elements of one request in protobuf or JSON", per = Limit.Per.REQUEST)
    public static final int ELEMENTS_MAX = 100_000;

    @Limit(of = "levels of nesting of a request in protobuf or JSON", per = Limit.Per.REQUEST)
    public static final int DEPTH_MAX = 100;

    /// The estimated memory of one parsed element, not counting its text.
    static final int ELEMENT_BYTES = 96;

    private int inflatedBytes;
    private long elements;

    /// Decompresses GZIP data within the request's limit. This can take milliseconds, so authorise
    /// the request first.
    ///
    /// @param bytesMax the maximum number of bytes to return; the rest is not decompressed
    /// @throws IOException if the data is not valid GZIP
    public byte[] gunzip(InputStream compressed, int bytesMax) throws IOException {
        try (var in = new GZIPInputStream(checked(compressed))) {
            byte[] plain = in.readNBytes(Math.min(bytesMax, INFLATED_BYTES_MAX - inflatedBytes + 1));
            inflatedBytes += plain.length;
            if (inflatedBytes > INFLATED_BYTES_MAX) {
                throw refusal("has more than " + INFLATED_BYTES_MAX + " bytes when it is decompressed");
            }
            return plain;
        }
    }

    /// Decompresses zlib data that has a limit of its own, such as the body of one message.
    /// Authorise the request first.
    ///
    /// @param bytesMax the maximum number of bytes to return; the rest is not decompressed
    /// @throws IOException if the data is not valid zlib
    public static byte[] inflate(byte[] compressed, int bytesMax) throws IOException {
        try (var in = inflating(new ByteArrayInputStream(compressed))) {
            return in.readNBytes(bytesMax);
        }
    }

    /// Returns a stream that decompresses zlib data. The caller must limit how much it reads.
    public static InputStream inflating(InputStream compressed) {
        return new InflaterInputStream(checked(compressed));
    }

    /// Returns a stream whose reads are checkpoints of the [WorkScope]. Pass archives and other
    /// compressed data to their readers through it.
    public static InputStream checked(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                WorkScope.checkpoint();
                return super.read(buffer, offset, length);
            }
        };
    }

    static InputStream checked(byte[] bytes) {
        return checked(new ByteArrayInputStream(bytes));
    }

    /// Splits a text at its commas, within the limit on the elements of a request.
    public static List<String> splitAtCommas(String text) {
        new Expansion().countElements(text.chars().filter(each -> each == ',').count());
        return List.of(text.split(",", -1));
    }

    /// Counts elements that the caller's own parser is about to create.
    public void countElements(long count) {
        elements += count;
        if (elements > ELEMENTS_MAX) {
            throw refusal("has more than " + ELEMENTS_MAX + " fields and list elements");
        }
    }

    long elements() {
        return elements;
    }

    /// Counts the elements of a JSON text, and checks its depth. Call this before parsing. It does
    /// not report syntax errors.
    void countJson(CharSequence json) {
        int depth = 0;
        char last = ',';
        int i = 0;
        while (i < json.length()) {
            char next = json.charAt(i++);
            switch (next) {
                case '{', '[' -> {
                    checkDepth(++depth);
                    countElements(1);
                }
                case '}', ']' -> depth = Math.max(0, depth - 1);
                case ',' -> countElements(1);
                case '"', '\'', '/', '#', ';' -> {
                    if (next != '"' || "{[,:".indexOf(last) < 0) {
                        // This is not strict JSON, so a lenient parser may disagree about where strings begin.
                        // Count the worst case.
                        countElements(json.chars()
                                .skip(i - 1)
                                .filter(each -> "{[,;".indexOf(each) >= 0)
                                .count());
                        return;
                    }
                    i = endOfString(json, i);
                }
                default -> {}
            }
            last = next <= ' ' ? last : next;
        }
    }

    private static int endOfString(CharSequence json, int start) {
        int i = start;
        while (i < json.length() && json.charAt(i) != '"') {
            i += json.charAt(i) == '\\' ? 2 : 1;
        }
        return i + 1;
    }

    /// Counts the fields of a protobuf message before it is parsed, including unknown fields.
    ///
    /// @throws IOException if the bytes are not a valid message
    void countProtobuf(Descriptor type, byte[] message) throws IOException {
        countFields(type, CodedInputStream.newInstance(message), 1);
    }

    private void countFields(Descriptor type, CodedInputStream in, int depth) throws IOException {
        checkDepth(depth);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            countElements(1);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                throw new InvalidProtocolBufferException("proto3 has no groups");
            } else if (field == null
                    || field.getType() != FieldDescriptor.Type.MESSAGE
                    || wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.skipField(tag);
            } else {
                int outer = in.pushLimit(in.readRawVarint32());
                countFields(field.getMessageType(), in, depth + 1);
                in.popLimit(outer);
            }
        }
    }

    private static void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw refusal("has more than " + DEPTH_MAX + " levels of nesting");
        }
    }

    private static RequestException refusal(String what) {
        return ErrorKind.INVALID_ARGUMENT.because("althing: the request " + what + ": send several smaller ones");
    }
}
