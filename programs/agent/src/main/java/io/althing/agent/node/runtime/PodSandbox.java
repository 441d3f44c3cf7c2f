package io.althing.agent.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// What the containers of one pod share. The defaults are for pods that share everything with the
/// machine. Implementations must be thread-safe.
public interface PodSandbox {
    /// Returns the pod's own address; empty if the pod uses the network of the machine.
    default Optional<InetAddress> address() {
        return Optional.empty();
    }

    /// Returns an unconnected socket in the pod's network. The socket has a channel.
    default Socket newSocket() throws IOException {
        return SocketChannel.open().socket();
    }

    /// Replaces an empty volume with a file system in memory, unless that is done already. Call it
    /// before a container starts. A runtime that does not isolate pods keeps the volume on disk.
    ///
    /// @param sizeBytes the capacity; 0 for half of the machine's memory
    default void keepInMemory(Path volume, long sizeBytes) throws IOException {}

    /// Provides the image for the next start of a container, and returns its `imageID`.
    default String pull(ImageRequest request) throws ContainerException {
        return "";
    }

    /// Starts a container.
    ///
    /// @param output is called on a thread of the runtime, and must read the container's output to
    ///     its end
    /// @throws ContainerException if the container could not be started
    RunningContainer start(ContainerSpec spec, Consumer<InputStream> output) throws ContainerException;

    /// Releases the address and the images, after all containers have ended.
    default void close() {}
}
