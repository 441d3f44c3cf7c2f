package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.node.Member;
import io.althing.store.module.KeyspaceView;
import io.althing.store.share.FairShares;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Computes the reply to `INFO`. It reads the store, so use it on a thread that may do so.
///
/// @param seesAll whether the user may read all keys. Other users learn nothing about the data or
///     the commands of others
/// @param port the port at which the client has connected
record ServerInfo(RedisEnvironment environment, boolean seesAll, int port) {
    /// Keys are stored in the order of their hashes, so the first ones are a random sample.
    private static final int SAMPLED_KEYS_MAX = 1_000;

    private static final int SAMPLED_BYTES_MAX = 256 << 10;

    /// Returns the text of the sections that the command names.
    String text(RedisWords words) {
        Set<String> wanted =
                IntStream.range(1, words.size()).mapToObj(words::option).collect(Collectors.toSet());
        boolean isAll = wanted.contains("all") || wanted.contains("everything");
        boolean isDefault = wanted.isEmpty() || wanted.contains("default");
        return sections().entrySet().stream()
                .filter(each -> isAll
                        || wanted.contains(each.getKey().toLowerCase(Locale.ROOT))
                        || (isDefault && !each.getKey().equals("Commandstats")))
                .map(each -> Stream.concat(Stream.of("# " + each.getKey()), each.getValue().get().stream())
                        .collect(Collectors.joining("\r\n", "", "\r\n")))
                .collect(Collectors.joining("\r\n"));
    }

    private Map<String, Supplier<List<String>>> sections() {
        var sections = new LinkedHashMap<String, Supplier<List<String>>>();
        sections.put("Server", this::server);
        sections.put("Clients", this::clients);
        sections.put("Memory", this::memory);
        sections.put("Persistence", ServerInfo::persistence);
        sections.put("Stats", this::statistics);
        sections.put("Replication", this::replication);
        sections.put("CPU", ServerInfo::processor);
        sections.put("Modules", List::of);
        sections.put("Commandstats", seesAll ? environment.statistics::calls : List::of);
        sections.put("Errorstats", seesAll ? environment.statistics::errors : List::of);
        sections.put("Cluster", () -> List.of("cluster_enabled:0"));
        sections.put("Keyspace", seesAll ? this::keyspace : List::of);
        return sections;
    }

    private Member member() {
        return environment.context.member();
    }

    private List<String> server() {
        Duration uptime = Duration.ofNanos(System.nanoTime() - environment.startNanos);
        // Redisson expects the `struct` library of a Windows build if this line has that word. Ours is the same
        // on all systems.
        String system = System.getProperty("os.name", "").replace("Windows", "Win");
        return List.of(
                "redis_version:" + ServerCommands.VERSION,
                "server_name:althing",
                "redis_mode:standalone",
                "server_mode:standalone",
                "althing_member:" + member().status().name(),
                "os:" + system + " " + System.getProperty("os.arch"),
                "arch_bits:64",
                "process_id:" + ProcessHandle.current().pid(),
                "run_id:" + environment.runId,
                "tcp_port:" + port,
                "server_time_usec:" + System.currentTimeMillis() * 1_000,
                "uptime_in_seconds:" + uptime.toSeconds(),
                "uptime_in_days:" + uptime.toDays());
    }

    private List<String> clients() {
        return List.of(
                "connected_clients:" + environment.connections.size(),
                "blocked_clients:" + (seesAll ? environment.listWaiters.count() : 0));
    }

    /// Reports the stored data as the used memory, and the feature's quota as its limit.
    private List<String> memory() {
        var all = member().store().usage();
        long usedBytes = seesAll ? all.of(RedisModule.NUMBER).liveBytes() : 0;
        long quotaBytes = seesAll ? member().quota().bytesMax(all.of(RedisModule.NUMBER), all) : 0;
        return List.of(
                "used_memory:" + usedBytes,
                "used_memory_human:" + human(usedBytes),
                "maxmemory:" + quotaBytes,
                "maxmemory_human:" + human(quotaBytes),
                "maxmemory_policy:noeviction");
    }

    private static String human(long bytes) {
        int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
        return unit == 0
                ? bytes + "B"
                : CommandStatistics.decimal((double) bytes / (1L << (10 * unit))) + "BKMGTPE".charAt(unit);
    }

    /// Every write is on disk before its reply, so nothing is ever unsaved.
    private static List<String> persistence() {
        return List.of(
                "loading:0",
                "async_loading:0",
                "rdb_changes_since_last_save:0",
                "rdb_bgsave_in_progress:0",
                "rdb_last_bgsave_status:ok",
                "aof_enabled:1",
                "aof_rewrite_in_progress:0",
                "aof_last_bgrewrite_status:ok",
                "aof_last_write_status:ok");
    }

    private List<String> statistics() {
        var lines = new ArrayList<String>();
        lines.add("total_connections_received:" + environment.lastConnectionId.get());
        lines.addAll(environment.statistics.totals());
        lines.add("evicted_keys:0");
        lines.add("pubsub_channels:" + environment.hub.channelCount());
        lines.add("pubsub_patterns:" + environment.hub.patternCount(FairShares.NO_OWNER));
        return lines;
    }

    /// Reports no replicas, because a client that sees replicas waits for them after each lock.
    private List<String> replication() {
        return List.of(
                member().isPrimary() ? "role:master" : "role:slave",
                "connected_slaves:0",
                "master_failover_state:no-failover",
                "master_repl_offset:" + member().store().revision());
    }

    /// Java reports only the sum of the user time and the system time.
    private static List<String> processor() {
        Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        return List.of(
                "used_cpu_user:" + CommandStatistics.decimal(used.toMillis() / 1e3),
                "used_cpu_sys_children:0.00",
                "used_cpu_user_children:0.00");
    }

    private List<String> keyspace() {
        return IntStream.range(0, RedisDatabase.COUNT)
                .mapToObj(index -> environment.state.readNow(keys -> describe(keys.at(member().time()), index)))
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /// Returns the line of a database, or an empty text if it has no keys.
    private static String describe(KeyspaceView keys, int index) {
        int count = RedisTables.KEYS.where(index).count(keys);
        long sampled = 0;
        long expiring = 0;
        long bytes = 0;
        double ttlMillis = 0;
        var rows = RedisTables.KEYS.where(index).scan(keys).iterator();
        for (; sampled < SAMPLED_KEYS_MAX && bytes < SAMPLED_BYTES_MAX && rows.hasNext(); sampled++) {
            RedisValue value = rows.next().value();
            bytes += value.text().length();
            if (value.expiresAtMillis() != 0) {
                expiring++;
                ttlMillis += Math.max(0, Expiries.remainingMillis(keys.time(), value.expiresAtMillis()));
            }
        }
        return sampled == 0
                ? ""
                : "db" + index + ":keys=" + count + ",expires=" + expiring * count / sampled + ",avg_ttl="
                        + (long) (ttlMillis / Math.max(1, expiring));
    }
}
