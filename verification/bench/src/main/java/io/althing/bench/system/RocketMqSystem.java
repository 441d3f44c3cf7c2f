package io.althing.bench.system;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs RocketMQ as a compared system: a name server, and a broker that shares its process with the
/// proxy for clients of RocketMQ 5.
///
/// Messages are synced to disk before they are acknowledged. They are not written through a
/// memory-mapped file, because each sync would then write megabytes if the kernel uses large pages
/// for files.
public final class RocketMqSystem extends Broker {
    /// The JVM options from RocketMQ's start scripts that are needed on JDK 25.
    private static final List<String> OPTIONS = List.of(
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED");

    public RocketMqSystem(Path peers) {
        super(peers.resolve("rocketmq.xml"));
    }

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public String version() throws IOException {
        return "RocketMQ " + versionNumber();
    }

    @Override
    public SystemApi api() {
        return SystemApi.ROCKETMQ;
    }

    /// Starts the name server and one broker, whatever `members` is. Clients must use the last
    /// endpoint, which is the proxy.
    @Override
    public BenchCluster start(Path folder, int members) throws IOException {
        // Leave a port unused, because a broker also listens two ports below its own.
        List<Integer> ports = FreePorts.take(7).subList(1, 7);
        String names = "127.0.0.1:" + ports.getFirst();
        Path nameSettings = folder.resolve("names.conf");
        Files.writeString(nameSettings, "listenPort=" + ports.getFirst());
        BenchCluster benchCluster = cluster(folder);
        benchCluster.add(
                names,
                server(
                        folder,
                        "-Xmx512m",
                        "org.apache.rocketmq.namesrv.NamesrvStartup",
                        "-c",
                        nameSettings.toString()));
        // Wait for the name server. Otherwise the broker would register only half a minute later.
        benchCluster.awaitServing();
        Path broker = folder.resolve("broker.conf");
        Files.writeString(broker, """
            brokerClusterName=bench
            brokerName=m1
            brokerId=0
            brokerIP1=127.0.0.1
            listenPort=%d
            haListenPort=%d
            storePathRootDir=%s
            flushDiskType=SYNC_FLUSH
            writeWithoutMmap=true
            """.formatted(ports.get(1), ports.get(4), folder.resolve("store")));
        Path proxy = folder.resolve("proxy.json");
        Files.writeString(proxy, """
            {"rocketMQClusterName": "bench", "grpcServerPort": %d, "remotingListenPort": %d}
            """.formatted(ports.get(2), ports.get(3)));
        createTopic(folder);
        benchCluster.add(
                "127.0.0.1:" + ports.get(2),
                server(
                        folder,
                        "-Xmx2g",
                        "org.apache.rocketmq.proxy.ProxyStartup",
                        "-pm",
                        "local",
                        "-n",
                        names,
                        "-bc",
                        broker.toString(),
                        "-pc",
                        proxy.toString()));
        return benchCluster.awaitServing();
    }

    /// Creates a topic and a consumer group by writing the broker's files. RocketMQ's
    /// administration tool would need seconds to start.
    private static void createTopic(Path folder) throws IOException {
        Path settings = Files.createDirectories(folder.resolve("store/config"));
        Files.writeString(settings.resolve("topics.json"), """
            {"topicConfigTable": {"messages": {"topicName": "messages", "attributes": {"message.type": "NORMAL"},
            "readQueueNums": 8, "writeQueueNums": 8, "perm": 6, "topicFilterType": "SINGLE_TAG"}}}
            """);
        Files.writeString(settings.resolve("subscriptionGroup.json"), """
            {"subscriptionGroupTable": {"bench": {"groupName": "bench"}}}
            """);
    }

    private ChildProgram server(Path folder, String... arguments) {
        List<String> options = new ArrayList<>(OPTIONS);
        // Redirect the home directory, because RocketMQ writes its logs there.
        options.add("-Duser.home=" + folder);
        options.addAll(List.of(arguments));
        return java(options).environment("ROCKETMQ_HOME", folder.toString());
    }
}
