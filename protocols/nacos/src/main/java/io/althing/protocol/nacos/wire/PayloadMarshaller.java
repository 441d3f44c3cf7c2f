package io.althing.protocol.nacos.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.althing.store.data.Limit;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads and writes [Payload]s in protobuf's format.
///
/// Nacos' own generated classes are not used. They come from an old generator, and a crafted
/// message can keep their parser busy for minutes. Parsing by hand is simple, because all fields
/// are strings, bytes, or messages of such fields.
public final class PayloadMarshaller implements MethodDescriptor.Marshaller<Payload> {
    private static final int METADATA = 2;
    private static final int BODY = 3;

    // The protobuf field numbers of the message Metadata.
    private static final int TYPE = 3;
    private static final int HEADERS = 7;
    private static final int CLIENT_IP = 8;

    // The protobuf field numbers of a map entry.
    private static final int KEY = 1;
    private static final int VALUE = 2;

    /// The body is a message of the type `google.protobuf.Any`.
    private static final int VALUE_OF_ANY = 2;

    /// The maximum number of fields in one message, where each header counts as a field. Clients
    /// send about ten headers.
    @Limit(of = "headers of a request of Nacos over gRPC", per = Limit.Per.REQUEST)
    private static final int FIELDS_MAX = 256;

    @Override
    public InputStream stream(Payload payload) {
        ByteString.Output bytes = ByteString.newOutput(payload.body().size() + 128);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeBytes(METADATA, metadata(payload));
            out.writeTag(BODY, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(CodedOutputStream.computeBytesSize(VALUE_OF_ANY, payload.body()));
            out.writeBytes(VALUE_OF_ANY, payload.body());
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("memory does not fail", e);
        }
        return bytes.toByteString().newInput();
    }

    private static ByteString metadata(Payload payload) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeString(TYPE, payload.type());
        out.writeString(CLIENT_IP, payload.clientIp());
        for (Map.Entry<String, String> header : new TreeMap<>(payload.headers()).entrySet()) {
            ByteString.Output entryBytes = ByteString.newOutput();
            CodedOutputStream entry = CodedOutputStream.newInstance(entryBytes);
            entry.writeString(KEY, header.getKey());
            entry.writeString(VALUE, header.getValue());
            entry.flush();
            out.writeBytes(HEADERS, entryBytes.toByteString());
        }
        out.flush();
        return bytes.toByteString();
    }

    @Override
    public Payload parse(InputStream stream) {
        try {
            Fields payload = Fields.read(CodedInputStream.newInstance(stream));
            Fields metadata = payload.message(METADATA);
            Map<String, String> headers = new HashMap<>();
            for (ByteString each : metadata.all(HEADERS)) {
                Fields entry = Fields.read(each.newCodedInput());
                headers.put(entry.text(KEY), entry.text(VALUE));
            }
            return new Payload(
                    metadata.text(TYPE),
                    metadata.text(CLIENT_IP),
                    headers,
                    payload.message(BODY).last(VALUE_OF_ANY));
        } catch (IOException e) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the message is not a payload of Nacos' protocol")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /// The length-delimited fields of a protobuf message (strings, bytes and nested messages), by
    /// field number.
    private record Fields(Map<Integer, List<ByteString>> values) {
        static Fields read(CodedInputStream in) throws IOException {
            Map<Integer, List<ByteString>> values = new HashMap<>();
            int count = 0;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (++count > FIELDS_MAX) {
                    throw new InvalidProtocolBufferException("too many fields");
                }
                if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    values.computeIfAbsent(WireFormat.getTagFieldNumber(tag), _ -> new ArrayList<>())
                            .add(in.readBytes());
                } else {
                    in.skipField(tag);
                }
            }
            return new Fields(values);
        }

        List<ByteString> all(int field) {
            return values.getOrDefault(field, List.of());
        }

        /// Returns the last value of a field, or empty bytes if it is absent. In protobuf, the last
        /// value wins if a field occurs several times.
        ByteString last(int field) {
            return all(field).isEmpty() ? ByteString.EMPTY : all(field).getLast();
        }

        String text(int field) {
            return last(field).toStringUtf8();
        }

        Fields message(int field) throws IOException {
            return read(last(field).newCodedInput());
        }
    }
}
