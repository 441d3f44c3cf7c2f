package io.althing.cli.migrate.redis;

import static io.althing.cli.migrate.redis.RespConnection.command;

import io.althing.cli.command.Argument;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The command `migrate from redis`. It copies strings, hashes, lists, sets and sorted sets, with
/// their times to live.
public final class RedisMigration extends MigrateCommand {
    private static final Set<String> TYPES = Set.of("string", "list", "hash", "set", "zset");
    private static final Pattern DATABASE = Pattern.compile("^db(\\d+):.*", Pattern.MULTILINE);

    /// Matches the counter in `INFO` with which Redis or Valkey reports that a database has hashes
    /// with expiring fields.
    private static final Pattern EXPIRING_FIELDS = Pattern.compile("(subexpiry|keys_with_volatile_items)=[1-9]");

    /// The size of the largest key that is copied, including its value. Each key must fit into one
    /// transaction, so that it is never visible in part.
    private static final int KEY_BYTES_MAX = 1 << 20;

    /// A transaction can have 1.5 MiB by default. This leaves space for the commands around the value.
    private static final int COMMAND_BYTES_MAX = 1_500_000;

    /// The cluster counts each word of a command with this many bytes more than its size.
    private static final int WORD_BYTES = 32;

    private static final int ELEMENTS_MAX = 20_000;
    private static final int DATABASES = 16;

    /// The cluster's limit for the name of a key, for the name of a field, and for a member.
    private static final int NAME_BYTES_MAX = 4 << 10;

    /// The cluster's limit for the number of a key's elements, times the size of the key's name and of
    /// a field name or member.
    private static final int ALL_NAMES_BYTES_MAX = 8 << 20;

    /// Expiry times that differ by at most this much count as equal. Two reads of the same time to
    /// live differ by the duration of the requests.
    private static final long EXPIRY_TOLERANCE_MILLIS = 10_000;

    private final TargetPort targetPort = include(new TargetPort(commonOptions, "redis", "redis", 6379));
    private final Argument<String> prefix = option("--prefix", "PREFIX", "only the keys with this prefix");
    private final Argument<String> user = option(
            "--from-user",
            "NAME",
            "user of Redis; the password, also of the default user, is read from $ALTHING_FROM_PASSWORD");
    private @Nullable RespConnection target;

    public RedisMigration() {
        super(
                "redis",
                "URL",
                "an RDB file, such as dump.rdb",
                "Copy the strings, hashes, lists, sets and sorted sets of Redis or Valkey, with their times to live.");
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        add(RdbFile.read(file), inventory);
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        URI uri = targetPort.source(address);
        List<RedisEntry> entries = new ArrayList<>();
        try (var source =
                new RespConnection(uri, targetPort.tls(), user.get(), sourcePassword(), commonOptions.timeout())) {
            String info = source.ask(command("INFO")).getFirst().utf8();
            if (info.contains("cluster_enabled:1")) {
                inventory.omit(
                        "keys of the other shards",
                        "all but those at " + uri.getHost(),
                        "run this for each master of the Redis Cluster");
            }
            for (Matcher found = DATABASE.matcher(info); found.find(); ) {
                boolean hasExpiringFields =
                        EXPIRING_FIELDS.matcher(found.group()).find();
                for (RedisEntry entry : scan(source, Integer.parseInt(found.group(1)))) {
                    if (hasExpiringFields && entry.type().equals("hash")) {
                        lastingPartOf(entry, source, inventory).ifPresent(entries::add);
                    } else {
                        entries.add(entry);
                    }
                }
            }
        }
        add(entries, inventory);
    }

    /// Returns a hash without its expiring fields, because the copy does not set the expiry of a
    /// field. Returns empty if no field is left.
    private static Optional<RedisEntry> lastingPartOf(RedisEntry hash, RespConnection source, Inventory inventory)
            throws IOException {
        int fields = hash.content().size() / 2;
        List<Bytes> request = new ArrayList<>(command("HPTTL", hash.key(), "FIELDS", fields));
        for (int i = 0; i < fields; i++) {
            request.add(hash.content().get(2 * i));
        }
        List<Bytes> timesToLive = source.ask(request);
        List<Bytes> lasting = new ArrayList<>();
        for (int i = 0; i < timesToLive.size(); i++) {
            if (timesToLive.get(i).utf8().equals("-1")) {
                lasting.addAll(hash.content().subList(2 * i, 2 * i + 2));
            } else {
                inventory.omit(
                        "fields of hashes that expire",
                        hash.content().get(2 * i) + " of " + hash.name(),
                        "their clients must write them again");
            }
        }
        return lasting.isEmpty()
                ? Optional.empty()
                : Optional.of(RedisEntry.of(hash.database(), hash.key(), "hash", lasting, hash.expiresMillis()));
    }

    private Collection<RedisEntry> scan(RespConnection source, int database) throws IOException {
        // Collect the keys in a map, because SCAN can return a key twice.
        Map<Bytes, RedisEntry> entries = new TreeMap<>();
        source.ask(command("SELECT", database));
        String cursor = "0";
        do {
            List<Bytes> page = source.ask(command("SCAN", cursor, "COUNT", 200));
            cursor = page.getFirst().utf8();
            entries.putAll(source.entries(
                    database, page.stream().skip(1).filter(this::isWanted).toList()));
        } while (!cursor.equals("0"));
        return entries.values();
    }

    private boolean isWanted(Bytes key) {
        return key.startsWith(commonOptions.bytes(prefix.get()));
    }

    private void add(List<RedisEntry> entries, Inventory inventory) throws IOException {
        List<RedisEntry> moved = new ArrayList<>();
        for (RedisEntry entry :
                entries.stream().filter(each -> isWanted(each.key())).toList()) {
            if (!TYPES.contains(entry.type())) {
                inventory.omit("keys of the type " + entry.type(), entry.name(), "the cluster does not have this type");
            } else if (entry.database() >= DATABASES) {
                inventory.omit("keys in databases above 15", entry.name(), "move them to a lower database first");
            } else if (entry.sizeBytes() > KEY_BYTES_MAX || entry.content().size() > ELEMENTS_MAX) {
                inventory.omit(
                        "keys above 1 MiB, 20,000 elements or 10,000 fields", entry.name(), "keep them in Redis");
            } else if (entry.sizeBytes() + (long) WORD_BYTES * entry.content().size() > COMMAND_BYTES_MAX) {
                inventory.omit(
                        "keys that are too large for one transaction",
                        entry.name(),
                        "a key can have 1.5 MB, with 32 bytes added for each element, field name, value and score:"
                                + " keep these keys in Redis");
            } else if (hasTooLongNames(entry)) {
                inventory.omit(
                        "keys with too long names",
                        entry.name(),
                        "a key's name, a field's name and a member can have 4 KiB each, and less in a key with more"
                                + " than 1,024 elements: shorten them, or keep these keys in Redis");
            } else {
                moved.add(entry);
            }
        }
        if (target == null) {
            String password = commonOptions.user().isEmpty() ? "" : commonOptions.password();
            target = new RespConnection(
                    targetPort.uri(), targetPort.tls(), commonOptions.userName(), password, commonOptions.timeout());
            closeAtEnd(target::close);
            if (!target.ask(command("INFO")).getFirst().utf8().contains("server_name:althing")) {
                throw targetPort.notAMember();
            }
        }
        inventory.add(new Entries(moved, target).part());
        inventory.mention(
                "users, scripts and functions", "add users with `ctl user`; clients load their scripts again");
    }

    private static boolean hasTooLongNames(RedisEntry entry) {
        long memberBytes = entry.longestMemberBytes();
        return Math.max(entry.key().size(), memberBytes) > NAME_BYTES_MAX
                || entry.elements() * (entry.key().size() + memberBytes) > ALL_NAMES_BYTES_MAX;
    }

    private record Entries(List<RedisEntry> items, RespConnection target) {
        Part<RedisEntry> part() {
            return Part.of("keys", items, RedisEntry::name, batch -> compare(batch), this::write)
                    .inBatchesOf(64, RedisEntry::sizeBytes);
        }

        private List<Match> compare(List<RedisEntry> batch) throws IOException {
            Map<Integer, Map<Bytes, RedisEntry>> found = new TreeMap<>();
            for (int database :
                    batch.stream().map(RedisEntry::database).distinct().toList()) {
                found.put(
                        database,
                        target.entries(
                                database,
                                batch.stream()
                                        .filter(entry -> entry.database() == database)
                                        .map(RedisEntry::key)
                                        .toList()));
            }
            return batch.stream()
                    .map(entry -> compare(
                            entry,
                            found.getOrDefault(entry.database(), Map.of()).get(entry.key())))
                    .toList();
        }

        private static Match compare(RedisEntry entry, @Nullable RedisEntry found) {
            if (entry.expiresMillis() != 0 && entry.expiresMillis() <= System.currentTimeMillis()) {
                // The key has expired in the source, so there is nothing to copy.
                return Match.EQUAL;
            }
            return found == null
                    ? Match.MISSING
                    : Match.of(
                            true,
                            found.type().equals(entry.type())
                                    && found.content().equals(entry.content())
                                    && Math.abs(found.expiresMillis() - entry.expiresMillis())
                                            <= EXPIRY_TOLERANCE_MILLIS);
        }

        private void write(List<RedisEntry> batch) throws IOException {
            List<List<Bytes>> commands = new ArrayList<>();
            for (RedisEntry entry : batch) {
                commands.add(command("SELECT", entry.database()));
                commands.addAll(List.of(command("MULTI"), command("DEL", entry.key()), creation(entry)));
                if (entry.expiresMillis() != 0) {
                    long leftMillis = entry.expiresMillis() - System.currentTimeMillis();
                    commands.add(command("PEXPIRE", entry.key(), Math.max(1, leftMillis)));
                }
                commands.add(command("EXEC"));
            }
            target.askAll(commands);
        }

        private static List<Bytes> creation(RedisEntry entry) {
            String name = switch (entry.type()) {
                case "string" -> "SET";
                case "list" -> "RPUSH";
                case "hash" -> "HSET";
                case "set" -> "SADD";
                default -> "ZADD";
            };
            List<Bytes> words = new ArrayList<>(command(name, entry.key()));
            // ZADD expects each score before its member, which reversing the list achieves.
            words.addAll(name.equals("ZADD") ? entry.content().reversed() : entry.content());
            return words;
        }
    }
}
