package io.althing.agent.node;

import io.althing.agent.node.proxy.ProxiedConnections;
import io.althing.agent.node.runtime.ContainerLogReader;
import io.althing.agent.node.session.PodSession;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.logs.LogRequest;
import io.althing.feature.kubernetes.logs.SessionLink;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.store.data.Limit;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Serves container logs and sessions to the members, which authenticate with the node's log key.
/// [LogCipher] describes the protocol.
final class NodeLogServer implements AutoCloseable {
    @Limit(
            of = "logs that one node sends at a time",
            per = Limit.Per.CLUSTER,
            beyond = "the connection is closed",
            unshared = "teams share the machines of nodes and agents")
    private static final int LOGS_MAX = 256;

    @Limit(
            of = "sessions of exec, port-forward and proxy on one node",
            per = Limit.Per.CLUSTER,
            beyond = "refused",
            unshared = "teams share the machines of nodes and agents")
    private static final int SESSIONS_MAX = 64;

    @Limit(
            of = "connections from members to the webhooks in the containers of one node",
            per = Limit.Per.CLUSTER,
            beyond = "the call fails",
            unshared = "teams share the machines of nodes and agents")
    private static final int WEBHOOKS_MAX = 1_024;

    /// Leaves space for connections that have not sent their request yet.
    private static final int CONNECTIONS_MAX = LOGS_MAX + SESSIONS_MAX + WEBHOOKS_MAX + 256;

    private static final long REQUEST_SECONDS = 5;

    interface Logs {
        /// Returns a reader for the requested log.
        ///
        /// @throws IOException if there is no such log; the message is sent to the client
        ContainerLogReader find(LogRequest request) throws IOException;
    }

    interface Sessions {
        PodSession.Accepted accept(SessionRequest request) throws IOException;
    }

    private final SecureRandom random = new SecureRandom();
    private final byte[] key = new byte[LogCipher.NONCE_BYTES];
    private final Semaphore permits = new Semaphore(CONNECTIONS_MAX);
    private final Semaphore logPermits = new Semaphore(LOGS_MAX);
    private final Semaphore sessionPermits = new Semaphore(SESSIONS_MAX);
    private final Semaphore webhookPermits = new Semaphore(WEBHOOKS_MAX);
    private final ServerSocket listener;

    NodeLogServer(InetSocketAddress address) throws IOException {
        random.nextBytes(key);
        try {
            this.listener = new ServerSocket(address.getPort(), CONNECTIONS_MAX, address.getAddress());
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + address + ": " + e.getMessage() + "; see --address and --log-port", e);
        }
    }

    byte[] key() {
        return key.clone();
    }

    int port() {
        return listener.getLocalPort();
    }

    void start(Logs logs, Sessions sessions) {
        ProxiedConnections.accept(listener, permits, member -> serve(member, logs, sessions));
    }

    private void serve(Socket member, Logs logs, Sessions sessions) {
        var deadline = new CompletableFuture<>().orTimeout(REQUEST_SECONDS, TimeUnit.SECONDS);
        Thread thread = Thread.currentThread();
        var _ = deadline.exceptionally(late -> {
            thread.interrupt();
            return late;
        });
        try (member) {
            byte[] nonce = new byte[LogCipher.NONCE_BYTES];
            random.nextBytes(nonce);
            member.getOutputStream().write(nonce);
            var in = new DataInputStream(member.getInputStream());
            var cipher = new LogCipher(key, in.readNBytes(LogCipher.NONCE_BYTES), nonce);
            byte[] frame = in.readNBytes(Math.clamp(in.readInt(), 0, LogCipher.FRAME_BYTES_MAX));
            byte[] request = cipher.open(frame);
            deadline.complete(request);
            if (SessionRequest.parse(request).orElse(null) instanceof SessionRequest session) {
                run(session, sessions, cipher, member);
            } else if (logPermits.tryAcquire()) {
                try {
                    respond(LogRequest.parse(request), logs, cipher, in, member.getOutputStream());
                } finally {
                    logPermits.release();
                }
            }
        } catch (IOException | InterruptedException _) {
            // The peer is not a member, or the client that wanted the log has disconnected.
        } finally {
            deadline.complete(member);
            permits.release();
        }
    }

    private void run(SessionRequest request, Sessions sessions, LogCipher cipher, Socket member)
            throws IOException, InterruptedException {
        OutputStream out = member.getOutputStream();
        boolean isWebhook = request.subprotocol().equals(SessionRequest.WEBHOOK);
        Semaphore own = isWebhook ? webhookPermits : sessionPermits;
        if (!own.tryAcquire()) {
            String limit = isWebhook
                    ? WEBHOOKS_MAX + " connections to webhooks"
                    : SESSIONS_MAX + " sessions of exec, port-forward and proxy: end some";
            out.write(cipher.seal(("the node already has " + limit).getBytes(StandardCharsets.UTF_8)));
            return;
        }
        try {
            PodSession.Accepted session;
            try {
                session = sessions.accept(request);
            } catch (IOException e) {
                out.write(cipher.seal(String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8)));
                return;
            }
            try (session) {
                out.write(cipher.seal(new byte[0]));
                member.setTcpNoDelay(true);
                session.run(new SessionLink(member.getInputStream(), out, cipher, true), member);
            }
        } finally {
            own.release();
        }
    }

    private static void respond(LogRequest request, Logs logs, LogCipher cipher, InputStream in, OutputStream out)
            throws IOException, InterruptedException {
        ContainerLogReader reader;
        try {
            reader = logs.find(request);
        } catch (IOException e) {
            out.write(cipher.seal(String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8)));
            return;
        }
        out.write(cipher.seal(new byte[0]));
        Thread.startVirtualThread(() -> {
            try {
                var _ = in.read();
            } catch (IOException _) {
                // The connection has ended in either case.
            }
            reader.cancel();
        });
        reader.sendTo(new BufferedOutputStream(new Frames(cipher, out), LogCipher.TEXT_BYTES_MAX));
        out.write(cipher.seal(new byte[0]));
    }

    private static final class Frames extends OutputStream {
        private final LogCipher cipher;
        private final OutputStream out;

        Frames(LogCipher cipher, OutputStream out) {
            this.cipher = cipher;
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (int start = from; start < from + length; start += LogCipher.TEXT_BYTES_MAX) {
                out.write(cipher.seal(
                        Arrays.copyOfRange(bytes, start, Math.min(from + length, start + LogCipher.TEXT_BYTES_MAX))));
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
