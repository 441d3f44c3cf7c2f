package io.althing.platform.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Messages of a stream that are sent together, at least one.
///
/// gRPC spends a buffer, a frame, a promise and a queue entry on each message, which is most of the
/// cost of a small event. Therefore it gets several messages as one: it writes the length of the
/// first in front, and the others follow with theirs, as gRPC's protocol defines
/// (Length-Prefixed-Message in "gRPC over HTTP2"). Clients see no difference.
///
/// gRPC requests a buffer of the size of the first message, which must be below 1 MiB, its maximum;
/// [CoalescingBufferAllocator] adds space for the others.
public final class CoalescingMarshaller<M extends Message> implements Marshaller<List<M>> {
    private static final int PREFIX_BYTES = 5;

    /// Passed from the request for the length to the one for the buffer, which gRPC makes on the
    /// same thread.
    private static final ThreadLocal<int[]> EXTRA_BYTES = ThreadLocal.withInitial(() -> new int[1]);

    private final Marshaller<M> single;
    private final LongAdder uncounted = new LongAdder();
    private final LongAdder uncountedBytes = new LongAdder();

    public CoalescingMarshaller(M prototype) {
        this.single = ProtoUtils.marshaller(prototype);
    }

    /// Returns how many bytes the buffer that is requested now needs in addition.
    public static int takeExtraCapacity() {
        int[] extra = EXTRA_BYTES.get();
        int bytes = extra[0];
        extra[0] = 0;
        return bytes;
    }

    /// The number of messages that gRPC does not count, because they were not the first.
    public long uncounted() {
        return uncounted.sum();
    }

    public long uncountedBytes() {
        return uncountedBytes.sum();
    }

    @Override
    public InputStream stream(List<M> messages) {
        return messages.size() == 1 ? single.stream(messages.getFirst()) : new Joined(messages);
    }

    @Override
    public List<M> parse(InputStream stream) {
        return List.of(single.parse(stream));
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead") // The stream is only drained, never read.
    private final class Joined extends InputStream implements KnownLength, Drainable {
        private final M first;
        private final List<M> others;
        private final int othersBytes;

        Joined(List<M> messages) {
            this.first = messages.getFirst();
            this.others = messages.subList(1, messages.size());
            this.othersBytes =
                    others.stream().mapToInt(Message::getSerializedSize).sum();
        }

        private int othersOnWireBytes() {
            return othersBytes + PREFIX_BYTES * others.size();
        }

        /// The length of the first message, which gRPC writes in front.
        @Override
        public int available() {
            EXTRA_BYTES.get()[0] = othersOnWireBytes();
            return first.getSerializedSize();
        }

        /// Returns the length of the first message: gRPC compares it with the one from before.
        @Override
        public int drainTo(OutputStream target) throws IOException {
            byte[] bytes = new byte[first.getSerializedSize() + othersOnWireBytes()];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            first.writeTo(out);
            for (M message : others) {
                out.write((byte) 0);
                // Protobuf uses the opposite byte order.
                out.writeFixed32NoTag(Integer.reverseBytes(message.getSerializedSize()));
                message.writeTo(out);
            }
            out.checkNoSpaceLeft();
            target.write(bytes, 0, bytes.length);
            uncounted.add(others.size());
            uncountedBytes.add(othersBytes);
            return first.getSerializedSize();
        }

        @Override
        public int read() {
            throw new UnsupportedOperationException("coalesced messages can only be sent");
        }
    }
}
