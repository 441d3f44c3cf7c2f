package io.althing.agent.node.oci;

import io.althing.agent.node.runtime.CommandProcesses;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// New namespaces for the network, for mounts and for IPC. One thread of the agent lives in them.
/// That thread keeps them alive, and creates sockets in them, which any thread can then use.
final class LinuxNamespaces {
    private static final int CLONE_NEWNS = 0x0002_0000;
    private static final int CLONE_NEWIPC = 0x0800_0000;
    private static final int CLONE_NEWNET = 0x4000_0000;

    /// Cluster addresses are loopback addresses, which Linux routes only with `route_localnet`.
    private static final String SETUP = """
        mount --make-rslave /
        ip link set lo up
        echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet
        """;

    private final ExecutorService resident = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("pod-namespaces").daemon().factory());
    private final String threadId;

    /// @param script the shell commands that configure the namespaces
    LinuxNamespaces(HostPrograms programs, String script) throws IOException {
        try {
            this.threadId = call(LinuxNamespaces::unshare);
            programs.run(enter("sh", "-ec", SETUP + script));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    @SuppressWarnings("restricted") // The JDK has no API for namespaces.
    private static String unshare() throws IOException {
        int result;
        try {
            Linker linker = Linker.nativeLinker();
            result = (int) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("unshare"),
                            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
                    .invokeExact(CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWNET);
        } catch (Throwable e) {
            throw new IOException("this system has no namespaces. Run the agent on Linux", e);
        }
        if (result != 0) {
            throw new IOException("the agent may not create namespaces. Run it as root");
        }
        return String.valueOf(
                Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName());
    }

    /// Runs a task in the namespaces. Another platform thread relays the result, because waking a
    /// virtual thread can start a carrier thread, which would inherit the namespaces.
    private <T> T call(Callable<T> task) throws IOException {
        var relay = new FutureTask<>(() -> resident.invokeAll(List.of(task)).getFirst());
        CommandProcesses.onThread(relay);
        try {
            return relay.get().get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    Socket newSocket() throws IOException {
        return call(() -> SocketChannel.open()).socket();
    }

    ServerSocket newServerSocket() throws IOException {
        return call(() -> ServerSocketChannel.open()).socket();
    }

    DatagramSocket newDatagramSocket() throws IOException {
        return call(() -> DatagramChannel.open()).socket();
    }

    /// @param kind `net`, `mnt` or `ipc`
    String path(String kind) {
        return "/proc/" + ProcessHandle.current().pid() + "/task/" + threadId + "/ns/" + kind;
    }

    /// Returns the words that run a command with this network and these mounts.
    List<String> enter(String... command) {
        return Stream.concat(Stream.of("nsenter", "--net=" + path("net"), "--mount=" + path("mnt")), Stream.of(command))
                .toList();
    }

    void close() {
        CommandProcesses.onThread(resident::shutdown);
    }
}
