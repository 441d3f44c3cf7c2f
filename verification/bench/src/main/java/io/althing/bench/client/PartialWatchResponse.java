package io.althing.bench.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// The parts of a watch response that trials need. Decoding whole messages would take a third of
/// the client's CPU time, and take that time away from the members on the same machine.
///
/// @param cancelReason the reason why the watch was canceled, or an empty string
public record PartialWatchResponse(boolean isCreated, boolean isCanceled, String cancelReason, List<Put> puts) {
    public record Put(long version, long modRevision, ByteString value) {}

    static final Marshaller<PartialWatchResponse> MARSHALLER = new Marshaller<>() {
        @Override
        public InputStream stream(PartialWatchResponse partialWatchResponse) {
            throw new UnsupportedOperationException("watch responses are only received");
        }

        @Override
        public PartialWatchResponse parse(InputStream response) {
            try {
                return of(response.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException("not a watch response", e);
            }
        }
    };

    static PartialWatchResponse of(byte[] response) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(response);
        boolean isCreated = false;
        boolean isCanceled = false;
        String cancelReason = "";
        List<Put> puts = new ArrayList<>(1);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case WatchResponse.CREATED_FIELD_NUMBER -> isCreated = in.readBool();
                case WatchResponse.CANCELED_FIELD_NUMBER -> isCanceled = in.readBool();
                case WatchResponse.CANCEL_REASON_FIELD_NUMBER -> cancelReason = in.readString();
                case WatchResponse.EVENTS_FIELD_NUMBER -> {
                    int outer = in.pushLimit(in.readRawVarint32());
                    puts.add(put(in, response));
                    in.popLimit(outer);
                }
                default -> in.skipField(tag);
            }
        }
        return new PartialWatchResponse(isCreated, isCanceled, cancelReason, puts);
    }

    private static Put put(CodedInputStream in, byte[] response) throws IOException {
        Put put = new Put(0, 0, ByteString.EMPTY);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == Event.KV_FIELD_NUMBER) {
                int outer = in.pushLimit(in.readRawVarint32());
                put = pair(in, response);
                in.popLimit(outer);
            } else {
                in.skipField(tag);
            }
        }
        return put;
    }

    private static Put pair(CodedInputStream in, byte[] response) throws IOException {
        long version = 0;
        long modRevision = 0;
        ByteString value = ByteString.EMPTY;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case KeyValue.VERSION_FIELD_NUMBER -> version = in.readInt64();
                case KeyValue.MOD_REVISION_FIELD_NUMBER -> modRevision = in.readInt64();
                case KeyValue.VALUE_FIELD_NUMBER -> {
                    int length = in.readRawVarint32();
                    value = UnsafeByteOperations.unsafeWrap(response, in.getTotalBytesRead(), length);
                    in.skipRawBytes(length);
                }
                default -> in.skipField(tag);
            }
        }
        return new Put(version, modRevision, value);
    }
}
