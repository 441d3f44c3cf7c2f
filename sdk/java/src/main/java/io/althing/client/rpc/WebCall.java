package io.althing.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A unary gRPC-Web call over its own HTTP/1.1 connection.
///
/// The caller invokes `start`, `sendMessage` and `halfClose` in this order. The network exchange
/// begins only in `halfClose`, so these methods need no synchronisation.
final class WebCall<Q, A> extends ClientCall<Q, A> {
    private final WebChannel channel;
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private @Nullable Listener<A> listener;
    private Metadata headers = new Metadata();
    private @Nullable Q request;

    /// The current socket. This object's monitor guards it and `isOver`.
    @GuardedBy("this")
    private Socket socket = new Socket();

    private boolean isOver;

    WebCall(WebChannel channel, MethodDescriptor<Q, A> method, CallOptions options) {
        this.channel = channel;
        this.method = method;
        this.options = options;
    }

    @Override
    public void start(Listener<A> responses, Metadata metadata) {
        listener = responses;
        headers = metadata;
    }

    @Override
    public void request(int count) {
        // No flow control is needed, because the call has only one response.
    }

    @Override
    public void sendMessage(Q message) {
        request = message;
    }

    @Override
    public void halfClose() {
        channel.started(this);
        Thread thread = new Thread(this::exchange, "althing-call");
        thread.setDaemon(true);
        thread.start();
    }

    private void exchange() {
        try (Socket connected = connect()) {
            byte[] body = WebFormat.frame(method.streamRequest(request).readAllBytes());
            OutputStream out = connected.getOutputStream();
            InputStream in = new BufferedInputStream(new TimedInput(connected));
            out.write(WebFormat.head(channel.authority(), method, identified(), body.length));
            WebFormat.Head head = WebFormat.readHead(in);
            // Send the body only after "100 Continue". A hung member accepts connections, but never sends that.
            if (head.isContinue()) {
                if (!mayHaveEffect()) {
                    return;
                }
                out.write(body);
                head = WebFormat.readHead(in);
            }
            if (head.isRefusal()) {
                sendOtherwise();
            } else if (!head.isInFormat()) {
                throw new IOException("unexpected response with the status " + head.status());
            } else {
                receive(in, head.length());
            }
        } catch (SocketTimeoutException e) {
            close(Status.DEADLINE_EXCEEDED.withDescription("no response in time"));
        } catch (IOException e) {
            close(Status.UNAVAILABLE.withDescription("io exception").withCause(e));
        } catch (RuntimeException e) {
            close(Status.INTERNAL.withDescription("malformed response").withCause(e));
        }
    }

    /// Returns the call's headers with those that a gRPC transport would add.
    private Metadata identified() {
        var all = new Metadata();
        all.merge(headers);
        all.merge(channel.identity);
        all.put(Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER), ClientSettings.library());
        return all;
    }

    /// Connects to the first address of the host that accepts the connection.
    private Socket connect() throws IOException {
        IOException failure = new IOException("there is no address of " + channel.endpoint.getHost());
        for (InetAddress address : resolve()) {
            Socket next = nextSocket();
            try {
                next.connect(new InetSocketAddress(address, channel.endpoint.getPort()), remainingMillis());
                next.setTcpNoDelay(true);
                return next;
            } catch (IOException e) {
                next.close();
                failure = e;
            }
        }
        throw failure;
    }

    /// Looks up the host within the call's deadline. A lookup cannot be interrupted, and takes 10 s
    /// if a name server does not respond. Docker asks its outer name server for a stopped container.
    private InetAddress[] resolve() throws IOException {
        var lookup = new FutureTask<>(() -> InetAddress.getAllByName(channel.endpoint.getHost()));
        MemberSelector.resolve(lookup);
        try {
            return lookup.get(remainingMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new UnknownHostException(channel.endpoint.getHost() + ": the name was not resolved in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private synchronized Socket nextSocket() throws IOException {
        if (isOver) {
            throw new IOException("the call has ended");
        }
        socket = new Socket();
        return socket;
    }

    private void receive(InputStream in, int length) throws IOException {
        byte[] content = in.readNBytes(Math.min(length, channel.answerBytesMax));
        if (content.length == channel.answerBytesMax && content.length < length && in.read() >= 0) {
            close(Status.RESOURCE_EXHAUSTED.withDescription(
                    "gRPC message exceeds maximum size " + channel.answerBytesMax));
            return;
        }
        WebFormat.Response<A> response = WebFormat.response(content, method);
        close(response.message(), response.status(), response.trailers());
    }

    private int remainingMillis() throws SocketTimeoutException {
        Deadline deadline = options.getDeadline();
        long millis = deadline == null ? 0 : deadline.timeRemaining(TimeUnit.MILLISECONDS);
        if (millis <= 0) {
            throw new SocketTimeoutException();
        }
        return (int) millis;
    }

    /// An input stream that applies the call's deadline to every read.
    private final class TimedInput extends FilterInputStream {
        private final Socket connected;

        TimedInput(Socket connected) throws IOException {
            super(connected.getInputStream());
            this.connected = connected;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            connected.setSoTimeout(remainingMillis());
            return super.read(bytes, offset, length);
        }
    }

    /// Records that the request may have an effect from now on, unless the call has ended.
    private synchronized boolean mayHaveEffect() {
        if (!isOver) {
            options.getStreamTracerFactories()
                    .forEach(factory -> factory.newClientStreamTracer(
                                    ClientStreamTracer.StreamInfo.newBuilder().build(), headers)
                            .streamCreated(Attributes.EMPTY, headers));
        }
        return !isOver;
    }

    /// Resends the request over the normal gRPC transport, after the member has rejected gRPC-Web
    /// without processing it.
    private void sendOtherwise() {
        Listener<A> responses = end();
        if (responses != null) {
            ClientCall<Q, A> call = channel.unsupported().newCall(method, options);
            call.start(responses, headers);
            call.request(1);
            call.sendMessage(request);
            call.halfClose();
        }
    }

    private void close(Status status) {
        close(null, status, new Metadata());
    }

    private void close(@Nullable A message, Status status, Metadata trailers) {
        Listener<A> responses = end();
        if (responses != null) {
            if (message != null) {
                responses.onMessage(message);
            }
            responses.onClose(status, trailers);
        }
    }

    /// Marks the call as ended, and returns the listener to notify. Returns null if the call had
    /// already ended.
    private synchronized @Nullable Listener<A> end() {
        channel.ended(this);
        Listener<A> responses = isOver ? null : listener;
        isOver = true;
        return responses;
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        close(Status.CANCELLED.withDescription(message).withCause(cause));
        Socket last;
        synchronized (this) {
            last = socket;
        }
        try {
            last.close();
        } catch (IOException e) {
            // The connection is gone, which is all that matters here.
        }
    }
}
