package io.althing.testkit.peer;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Starts RocketMQ. Server 0 is the name server, and server 1 is the broker.
///
/// @param release the jars, such as `MavenClassPath.of("rocketmq")`
/// @param brokerSettings lines for `broker.conf`, which override the defaults
public record RocketMqServers(MavenClassPath release, String brokerSettings, List<String> jvmOptions) {
    /// The JVM options from RocketMQ's start scripts that are needed on JDK 25.
    private static final List<String> OPENS = List.of(
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED");

    /// Starts a broker for the classic clients, which get the endpoint of the name server.
    public PeerServers startClassic(Path folder) throws IOException {
        int port = writeBrokerSettings(folder);
        PeerServers servers = startNameServer(folder);
        ChildProgram broker = java(folder, "broker.BrokerStartup")
                .arguments("-n", servers.endpoints().getFirst(), "-c", "broker.conf");
        return servers.add(port, broker).awaitServing();
    }

    /// Starts a broker that shares its process with the proxy for the gRPC clients of RocketMQ 5.
    /// These clients get the last endpoint.
    public PeerServers startWithProxy(Path folder, String topic, String group) throws IOException {
        writeBrokerSettings(folder);
        List<Integer> ports = FreePorts.take(2);
        Files.writeString(folder.resolve("proxy.json"), """
                {"rocketMQClusterName": "DefaultCluster", "grpcServerPort": %d, "remotingListenPort": %d}
                """.formatted(ports.getFirst(), ports.getLast()));
        // Write the broker's files, because RocketMQ's administration tool would need seconds to start.
        Path settings = Files.createDirectories(folder.resolve("store/config"));
        Files.writeString(settings.resolve("topics.json"), """
                {"topicConfigTable": {"%1$s": {"topicName": "%1$s", "attributes": {"message.type": "NORMAL"},
                  "readQueueNums": 8, "writeQueueNums": 8, "perm": 6, "topicFilterType": "SINGLE_TAG"}}}
                """.formatted(topic));
        Files.writeString(settings.resolve("subscriptionGroup.json"), """
                {"subscriptionGroupTable": {"%1$s": {"groupName": "%1$s"}}}
                """.formatted(group));
        PeerServers servers = startNameServer(folder);
        ChildProgram broker = java(folder, "proxy.ProxyStartup")
                .arguments("-pm", "local", "-n", servers.endpoints().getFirst())
                .arguments("-bc", "broker.conf", "-pc", "proxy.json");
        return servers.add(ports.getFirst(), broker).awaitServing();
    }

    /// Waits for the name server. Otherwise the broker would register only half a minute later.
    private PeerServers startNameServer(Path folder) throws IOException {
        // RocketMQ 4 does not start without these files.
        Path logging = Files.createDirectories(folder.resolve("conf"));
        Files.writeString(logging.resolve("logback_namesrv.xml"), "<configuration/>");
        Files.writeString(logging.resolve("logback_broker.xml"), "<configuration/>");
        int port = FreePorts.take(1).getFirst();
        Files.writeString(folder.resolve("names.conf"), "bindAddress=127.0.0.1\nlistenPort=" + port);
        ChildProgram server = java(folder, "namesrv.NamesrvStartup").arguments("-c", "names.conf");
        return new PeerServers(folder).add(port, server).awaitServing();
    }

    /// Returns the broker's port. The broker also listens two ports below it, and on the next port.
    private int writeBrokerSettings(Path folder) throws IOException {
        List<Integer> ports = FreePorts.take(4);
        Files.writeString(folder.resolve("broker.conf"), """
                brokerName=m1
                brokerIP1=127.0.0.1
                bindAddress=127.0.0.1
                listenPort=%d
                haListenPort=%d
                storePathRootDir=%s
                %s
                """.formatted(
                        ports.get(2), ports.get(3), folder.resolve("store"), brokerSettings));
        return ports.get(2);
    }

    private ChildProgram java(Path folder, String mainClass) {
        return PeerJvm.java(folder)
                .arguments(OPENS)
                .arguments(jvmOptions)
                .arguments("-cp", release.entries(), "org.apache.rocketmq." + mainClass)
                .environment("ROCKETMQ_HOME", folder.toString());
    }
}
