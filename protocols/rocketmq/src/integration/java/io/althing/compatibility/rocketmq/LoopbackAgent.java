package io.althing.compatibility.rocketmq;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A Java agent that makes servers listen on loopback when they ask for all addresses. RocketMQ
/// 4.9.4 has no setting for that, and lets everyone who reaches its ports run commands.
public final class LoopbackAgent {
    private LoopbackAgent() {}

    /// Writes the agent into the folder, and returns the options with which a JVM loads it.
    static List<String> jvmOptions(Path folder) throws IOException {
        var manifest = new Manifest();
        var attributes = manifest.getMainAttributes();
        attributes.putValue("Manifest-Version", "1.0");
        attributes.putValue("Premain-Class", LoopbackAgent.class.getName());
        attributes.putValue(
                "Class-Path",
                LoopbackAgent.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString());
        Path jar = folder.resolve("loopback.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return List.of(
                "-javaagent:" + jar, "--add-opens=java.base/java.net=ALL-UNNAMED", "-Djava.net.preferIPv4Stack=true");
    }

    /// Changes the JDK's shared object for the wildcard address.
    public static void premain(String arguments) throws ReflectiveOperationException {
        var holder = InetAddress.class.getDeclaredField("holder");
        holder.setAccessible(true);
        holder.set(new InetSocketAddress(0).getAddress(), holder.get(InetAddress.getLoopbackAddress()));
        if (!new InetSocketAddress(0).getAddress().isLoopbackAddress()) {
            throw new IllegalStateException("This JDK does not share its wildcard address. Adapt LoopbackAgent.");
        }
    }
}
