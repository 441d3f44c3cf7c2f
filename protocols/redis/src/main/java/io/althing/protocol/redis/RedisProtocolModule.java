package io.althing.protocol.redis;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.address.AddressSettings;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.protocol.redis.connection.RedisEnvironment;
import java.util.List;
import java.util.Map;

/// Declares the name, the settings and the port of the Redis protocol, and starts the protocol.
public final class RedisProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 6379, "where Redis' clients connect");

    private static final ProtocolSetting<Map<String, ServerAddress>> ADVERTISED_ADDRESSES =
            AddressSettings.memberAddresses(
                    "advertised-addresses",
                    "NAME=host:port of all members for all clients of Sentinels, in place of --advertise");

    private static final ProtocolSetting<List<String>> MASTER_NAMES = new ProtocolSetting<>(
            "master-names",
            "mymaster",
            "names by which clients ask a Sentinel for the cluster, comma-separated",
            RedisProtocolModule::parseNames);

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, ADVERTISED_ADDRESSES, MASTER_NAMES);
    }

    @Override
    public List<ProtocolPort> ports() {
        return List.of(ProtocolPort.of(LISTEN_URLS)
                .withHint("redis-cli -u ", "redis://", " or ")
                .withVariable("REDIS_SENTINEL_NODES", "", ",")
                .withMemberAddresses(ADVERTISED_ADDRESSES));
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Log in as a user of the team, and begin the names of keys, locks and channels with "
                        + "{team}:.")
                // Redisson derives these names from the name of a lock.
                .own(
                        "redis/keys/redisson_unlock_latch:{{team}:*",
                        "redis/keys/redisson_lock_queue:{{team}:*",
                        "redis/keys/redisson_lock_timeout:{{team}:*",
                        "redis/keys/redisson_lock_token:{{team}:*",
                        // Its scripts also pass the names of these channels as keys.
                        "redis/keys/redisson_lock__channel:{{team}:*",
                        "redis/keys/redisson_rwlock:{{team}:*",
                        "redis/keys/redisson_sc:{{team}:*",
                        "redis/keys/redisson_countdownlatch__channel__{{team}:*",
                        "redis/channels/redisson_lock__channel:{{team}:*",
                        "redis/channels/redisson_rwlock:{{team}:*",
                        "redis/channels/redisson_sc:{{team}:*",
                        "redis/channels/redisson_countdownlatch__channel__{{team}:*")
                // Redisson reads these keys when it connects, but ignores a refusal.
                .withdrawn("redis/keys/test1", "redis/keys/test2");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        return new RedisProtocol(
                new RedisEnvironment(context, settings.get(MASTER_NAMES), settings.get(ADVERTISED_ADDRESSES)));
    }

    private static List<String> parseNames(String value) {
        List<String> names = List.of(value.split(",", -1));
        if (!names.stream().allMatch(name -> name.matches("[!-~]+"))) {
            throw new IllegalArgumentException(
                    "must be names without spaces, separated by commas, not \"" + value + "\"");
        }
        return names;
    }
}
