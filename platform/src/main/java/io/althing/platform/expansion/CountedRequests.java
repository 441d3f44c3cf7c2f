package io.althing.platform.expansion;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Passes the requests of a gRPC method through an [Expansion] before they are parsed. A request that is
/// refused, or cannot be parsed, ends its call with a status; gRPC itself would log a stack trace for each.
public final class CountedRequests implements ServerCallHandler<InputStream, InputStream> {
    /// On a connection: counts bytes of memory that are held for it, or gives them back if the number is
    /// negative. Any thread may call it. The listener sets it.
    public static final Attributes.Key<LongConsumer> CONNECTION_MEMORY = Attributes.Key.create("connection-memory");

    /// The most elements that are reckoned for a request with a parser of its own.
    private static final int OWN_PARSER_ELEMENTS = 256;

    /// A call of a gateway may always hold this much: its connection has only one at a time.
    private static final long SMALL_CALL_BYTES = 64 << 10;

    private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

    /// gRPC's own marshaller for streams wraps them in a buffer, through which coalesced responses cannot
    /// be sent.
    private static final MethodDescriptor.Marshaller<InputStream> UNCHANGED = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    private final ServerCallHandler<InputStream, InputStream> next;

    /// Null for a method with a parser of its own, which then counts by itself.
    private final @Nullable Descriptor type;

    /// The bytes that calls without [#CONNECTION_MEMORY] may still hold together.
    private final AtomicLong freeBytes;

    private CountedRequests(
            ServerCallHandler<InputStream, InputStream> next, @Nullable Descriptor type, AtomicLong freeBytes) {
        this.freeBytes = freeBytes;
        this.next = next;
        this.type = type;
    }

    /// Returns a service whose requests are counted. The server does this for all services of protocols.
    public static ServerServiceDefinition of(ServerServiceDefinition service) {
        return of(service, new AtomicLong(Long.MAX_VALUE / 2));
    }

    /// For a gateway, whose calls have no connection that could be closed.
    ///
    /// @param freeBytes the memory of all its calls together; a large call beyond it is ended
    @SuppressWarnings("unchecked") // All methods of the service that gRPC returns have streams as messages.
    public static ServerServiceDefinition of(ServerServiceDefinition service, AtomicLong freeBytes) {
        ServerServiceDefinition unparsed = ServerInterceptors.useMarshalledMessages(service, UNCHANGED);
        var counted = ServerServiceDefinition.builder(unparsed.getServiceDescriptor());
        for (ServerMethodDefinition<?, ?> original : service.getMethods()) {
            var method = (ServerMethodDefinition<InputStream, InputStream>)
                    unparsed.getMethod(original.getMethodDescriptor().getFullMethodName());
            Descriptor type =
                    original.getMethodDescriptor().getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
                                    && marshaller.getMessagePrototype() instanceof Message prototype
                            ? prototype.getDescriptorForType()
                            : null;
            counted.addMethod(
                    method.withServerCallHandler(new CountedRequests(method.getServerCallHandler(), type, freeBytes)));
        }
        return counted.build();
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, InputStream> call, Metadata headers) {
        var refusable = new RefusableCall(call);
        LongConsumer connection = call.getAttributes().get(CONNECTION_MEMORY);
        var memory = new CallMemory(connection == null ? shared(refusable) : connection);
        Context context = Context.current().withValue(CallMemory.CURRENT, memory);
        return new Counter(refusable, memory, Contexts.interceptCall(context, refusable, headers, next));
    }

    private LongConsumer shared(RefusableCall call) {
        var held = new AtomicLong();
        return bytes -> {
            boolean isLarge = held.addAndGet(bytes) > SMALL_CALL_BYTES;
            if (freeBytes.addAndGet(-bytes) < 0 && bytes > 0 && isLarge) {
                call.isOverMemory = true;
                call.close(NO_MEMORY, new Metadata());
            }
        };
    }

    /// The parser takes a faster way if it knows the length.
    private static final class CopiedRequest extends ByteArrayInputStream implements KnownLength {
        CopiedRequest(byte[] bytes) {
            super(bytes);
        }
    }

    /// Ignores what its service sends after the call was refused. The lock guards the call: a service may
    /// send from another thread meanwhile.
    private static final class RefusableCall extends SimpleForwardingServerCall<InputStream, InputStream> {
        volatile boolean isOverMemory;

        @GuardedBy("this")
        private boolean isClosed;

        RefusableCall(ServerCall<InputStream, InputStream> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isClosed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(InputStream message) {
            if (!isClosed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!isClosed) {
                isClosed = true;
                super.close(status, trailers);
            }
        }
    }

    private final class Counter extends ServerCall.Listener<InputStream> {
        private final RefusableCall call;
        private final ServerCall.Listener<InputStream> service;
        private final CallMemory memory;
        private boolean isRefused;

        /// A service may keep a request until the call ends, such as the first one of a stream.
        private long largestBytes;

        Counter(RefusableCall call, CallMemory memory, ServerCall.Listener<InputStream> service) {
            this.memory = memory;
            this.call = call;
            this.service = service;
        }

        @Override
        public void onMessage(InputStream request) {
            try {
                if (!isRefused) {
                    service.onMessage(counted(request));
                }
            } catch (IOException e) {
                refuse(Status.INTERNAL.withDescription("Invalid protobuf byte sequence"));
            } catch (RequestException e) {
                refuse(GrpcErrors.status(e));
            } catch (StatusRuntimeException e) {
                refuse(e.getStatus());
            }
        }

        private InputStream counted(InputStream request) throws IOException {
            int sizeBytes = request.available();
            if (type == null) {
                hold(sizeBytes + (long) Math.min(sizeBytes / 4, OWN_PARSER_ELEMENTS) * Expansion.ELEMENT_BYTES);
                return request;
            }
            byte[] bytes = new byte[sizeBytes];
            request.readNBytes(bytes, 0, sizeBytes);
            var expansion = new Expansion();
            expansion.countProtobuf(type, bytes);
            hold(sizeBytes + expansion.elements() * Expansion.ELEMENT_BYTES);
            return new CopiedRequest(bytes);
        }

        private void hold(long bytes) {
            memory.received(bytes);
            if (bytes > largestBytes) {
                memory.hold(bytes - largestBytes);
                largestBytes = bytes;
            }
            if (call.isOverMemory) {
                throw NO_MEMORY.asRuntimeException();
            }
        }

        private void refuse(Status status) {
            isRefused = true;
            call.close(status, new Metadata());
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                service.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            memory.release();
            service.onCancel();
        }

        @Override
        public void onComplete() {
            memory.release();
            if (isRefused || call.isOverMemory) {
                service.onCancel();
            } else {
                service.onComplete();
            }
        }

        @Override
        public void onReady() {
            service.onReady();
        }
    }
}
