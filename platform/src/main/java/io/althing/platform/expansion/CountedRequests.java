package io.althing.platform.expansion;

import com.google.protobuf.Message;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.EndableCall;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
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
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Wraps a gRPC method, and counts the memory and the work of its requests. Each call runs in a
/// [WorkScope].
///
/// Before a request is parsed, an [Expansion] counts its elements, and refuses it if it would
/// become too large in memory. The memory of the other requests is charged to the [ScopeMemory]. A
/// request that is refused or malformed ends its call with an error status. Left to itself, gRPC
/// would log a stack trace for each such request.
public final class CountedRequests implements ServerCallHandler<InputStream, InputStream> {
    /// The connection attribute that receives the changes of the memory held for that connection,
    /// in bytes; a negative number is a release. The server's listener sets it. Any thread may call
    /// the consumer.
    public static final Attributes.Key<LongConsumer> CONNECTION_MEMORY = Attributes.Key.create("connection-memory");

    /// The maximum number of elements assumed when estimating the memory of a request that has a
    /// custom parser.
    private static final int OWN_PARSER_ELEMENTS = 256;

    /// A gateway call up to this size is never refused for lack of memory, because an HTTP/1.1
    /// connection has only one call at a time.
    private static final long SMALL_CALL_BYTES = 64 << 10;

    private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

    /// A marshaller that passes streams through unchanged. gRPC's own would wrap them in a buffer,
    /// which breaks the responses of `CoalescingMarshaller`.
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

    /// An empty request. It is null for a method with a custom parser, which must count the elements
    /// itself. Its descriptor is read at the first call, because all of them would delay the start.
    private final @Nullable Message prototype;

    /// The pool for the calls whose connection has no [#CONNECTION_MEMORY].
    private final MemoryPool pool;

    private CountedRequests(
            ServerCallHandler<InputStream, InputStream> next, @Nullable Message prototype, MemoryPool pool) {
        this.pool = pool;
        this.next = next;
        this.prototype = prototype;
    }

    /// Wraps a service so that its requests are checked and counted. The server does this for the
    /// services of all protocols.
    ///
    /// @param pool the memory for a gateway's calls, which have no connection of their own that the
    ///     server could close. A large call that does not fit fails with `RESOURCE_EXHAUSTED`
    @SuppressWarnings("unchecked") // All methods of the service that gRPC returns have streams as messages.
    public static ServerServiceDefinition of(ServerServiceDefinition service, MemoryPool pool) {
        ServerServiceDefinition unparsed = ServerInterceptors.useMarshalledMessages(service, UNCHANGED);
        var counted = ServerServiceDefinition.builder(unparsed.getServiceDescriptor());
        for (ServerMethodDefinition<?, ?> original : service.getMethods()) {
            var method = (ServerMethodDefinition<InputStream, InputStream>)
                    unparsed.getMethod(original.getMethodDescriptor().getFullMethodName());
            Message prototype =
                    original.getMethodDescriptor().getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
                                    && marshaller.getMessagePrototype() instanceof Message message
                            ? message
                            : null;
            counted.addMethod(
                    method.withServerCallHandler(new CountedRequests(method.getServerCallHandler(), prototype, pool)));
        }
        return counted.build();
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, InputStream> call, Metadata headers) {
        var refusable = new RefusableCall(call);
        LongConsumer connection = call.getAttributes().get(CONNECTION_MEMORY);
        WorkScope scope = scopeOf(call.getMethodDescriptor(), Context.current());
        scope.chargeTo(connection == null ? shared(refusable) : connection);
        try (var _ = scope.begin()) {
            return new Counter(refusable, scope, next.startCall(refusable, headers));
        }
    }

    private static WorkScope scopeOf(MethodDescriptor<?, ?> method, Context call) {
        WorkScope scope = method.getType() == MethodDescriptor.MethodType.UNARY
                ? WorkScope.ofRequest(method.getFullMethodName())
                : WorkScope.ofStream(method.getFullMethodName());
        if (call.getDeadline() instanceof Deadline deadline) {
            scope.expireAfter(deadline.timeRemaining(TimeUnit.NANOSECONDS));
        }
        return scope;
    }

    private LongConsumer shared(RefusableCall call) {
        MemoryLease lease = pool.open(Caller.ANONYMOUS);
        return bytes -> {
            boolean isLarge = lease.hold(bytes) > SMALL_CALL_BYTES;
            if (bytes > 0 && isLarge && !lease.fits(0)) {
                pool.countRefusal();
                call.isOverMemory = true;
                call.close(NO_MEMORY, new Metadata());
            }
        };
    }

    /// The bytes of a request as a stream of known length, which protobuf parses faster.
    private static final class CopiedRequest extends ByteArrayInputStream implements KnownLength {
        CopiedRequest(byte[] bytes) {
            super(bytes);
        }
    }

    /// A call that ignores whatever its service sends after the call was refused.
    private static final class RefusableCall extends EndableCall<InputStream, InputStream> {
        volatile boolean isOverMemory;

        RefusableCall(ServerCall<InputStream, InputStream> call) {
            super(call);
        }
    }

    private final class Counter extends ServerCall.Listener<InputStream> {
        private final RefusableCall call;
        private final ServerCall.Listener<InputStream> service;
        private final WorkScope scope;
        private final ScopeMemory memory;
        private boolean isRefused;

        /// The memory of the largest request so far. It stays charged, because a service may keep a
        /// request until the call ends, such as the first request of a stream.
        private long largestBytes;

        Counter(RefusableCall call, WorkScope scope, ServerCall.Listener<InputStream> service) {
            this.scope = scope;
            this.memory = scope.memory();
            this.call = call;
            this.service = service;
        }

        @Override
        public void onMessage(InputStream request) {
            try (var _ = scope.begin()) {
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
            if (prototype == null) {
                hold(sizeBytes + (long) Math.min(sizeBytes / 4, OWN_PARSER_ELEMENTS) * Expansion.ELEMENT_BYTES);
                return request;
            }
            byte[] bytes = new byte[sizeBytes];
            request.readNBytes(bytes, 0, sizeBytes);
            var expansion = new Expansion();
            expansion.countProtobuf(prototype.getDescriptorForType(), bytes);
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
            try (var _ = scope.begin()) {
                if (!isRefused) {
                    service.onHalfClose();
                }
            } catch (WorkCancelledException e) {
                refuse(GrpcErrors.status(e));
            }
        }

        @Override
        public void onCancel() {
            // The service cleans up outside of the scope, so that its work is not cancelled with the call.
            scope.clientLeft();
            memory.release();
            service.onCancel();
        }

        @Override
        public void onComplete() {
            scope.close();
            if (isRefused || call.isOverMemory) {
                service.onCancel();
            } else {
                service.onComplete();
            }
        }

        @Override
        public void onReady() {
            try (var _ = scope.begin()) {
                service.onReady();
            }
        }
    }
}
