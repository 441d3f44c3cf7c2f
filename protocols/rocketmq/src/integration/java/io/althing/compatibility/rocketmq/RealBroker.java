package io.althing.compatibility.rocketmq;

import io.althing.testkit.peer.MavenClassPath;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.peer.RocketMqServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Starts RocketMQ's own name server and broker for a test.
final class RealBroker {
    private RealBroker() {}

    /// @param release the name of a [MavenClassPath]
    static PeerServers start(String release, String settings, Path folder) throws IOException {
        var options = new ArrayList<>(LoopbackAgent.jvmOptions(folder));
        options.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"));
        return new RocketMqServers(MavenClassPath.of(release), settings, options).startClassic(folder);
    }
}
