package io.althing.compatibility.redis;

import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Three members in this process that serve Redis' protocol, for all tests that leave them healthy.
final class SharedRedis {
    private static @Nullable TestCluster shared;

    private SharedRedis() {}

    static synchronized TestCluster shared() {
        if (shared == null) {
            shared = TestCluster.inJvm(3).withProtocols("redis").closedAtExit().startAll();
        }
        return shared;
    }

    static RespClient connect(int member) throws IOException {
        return new RespClient(shared().protocolPort(member, "redis"));
    }
}
