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

/// TLS for ports that accept clients with and without it. Loaded only if there is such a port: most members
/// never need it.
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

    /// Begins to load TLS. That takes a second of CPU time: on a busy machine, the first clients would give up
    /// their handshakes.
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

    /// The files that `--auto-tls` uses, too.
    private TlsOptions selfSigned() {
        var folder = config.dataDirectory().resolve("fixtures").resolve("client");
        var files = new TlsOptions.KeyFiles(folder.resolve("cert.pem"), folder.resolve("key.pem"));
        var signing = new TlsOptions.SelfSigning(YEARS, List.of("localhost", "127.0.0.1"));
        return new TlsOptions(files, files, null, signing, TlsOptions.Protocols.DEFAULT);
    }

    /// Returns the first handler of a new connection. It leaves once the client has begun.
    ChannelHandler detector() {
        return new Detector();
    }

    private final class Detector extends ByteToMessageDecoder {
        private boolean isOpening;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (isOpening) {
                // A client that waits for the server's answer has sent less.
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
                                    // Passes on what was received.
                                    context.pipeline().remove(this);
                                }
                            },
                            context.executor()));
        }
    }

    /// Waits for files that are being written.
    @Override
    public synchronized void close() {
        isClosed = true;
        if (opened != null) {
            opened.thenAccept(ClientTls::close).exceptionally(_ -> null).join();
        }
    }
}
