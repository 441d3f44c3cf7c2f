package io.althing.cli.migrate.nacos;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigratedConfig;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.IdTail;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.nacos.NacosTables.FileKey;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Collects the changes of Nacos from its history. Nacos adds a row to it in the transaction of
/// each publication and each deletion. Tenants have no history, so the feed compares them all.
///
/// The feed's *position* is the number from which a restarted migration continues. It combines the
/// id of a row of the history with a hash of the tenants and of the database's server. If that hash
/// has changed, the feed cannot continue from the position.
final class HistoryFeed implements NameFeed {
    private static final IdTail.Query HISTORY =
            new IdTail.Query("his_config_info", "nid", "", "tenant_id, group_id, data_id");
    private static final int HASH_BITS = 24;
    private static final long HASH_MASK = (1L << HASH_BITS) - 1;

    private final NacosTables tables;
    private final ConfigPrefix prefix;
    private final IdTail tail;
    private final boolean isResumed;
    private final Row server;
    private Map<FileKey, MigratedConfig> tenants;
    private Set<ByteString> names = new HashSet<>();
    private long position;

    HistoryFeed(NacosTables tables, ConfigPrefix prefix, long from) throws IOException {
        this.tables = tables;
        this.prefix = prefix;
        this.server =
                tables.database().run("SELECT @@server_id, @@hostname, @@port").getFirst();
        this.tenants = tables.tenants();
        Row kept = tables.database()
                .run("SELECT MIN(nid), MAX(nid) FROM his_config_info")
                .getFirst();
        long id = from >> HASH_BITS;
        // Nacos deletes old rows of the history.
        this.isResumed =
                (from & HASH_MASK) == hash() && kept.number(0) > 0 && kept.number(0) <= id + 1 && id <= kept.number(1);
        this.tail =
                isResumed ? IdTail.after(tables.database(), HISTORY, id) : IdTail.fromNow(tables.database(), HISTORY);
        this.position = tail.position() << HASH_BITS | hash();
    }

    /// The hash is never 0 or 1, because these positions have a meaning for the follower.
    private long hash() {
        int hash = server.values().hashCode();
        for (var tenant : tenants.entrySet()) {
            var file = tenant.getValue().getRelease();
            hash = Objects.hash(
                    hash,
                    tenant.getKey().tenant(),
                    file.getText(),
                    file.getLabelsMap().toString());
        }
        return Math.floorMod(hash, HASH_MASK - 2) + 2;
    }

    @Override
    public boolean isResumed() {
        return isResumed;
    }

    private void add(FileKey key) {
        if (tables.name(key) instanceof ConfigPrefix.Name name && prefix.includes(name)) {
            names.add(prefix.item(name));
        }
    }

    @Override
    public Set<ByteString> take(boolean isComplete) throws IOException {
        tail.take(row -> add(FileKey.of(row)));
        if (isComplete) {
            tables.requireNoOldGrays(prefix);
            Map<FileKey, MigratedConfig> now = tables.tenants();
            Stream.concat(now.keySet().stream(), tenants.keySet().stream())
                    .filter(key -> !Objects.equals(now.get(key), tenants.get(key)))
                    .forEach(this::add);
            tenants = now;
        }
        position = tail.position() << HASH_BITS | hash();
        Set<ByteString> taken = names;
        names = new HashSet<>();
        return taken;
    }

    @Override
    public long position() {
        return position;
    }
}
