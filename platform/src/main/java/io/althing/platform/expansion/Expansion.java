package io.althing.platform.expansion;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/// Counts what one request grows to in memory, before it does: a few bytes can stand for megabytes when
/// they are decompressed, and two bytes for an object when they are parsed. Use one instance for all
/// parts of a request, on one thread at a time.
///
/// Beyond a limit, the methods throw a [RequestException] with the code `INVALID_ARGUMENT`.
public final class Expansion {
    @Limit(of = "decompressed parts of one request together", unit = Limit.Unit.BYTES)
    public static final int INFLATED_BYTES_MAX = 4 << 20;

    @Limit(of = "fields and list elements of one request in protobuf or JSON")
    public static final int ELEMENTS_MAX = 100_000;

    @Limit(of = "levels of nesting of a request in protobuf or JSON")
    public static final int DEPTH_MAX = 100;

    /// An estimate of the memory of a parsed element, without its text.
    static final int ELEMENT_BYTES = 96;

    private int inflatedBytes;
    private long elements;

    /// Returns the content of data in GZIP. Authorise the request first: this takes milliseconds.
    ///
    /// @param bytesMax no more than this is returned; the rest is not decompressed
    /// @throws IOException if the data are not in GZIP
    public byte[] gunzip(InputStream compressed, int bytesMax) throws IOException {
        try (var in = new GZIPInputStream(compressed)) {
            byte[] plain = in.readNBytes(Math.min(bytesMax, INFLATED_BYTES_MAX - inflatedBytes + 1));
            inflatedBytes += plain.length;
            if (inflatedBytes > INFLATED_BYTES_MAX) {
                throw refusal("has more than " + INFLATED_BYTES_MAX + " bytes when it is decompressed");
            }
            return plain;
        }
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

    /// Counts the elements of a text in JSON before it is parsed. It leaves errors of syntax to the parser.
    public void countJson(CharSequence json) {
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
                        // A lenient parser may see other strings from here on than this method would.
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

    /// Counts the fields of a message in protobuf before it is parsed, also unknown ones.
    ///
    /// @throws IOException if the bytes are no such message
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
        return new RequestException(
                ErrorKind.INVALID_ARGUMENT, "althing: the request " + what + ": send several smaller ones");
    }
}
