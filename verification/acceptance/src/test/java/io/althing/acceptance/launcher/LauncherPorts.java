package io.althing.acceptance.launcher;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.platform.endpoint.PortProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// For classes that start clusters with the launcher, whose ports are fixed. One class at a time
/// uses them, also among several JVMs that run tests. If another process uses one of the ports, the
/// tests are skipped.
final class LauncherPorts implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
    private static final int[] PORTS = {2379, 2380, 22379, 22380, 32379, 32380};

    /// For the environment of the launcher. Its members run for seconds, and use a quarter less CPU
    /// time without the second JIT compiler.
    static final Map<String, String> SHORT_LIVED = Map.of("ALTHING_JVM_OPTIONS", "-XX:TieredStopAtLevel=1");

    private static final Path LOCK = Path.of("target/launcher-ports.lock");

    private FileChannel lock;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        lock.lock();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        for (int port : PORTS) {
            assumeTrue(isFree(port), "port " + port + " is taken by another process: skipped");
        }
    }

    /// Closes the lock file, which releases the lock.
    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        lock.close();
    }

    /// Returns whether the launcher can have the port. Other tests listen on the same ports at other
    /// loopback addresses, so this method must not try the wildcard address.
    static boolean isFree(int port) {
        return PortProbe.isFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }
}
