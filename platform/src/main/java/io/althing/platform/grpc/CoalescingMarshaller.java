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

/// Sends a non-empty list of stream messages in a single gRPC write. Clients see ordinary, separate
/// messages.
///
/// For each message, gRPC allocates a buffer, a frame, a promise and a queue entry, which is most
/// of the cost of a small event. This marshaller therefore presents the whole list to gRPC as its
/// first message. gRPC writes the length prefix of that message. The marshaller appends the other
/// messages with their own prefixes (Length-Prefixed-Message in "gRPC over HTTP2").
///
/// gRPC allocates a buffer for the size of the first message, which must be below its maximum of 1
/// MiB. [CoalescingBufferAllocator] adds the space for the other messages.
public final class CoalescingMarshaller<M extends Message> implements Marshaller<List<M>> {
    private static final int PREFIX_BYTES = 5;

    /// The extra buffer space that the current batch needs. It is set when gRPC asks for the
    /// message's length, and read when gRPC then allocates the buffer on the same thread.
    private static final ThreadLocal<int[]> EXTRA_BYTES = ThreadLocal.withInitial(() -> new int[1]);

    private final Marshaller<M> single;
    private final LongAdder uncounted = new LongAdder();
    private final LongAdder uncountedBytes = new LongAdder();

    public CoalescingMarshaller(M prototype) {
        this.single = ProtoUtils.marshaller(prototype);
    }

    /// Returns how many extra bytes the buffer that this thread is allocating needs, and resets
    /// that number.
    public static int takeExtraCapacity() {
        int[] extra = EXTRA_BYTES.get();
        int bytes = extra[0];
        extra[0] = 0;
        return bytes;
    }

    /// Returns the number of sent messages that gRPC has not counted, because they were not the
    /// first of their batch.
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

        /// Returns the length of only the first message, which gRPC writes as the prefix. Also
        /// records the space that the other messages need.
        @Override
        public int available() {
            EXTRA_BYTES.get()[0] = othersOnWireBytes();
            return first.getSerializedSize();
        }

        /// Writes all messages, but returns the length of only the first, because gRPC checks the
        /// result against [#available].
        @Override
        public int drainTo(OutputStream target) throws IOException {
            byte[] bytes = new byte[first.getSerializedSize() + othersOnWireBytes()];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            first.writeTo(out);
            for (M message : others) {
                out.write((byte) 0);
                // gRPC's length prefix is big-endian, whereas protobuf writes little-endian.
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
