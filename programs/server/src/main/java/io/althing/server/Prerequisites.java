package io.althing.server;

import io.althing.backup.storage.BackupStorage;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.DiskBudget;
import io.althing.node.MemberStartException;
import io.althing.node.StorageQuota;
import io.althing.node.environment.Peer;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.PortProbe;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.config.BackupOptions;
import io.althing.server.config.EnabledProtocol;
import io.althing.server.config.ServerConfig;
import io.althing.server.listener.ClientListener;
import io.althing.server.tls.ClientTls;
import io.althing.server.tls.NettyPeerTls;
import io.althing.server.tls.TlsOptions;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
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

/// The resources that a member needs besides its data directory: keys and certificates, free
/// addresses, large enough disks, and storage for backups. They are checked before the data
/// directory is touched, and all problems are reported together.
///
/// @param tls the TLS state of the client ports; null if clients are served without TLS
/// @param backupStorage the storage for backups; null if no backup is configured
record Prerequisites(@Nullable ClientTls tls, @Nullable BackupStorage backupStorage) implements AutoCloseable {
    private interface Step<T extends @Nullable Object> {
        T take() throws IOException;
    }

    /// Checks all prerequisites, and opens the certificates and the backup storage.
    ///
    /// @throws MemberStartException if a check fails; the message has one line for each problem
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
        checkDisks(config, missing);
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
            missing.add(FileErrors.explain(e));
            return null;
        }
    }

    /// Checks that the disks are large enough for the settings. The default quotas always fit.
    private static void checkDisks(ServerConfig config, List<String> missing) {
        StorageQuota quota = config.storage().quota();
        DiskBudget data = DiskBudget.of(new LocalDisk(), config.storage().directory());
        double quotaBytes = quota.bytesMax() == data.keysQuotaBytes() ? 0 : Math.max(0, quota.bytesMax());
        for (long bytes : quota.featureBytes().values()) {
            quotaBytes += Math.max(0, bytes);
        }
        if (isLargeEnough(config, config.storage().directory(), (long) quotaBytes, missing)) {
            isLargeEnough(config, config.storage().journalDirectory(), 0, missing);
        }
    }

    private static boolean isLargeEnough(ServerConfig config, Path directory, long quotaBytes, List<String> missing) {
        long totalBytes = DiskBudget.of(new LocalDisk(), directory).totalBytes();
        long neededBytes = DiskBudget.neededBytes(quotaBytes, config.requestMaxBytes());
        if (totalBytes < neededBytes) {
            missing.add("the disk of " + directory + " has a size of " + (totalBytes >> 20)
                    + " MiB, but these settings need " + Math.ceilDiv(neededBytes, 1 << 20)
                    + " MiB: use a larger disk, or lower --quota-backend-bytes, --feature-quota-bytes or"
                    + " --max-request-bytes");
        }
        return totalBytes >= neededBytes;
    }

    /// Checks that all listen addresses are free, and that none is configured twice.
    private static void checkAddresses(ServerConfig config, List<String> missing) {
        List<InetSocketAddress> tcp = new ArrayList<>();
        List<InetSocketAddress> udp = new ArrayList<>();
        checkUrls("peers", config.urls().listenPeer(), tcp, missing);
        checkUrls("clients", config.urls().listenClient(), tcp, missing);
        checkUrls("monitors", config.clients().metricsUrls(), tcp, missing);
        for (EnabledProtocol protocol : config.protocols()) {
            for (ListenUrl url : protocol.listenUrls()) {
                try {
                    if (url.transport() == ListenUrl.Transport.UDP) {
                        new DatagramSocket(addDistinct(url.address(), udp)).close();
                    } else {
                        PortProbe.requireFree(addDistinct(url.address(), tcp));
                    }
                } catch (IOException e) {
                    missing.add("cannot listen for " + protocol.name() + " on " + url + ": " + FileErrors.explain(e));
                }
            }
        }
    }

    private static void checkUrls(String use, List<String> urls, List<InetSocketAddress> tcp, List<String> missing) {
        for (String url : urls) {
            Peer.Endpoint endpoint = Peer.Endpoint.of(url);
            try {
                if (endpoint.address() instanceof UnixDomainSocketAddress file) {
                    listen(file);
                } else {
                    PortProbe.requireFree(addDistinct(endpoint.address(), tcp));
                }
            } catch (IOException e) {
                missing.add("cannot listen for " + use + " on " + endpoint + ": " + FileErrors.explain(e));
            }
        }
    }

    /// Resolves an address, adds it to the addresses of the member's other listeners, and returns it.
    private static SocketAddress addDistinct(SocketAddress address, List<InetSocketAddress> others) throws IOException {
        var own = (InetSocketAddress) NettyChannels.resolve(address);
        for (InetSocketAddress other : others) {
            boolean hasWildcard =
                    own.getAddress().isAnyLocalAddress() || other.getAddress().isAnyLocalAddress();
            if (own.getPort() != 0 && own.getPort() == other.getPort() && (hasWildcard || own.equals(other))) {
                throw new IOException("the port is already in use by another listener of this member: change one");
            }
        }
        others.add(own);
        return own;
    }

    /// Checks that a Unix socket can be bound. First deletes a stale socket file, which a killed
    /// member leaves behind and which would prevent the binding.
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
