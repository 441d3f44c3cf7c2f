package io.althing.server.limit;

import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Leases memory for the gRPC messages that no service has received yet. gRPC reopens a call's
/// flow-control window as bytes arrive, so without this limit thousands of calls could each hold
/// most of a large message. The user is not known yet, so the client's address takes its place.
public final class InboundBudget extends ServerStreamTracer.Factory {
    /// A message up to this size needs no lease, because [GrpcMemory] charges more for each call.
    private static final int FREE_BYTES = 2 << 10;

    /// On the connection of a trusted HTTP proxy, finds the client of a call from the call's headers.
    public static final Attributes.Key<Function<Metadata, InetSocketAddress>> CLIENT_OF_CALL =
            Attributes.Key.create("althing-client-of-call");

    private final MemoryPool pool;

    public InboundBudget(MemoryPool pool) {
        this.pool = pool;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new PartialMessages(headers);
    }

    /// gRPC reports the parts of messages and the end of a stream on the connection's event loop.
    private final class PartialMessages extends ServerStreamTracer {
        private volatile @Nullable Object client;
        private volatile boolean hasOneRequest;
        private @Nullable MemoryLease lease;
        private long receivedBytes;

        /// Null once the call has started.
        private volatile @Nullable Metadata headers;

        PartialMessages(Metadata headers) {
            this.headers = headers;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            var forwarded = call.getAttributes().get(CLIENT_OF_CALL);
            client = forwarded != null && headers instanceof Metadata received
                    ? forwarded.apply(received)
                    : call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            headers = null;
            hasOneRequest = call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        /// Counts a received part of a message. If it does not fit, throws an exception that ends
        /// the call with `RESOURCE_EXHAUSTED`.
        @Override
        public void inboundWireSize(long bytes) {
            receivedBytes += bytes;
            if (receivedBytes <= FREE_BYTES) {
                return;
            }
            if (lease == null) {
                lease = pool.open(client instanceof InetSocketAddress address ? address.getHostString() : "");
            }
            if (!lease.tryReserve(bytes)) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: too many requests")
                        .asRuntimeException();
            }
        }

        /// gRPC keeps the only request of a call until the client has ended its side. A client can
        /// delay that for ever, so such a request stays leased until the call closes.
        @Override
        public void inboundMessageRead(int number, long wireBytes, long bytes) {
            receivedBytes = 0;
            if (lease != null && !hasOneRequest) {
                lease.resize(0);
            }
        }

        @Override
        public void streamClosed(Status status) {
            if (lease != null) {
                lease.close();
            }
        }
    }
}
