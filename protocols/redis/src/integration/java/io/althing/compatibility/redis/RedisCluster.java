package io.althing.compatibility.redis;

import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three members in this process that serve Redis' protocol, for all tests that leave them healthy.
final class RedisCluster {
    private static @Nullable TestCluster shared;

    private RedisCluster() {}

    static synchronized TestCluster shared() {
        if (shared == null) {
            shared = start(3);
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
        }
        return shared;
    }

    static TestCluster start(int members, String... flags) {
        return TestCluster.start(
                members,
                Stream.concat(Stream.of("--protocols=redis", "--redis-listen-urls=tcp://127.0.0.1:0"), Stream.of(flags))
                        .toArray(String[]::new));
    }

    static RespClient connect(int member) throws IOException {
        return new RespClient(shared().protocolPort(member, "redis"));
    }
}
