package io.althing.server;

import io.althing.backup.storage.BackupStorage;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Peer;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.config.BackupOptions;
import io.althing.server.config.EnabledProtocol;
import io.althing.server.config.ServerConfig;
import io.althing.server.listener.ClientListener;
import io.althing.server.tls.ClientTls;
import io.althing.server.tls.NettyPeerTls;
import io.althing.server.tls.TlsOptions;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a member needs besides its data directory: keys and certificates, free addresses, storage
/// for backups. It is checked before the directory is touched, and everything that is missing is
/// reported together.
///
/// @param tls for clients; null if they are served without TLS
/// @param backupStorage null for no backups
record Prerequisites(@Nullable ClientTls tls, @Nullable BackupStorage backupStorage) implements AutoCloseable {
    private interface Step<T extends @Nullable Object> {
        T take() throws IOException;
    }

    /// @throws MemberStartException with a line for each thing that is missing
    static Prerequisites of(ServerConfig config) throws MemberStartException {
        List<String> missing = new ArrayList<>();
        BackupOptions backup = config.backup();
        Prerequisites found = new Prerequisites(
                attempt(missing, () -> ClientListener.tls(config)),
                backup == null ? null : attempt(missing, () -> backup.location().open()));
        TlsOptions options = config.tls().peers();
        NettyPeerTls peers = options == null ? null : attempt(missing, () -> NettyPeerTls.open(options, config.name()));
        if (peers != null) {
            peers.close();
        }
        checkAddresses(config, missing);
        if (!missing.isEmpty()) {
            found.close();
            throw new MemberStartException(String.join("\n", missing));
        }
        return found;
    }

    private static <T> @Nullable T attempt(List<String> missing, Step<@Nullable T> step) {
        try {
            return step.take();
        } catch (IOException e) {
            missing.add(String.valueOf(e.getMessage()));
            return null;
        }
    }

    /// Binds all addresses for a moment. Each stays bound until the last is tried, so that an
    /// address that is given twice is found too.
    private static void checkAddresses(ServerConfig config, List<String> missing) {
        List<Closeable> open = new ArrayList<>();
        listen("peers", config.listenPeerUrls(), open, missing);
        listen("clients", config.listenClientUrls(), open, missing);
        listen("monitors", config.clients().metricsUrls(), open, missing);
        for (EnabledProtocol protocol : config.protocols()) {
            for (ListenUrl url : protocol.listenUrls()) {
                attempt(missing, () -> {
                    listen(protocol.name(), url, open);
                    return null;
                });
            }
        }
        for (Closeable socket : open) {
            attempt(missing, () -> {
                socket.close();
                return null;
            });
        }
    }

    private static void listen(String use, List<String> urls, List<Closeable> open, List<String> missing) {
        for (String url : urls) {
            Peer.Endpoint endpoint = Peer.Endpoint.of(url);
            try {
                if (endpoint.address() instanceof UnixDomainSocketAddress file) {
                    listen(file);
                } else {
                    ServerSocket socket = new ServerSocket();
                    open.add(socket);
                    socket.bind(NettyChannels.resolve(endpoint.address()));
                }
            } catch (IOException e) {
                missing.add("cannot listen for " + use + " on " + endpoint + ": " + e.getMessage());
            }
        }
    }

    private static void listen(String protocol, ListenUrl url, List<Closeable> open) throws IOException {
        SocketAddress address = NettyChannels.resolve(url.address());
        try {
            if (url.transport() == ListenUrl.Transport.UDP) {
                open.add(new DatagramSocket(address));
            } else {
                ServerSocket socket = new ServerSocket();
                open.add(socket);
                socket.bind(address);
            }
        } catch (IOException e) {
            throw new IOException("cannot listen for " + protocol + " on " + url + ": " + e.getMessage(), e);
        }
    }

    /// Removes the file first that a member leaves behind when it is killed: no process could
    /// listen there.
    private static void listen(UnixDomainSocketAddress address) throws IOException {
        Path file = address.getPath();
        if (Files.exists(file)) {
            if (!Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
                throw new IOException("a file that is not a socket has this name");
            }
            if (isAnswered(address)) {
                throw new IOException("another process listens there");
            }
            Files.delete(file);
        }
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(address);
            Files.delete(file);
        }
    }

    private static boolean isAnswered(UnixDomainSocketAddress address) {
        try (SocketChannel connected = SocketChannel.open(address)) {
            return connected.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        if (tls != null) {
            tls.close();
        }
        if (backupStorage != null) {
            backupStorage.close();
        }
    }
}
