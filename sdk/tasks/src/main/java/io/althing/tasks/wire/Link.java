package io.althing.tasks.wire;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One non-blocking TCP connection to a peer. The lock of its [Endpoint] guards it.
final class Link {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int WRITE_BYTES_MAX = 256 << 10;
    private static final int HANDSHAKE_BYTES_MAX = 1 << 10;
    private static final int FRAME_BYTES_MAX = 256 << 20;

    final Handshake handshake;
    long heardNanos = System.nanoTime();
    long pingedNanos = heardNanos;
    boolean dirty;
    private @Nullable SelectionKey key;
    private ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
    private RecordCodec out = new RecordCodec(BUFFER_BYTES);
    private int written;

    Link(Handshake handshake) {
        this.handshake = handshake;
    }

    void attach(SocketChannel channel, Selector selector) throws IOException {
        channel.configureBlocking(false);
        key = channel.register(selector, 0, this);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        key.interestOps(channel.isConnected() ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
    }

    void dial(Selector selector) throws IOException {
        String peer = handshake.peer();
        int slash = peer.indexOf('/');
        int colon = peer.lastIndexOf(':', slash);
        attach(SocketChannel.open(), selector);
        int port = Integer.parseInt(peer.substring(colon + 1, slash));
        if (channel().connect(new InetSocketAddress(peer.substring(0, colon), port))) {
            connected();
        }
    }

    void connected() throws IOException {
        if (channel().finishConnect()) {
            requireNonNull(key).interestOps(SelectionKey.OP_READ);
            writeHandshake(handshake.greet());
        }
    }

    void append(WireMessage message) {
        out.frame(message);
    }

    int backlogBytes() {
        return out.buffer().position() - written;
    }

    /// Writes as much buffered data as the socket accepts. Returns false if data remains that must
    /// wait for the socket.
    @SuppressWarnings("ByteBufferBackingArray") // The buffer has its own array, without an offset.
    boolean flush() {
        if (key == null || !key.isValid() || !handshake.isDone()) {
            return true;
        }
        ByteBuffer buffer = out.buffer();
        try {
            for (int count = 1; count > 0 && backlogBytes() > 0; written += count) {
                count = channel()
                        .write(ByteBuffer.wrap(buffer.array(), written, Math.min(backlogBytes(), WRITE_BYTES_MAX)));
            }
        } catch (IOException e) {
            // Drop the output. The next reads report the lost connection, after they have delivered the results
            // that already arrived.
            written = buffer.position();
        }
        if (written >= backlogBytes()) {
            buffer.flip().position(written).compact();
            written = 0;
        }
        boolean empty = backlogBytes() == 0;
        if (empty && buffer.capacity() > 4 << 20) {
            out = new RecordCodec(BUFFER_BYTES);
        }
        key.interestOps(empty ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        return empty;
    }

    /// Reads once, and adds the complete messages to `messages`.
    void read(List<WireMessage> messages) throws IOException {
        if (channel().read(in) < 0) {
            throw new IOException("it closed the connection");
        }
        if (handshake.isDone()) {
            heardNanos = System.nanoTime();
        }
        in.flip();
        int needed = 0;
        while (in.remaining() >= 4) {
            int length = in.getInt(in.position());
            if (length < 0 || length > (handshake.isDone() ? FRAME_BYTES_MAX : HANDSHAKE_BYTES_MAX)) {
                throw new IOException("it sent a frame of " + length + " bytes");
            } else if (in.remaining() < 4 + length) {
                needed = 4 + length;
                break;
            }
            in.getInt();
            if (handshake.isDone()) {
                messages.add(RecordCodec.decode(WireMessage.class, in));
            } else {
                byte[] frame = new byte[length];
                in.get(frame);
                writeHandshake(handshake.receive(frame));
                flush();
            }
        }
        if (needed > in.capacity()) {
            in = ByteBuffer.allocate(needed).put(in);
        } else if (in.position() == 0) {
            in.position(in.limit()).limit(in.capacity());
        } else {
            in.compact();
        }
    }

    void close() {
        try {
            if (key != null) {
                key.channel().close();
            }
        } catch (IOException e) {
            Log.error("A connection could not be closed.", e);
        }
    }

    private void writeHandshake(byte[] frame) throws IOException {
        if (frame.length > 0) {
            // One write is enough, because the send buffer of a new socket always has space for a handshake frame.
            channel()
                    .write(ByteBuffer.allocate(4 + frame.length)
                            .putInt(frame.length)
                            .put(frame)
                            .flip());
        }
    }

    private SocketChannel channel() {
        return (SocketChannel) requireNonNull(key).channel();
    }
}
