package io.althing.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// What becomes of connections that do not get on with their handshake.
class TlsHandshakeHandlerTest {
    private static final int READ_MILLIS_MAX = 20_000;
    private static final int FIRST_SUITE_AT = 5 + 4 + 2 + 32 + 1 + 2;
    private static final Duration SHORT = Duration.ofMillis(100);

    @TempDir
    Path root;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private TlsResources tlsResources;
    private int port;

    /// Of connections that are accepted from now on.
    private volatile Duration handshakeTimeout = SHORT;

    @BeforeEach
    void listen() throws Exception {
        TestAuthority authority = TestAuthority.in(root, "ours");
        TestAuthority.Issued own = authority.issue("own", TestAuthority.Wanted.of("own"));
        TlsOptions.KeyFiles files = new TlsOptions.KeyFiles(own.certificate(), own.key());
        TlsOptions options = new TlsOptions(files, files, null, null, TlsOptions.Protocols.DEFAULT);
        tlsResources = TlsResources.open(options, ConnectionKind.CLIENT, "test");
        Channel listening = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new TlsHandshakeHandler(tlsResources, handshakeTimeout));
                    }
                })
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sync()
                .channel();
        port = ((InetSocketAddress) listening.localAddress()).getPort();
    }

    @AfterEach
    void stop() {
        tlsResources.close();
        loops.shutdownGracefully();
    }

    private void isClosedAfter(byte... bytes) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(READ_MILLIS_MAX);
            socket.getOutputStream().write(bytes);
            socket.getInputStream().readAllBytes();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aSilentConnectionIsClosed() throws Exception {
        isClosedAfter();
    }

    @Test
    void aConnectionThatNeverEndsItsHelloIsClosed() throws Exception {
        isClosedAfter((byte) 22, (byte) 3, (byte) 1, (byte) 0x3f, (byte) 0xff, (byte) 1, (byte) 0, (byte) 0x3f);
    }

    @Test
    @Tag("extended")
    void aConnectionThatGoesSilentAfterItsHelloIsClosed() throws Exception {
        // Long enough for the server's part, also on a busy machine.
        handshakeTimeout = Duration.ofSeconds(5);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(READ_MILLIS_MAX);
            socket.getOutputStream().write(hello());
            byte[] said = socket.getInputStream().readAllBytes();
            assertThat(said).as("the server's part of the handshake").hasSizeGreaterThan(100);
            assertThat(said[0]).isEqualTo((byte) 22);
        }
    }

    /// An operator who stops a member finds nothing in its log about connections that were just
    /// being made.
    @RepeatedTest(5)
    void aStopDuringHandshakesLogsNothing() throws Exception {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        root.addAppender(logged);
        handshakeTimeout = Duration.ofMillis(READ_MILLIS_MAX);
        List<Socket> sockets = new ArrayList<>();
        try {
            byte[] hello = hello();
            for (int i = 0; i < 100; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.add(socket);
                socket.getOutputStream().write(hello);
            }
            tlsResources.close();
            loops.shutdownGracefully(0, READ_MILLIS_MAX, TimeUnit.MILLISECONDS).sync();
        } finally {
            root.detachAppender(logged);
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        assertThat(logged.list).isEmpty();
    }

    @Test
    void aHandshakeThatFailsAfterItsConnectionHasClosedRaisesNoException() {
        List<Runnable> tasks = new ArrayList<>();
        var channel = new EmbeddedChannel(tlsResources.reloader().latest().accept("127.0.0.1", 1, tasks::add));
        byte[] hello = hello();
        hello[FIRST_SUITE_AT] = 0;
        channel.writeInbound(Unpooled.wrappedBuffer(hello));
        channel.unsafe().close(channel.voidPromise());
        channel.runPendingTasks();
        assertThat(tasks).hasSize(1);

        tasks.getFirst().run();
        channel.runPendingTasks();

        assertThatCode(channel::checkException).doesNotThrowAnyException();
    }

    /// A hello of TLS 1.2 that is well-formed and offers one suite. The client's next message
    /// never comes.
    private static byte[] hello() {
        byte[] body = new byte[2 + 32 + 1 + 2 + 2 + 2 + 2 + 8 + 8];
        ByteBuffer hello = ByteBuffer.wrap(body);
        hello.putShort((short) 0x0303).position(34);
        hello.put((byte) 0)
                .putShort((short) 2)
                .putShort((short) 0xc02b)
                .put((byte) 1)
                .put((byte) 0);
        hello.putShort((short) 16);
        hello.putShort((short) 10).putShort((short) 4).putShort((short) 2).putShort((short) 23);
        hello.putShort((short) 13).putShort((short) 4).putShort((short) 2).putShort((short) 0x0403);
        ByteBuffer record = ByteBuffer.allocate(5 + 4 + body.length);
        record.put((byte) 22).putShort((short) 0x0301).putShort((short) (4 + body.length));
        record.put((byte) 1).put((byte) 0).putShort((short) body.length).put(body);
        return record.array();
    }
}
