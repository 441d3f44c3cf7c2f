package io.althing.node.transport;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.althing.node.environment.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes a short message to the socket of a connection on the caller's thread. Netty would wake
/// its event loop for that, which costs more than the write itself. Not thread-safe: its
/// [PeerConnection] holds one lock for these writes and for those of the event loop.
///
/// The writer has a file descriptor of its own. Netty may close its descriptor at any moment, and
/// the next file that is opened gets the same number. A write to that number would damage the file.
final class DirectWriter {
    private static final int FRAME_BYTES_MAX = 256;

    private final Channel channel;
    private final FileDescriptor socket;
    private final ByteBuffer memory = ByteBuffer.allocateDirect(FRAME_BYTES_MAX);

    /// The bytes of the last frame that the socket has not accepted yet.
    private final ByteBuf frame = Unpooled.wrappedBuffer(memory).clear();

    /// Calls the C library's `dup`, which has no Java API. The first use loads this class.
    private static final class Duplication {
        @SuppressWarnings("restricted") // Netty's epoll transport needs native access too.
        private static final Optional<MethodHandle> DUP = Linker.nativeLinker()
                .defaultLookup()
                .find("dup")
                .map(dup -> Linker.nativeLinker().downcallHandle(dup, FunctionDescriptor.of(JAVA_INT, JAVA_INT)));

        /// Returns a new descriptor of the same socket, or -1 if there is none.
        static int of(int descriptor) {
            try {
                return DUP.isEmpty() ? -1 : (int) DUP.get().invokeExact(descriptor);
            } catch (Throwable e) {
                throw new IllegalStateException("cannot call dup", e);
            }
        }
    }

    private DirectWriter(Channel channel, FileDescriptor socket) {
        this.channel = channel;
        this.socket = socket;
    }

    /// Prepares the call of `dup` on another thread, so that the event loop need not do that.
    static void prepare() {
        if (Epoll.isAvailable()) {
            Thread.ofVirtual().name("link-dup").start(() -> Duplication.of(-1));
        }
    }

    /// Returns a writer for a channel without TLS, or null if the system does not support one. Call
    /// this on the channel's event loop, and close the writer when the channel closes.
    static @Nullable DirectWriter of(Channel channel) {
        if (!(channel instanceof UnixChannel unix) || !channel.isActive()) {
            return null;
        }
        int descriptor = Duplication.of(unix.fd().intValue());
        return descriptor < 0 ? null : new DirectWriter(channel, new FileDescriptor(descriptor));
    }

    /// Returns whether all earlier messages are in the socket, so that [#write] overtakes none.
    boolean isIdle() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return !hasRest() && pending != null && pending.totalPendingWriteBytes() == 0;
    }

    /// Writes as much of a message as the socket accepts, and returns the size of its frame.
    int write(PeerMessage message) {
        int bytes = FrameCodec.encode(message, frame.clear()).readableBytes();
        try {
            frame.skipBytes(socket.write(memory, 0, bytes));
        } catch (IOException _) {
            // The event loop gets the frame as a rest, and closes the connection when its own write fails.
        }
        return bytes;
    }

    /// Returns whether the event loop must call [#passOnRest].
    boolean hasRest() {
        return frame.isReadable();
    }

    /// Passes the rest of the last frame to Netty, and returns whether there was any. Call this on
    /// the event loop, before any other write.
    boolean passOnRest() {
        if (!hasRest()) {
            return false;
        }
        Channels.write(channel, channel.alloc().ioBuffer().writeBytes(frame), channel.voidPromise());
        return true;
    }

    void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Linux releases the descriptor even then.
        }
    }
}
