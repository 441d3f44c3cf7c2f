package io.althing.platform.usage;

import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/// Wraps a gRPC call to end its [RequestActivity] with the call's status.
final class ReportedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final Metadata.Key<String> APPLICATION =
            Metadata.Key.of(ClientId.APPLICATION_HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    final RequestActivity activity;

    private final boolean isResponseStream;

    /// Whether a stream has sent a response, which shows that its caller had the permission.
    private volatile boolean hasStreamed;

    ReportedCall(ServerCall<Q, A> call, Metadata headers, String protocol, ClientActivity client) {
        super(call);
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        // The headers of a gateway's call are its own. The HTTP connection has reported those of the client.
        if (remote != null && !(remote instanceof InProcessSocketAddress) && !client.hasHeadersOf(remote)) {
            client.arrivesBy(
                    protocol,
                    remote instanceof InetSocketAddress tcp ? tcp.getAddress().getHostAddress() : "");
            client.sentHeaders(remote, headers.get(APPLICATION), headers.get(USER_AGENT));
        }
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        this.activity = client.beginAnonymous(protocol, method.getFullMethodName());
        if (!method.getType().clientSendsOneMessage()) {
            activity.becomeStream();
        } else if (!method.getType().serverSendsOneMessage()) {
            activity.waits();
        }
        this.isResponseStream = !method.getType().serverSendsOneMessage();
    }

    @Override
    public void sendMessage(A message) {
        if (isResponseStream && !hasStreamed) {
            hasStreamed = true;
            activity.becomeStream();
        }
        super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        // etcd's API, and so the native one too, reports a missing login as an invalid argument.
        Status.Code code = status.getCode() == Status.Code.INVALID_ARGUMENT && GrpcErrors.isMissingLogin(status)
                ? Status.Code.UNAUTHENTICATED
                : status.getCode();
        boolean isDenied = code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED;
        if (code == Status.Code.OK || code == Status.Code.NOT_FOUND || code == Status.Code.CANCELLED) {
            activity.end();
        } else if (isDenied && !hasStreamed) {
            activity.refuse(code.name());
        } else {
            activity.fail(code.name());
        }
        super.close(status, trailers);
    }

    /// Returns a listener that ends the activity if the client cancels the call.
    Listener<Q> listener(Listener<Q> service) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onCancel() {
                if (Context.current().getDeadline() instanceof Deadline deadline && deadline.isExpired()) {
                    activity.fail(Status.Code.DEADLINE_EXCEEDED.name());
                } else {
                    activity.end();
                }
                super.onCancel();
            }
        };
    }
}
