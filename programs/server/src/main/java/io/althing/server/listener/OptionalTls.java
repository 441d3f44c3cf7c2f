package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.server.config.ServerConfig;
import io.althing.server.tls.ClientTls;
import io.althing.server.tls.TlsOptions;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Provides TLS for ports that accept both encrypted and unencrypted connections. It is loaded
/// lazily, because most members never need it. If no certificate is configured, it uses a
/// self-signed one.
final class OptionalTls implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(OptionalTls.class.getName());
    private static final byte HANDSHAKE = 22;
    private static final int HELLO_BYTES_MAX = 64 << 10;
    private static final int YEARS = 10;

    private final ServerConfig config;
    private @Nullable CompletableFuture<ClientTls> opened;
    private boolean isClosed;

    OptionalTls(ServerConfig config) {
        this.config = config;
    }

    /// Starts loading TLS in the background. Loading takes a second of CPU time, so on a busy
    /// machine the handshakes of the first clients would otherwise time out.
    synchronized void prepare() {
        if (!isClosed) {
            Background.logFailure(open());
        }
    }

    synchronized CompletableFuture<ClientTls> open() {
        if (opened == null || opened.isCompletedExceptionally()) {
            opened = CompletableFuture.supplyAsync(
                    this::load,
                    task -> Thread.ofPlatform()
                            .name("tls-client-" + config.name() + "-start")
                            .daemon(true)
                            .start(task));
        }
        return opened;
    }

    private ClientTls load() {
        try {
            return ClientTls.open(
                    Objects.requireNonNullElseGet(config.tls().clients(), this::selfSigned), config.name());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=tls_unusable reason=\"{0}\"", e.getMessage());
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the options for a self-signed certificate, which is stored in the same files as for
    /// `--auto-tls`.
    private TlsOptions selfSigned() {
        var folder = config.storage().directory().resolve("fixtures").resolve("client");
        var files = new TlsOptions.KeyFiles(folder.resolve("cert.pem"), folder.resolve("key.pem"));
        var signing = new TlsOptions.SelfSigning(YEARS, List.of("localhost", "127.0.0.1"));
        return new TlsOptions(files, files, null, signing, TlsOptions.Protocols.DEFAULT);
    }

    /// Returns the first handler for a new connection. The handler adds TLS if the client starts a
    /// handshake, and then removes itself.
    ChannelHandler detector() {
        return new Detector();
    }

    private final class Detector extends ByteToMessageDecoder {
        private boolean isOpening;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (isOpening) {
                // Limit the bytes that are buffered while TLS loads. A real client sends far less before it waits
                // for the server's part of the handshake.
                if (in.readableBytes() > HELLO_BYTES_MAX) {
                    Channels.close(context);
                }
                return;
            }
            if (in.getByte(in.readerIndex()) != HANDSHAKE) {
                context.pipeline().remove(this);
                return;
            }
            isOpening = true;
            Background.logFailure(open().whenCompleteAsync(
                            (tls, failure) -> {
                                if (failure != null) {
                                    Channels.close(context);
                                } else if (!context.isRemoved()) {
                                    context.pipeline().addAfter(context.name(), null, tls.handshakeHandler());
                                    // Removing this decoder passes the buffered bytes to the next handler.
                                    context.pipeline().remove(this);
                                }
                            },
                            context.executor()));
        }
    }

    /// Releases the TLS resources. If TLS is still being loaded, waits for that first, because
    /// certificate files may be being written.
    @Override
    public synchronized void close() {
        isClosed = true;
        if (opened != null) {
            opened.thenAccept(ClientTls::close).exceptionally(_ -> null).join();
        }
    }
}
