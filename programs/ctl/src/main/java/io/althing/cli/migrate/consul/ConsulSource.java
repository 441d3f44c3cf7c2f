package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.consul.ConsulData.text;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.live.Findings;
import io.althing.cli.migrate.live.Findings.Level;
import io.althing.cli.migrate.live.Items;
import io.althing.cli.migrate.live.LateConfirmedSource;
import io.althing.cli.migrate.live.NameFeed;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.cli.migrate.live.Waits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The keys of a running Consul.
final class ConsulSource implements LateConfirmedSource {
    private static final int BATCH_KEYS = 1_000;
    private static final int BATCH_BYTES = 4 << 20;
    private static final int VALUE_BYTES_MAX = 512 << 10;

    /// `check` warns of a part with more keys.
    private static final int PART_KEYS_MAX = 2_000;

    /// A scan waits for Consul's leader once for each part, which takes 30 ms on a busy cluster.
    private static final int SCANNED_PART_KEYS = 4_000;

    /// A scan requests so many parts before it reads them, so that these waits overlap.
    private static final int PARTS_AHEAD = 4;

    /// The blocking queries if Consul has no limit for connections, or does not show it.
    private static final int QUERIES_DEFAULT = 128;

    private static final int QUERIES_MAX = 20_000;

    /// By default, Consul writes a snapshot after so many log entries.
    private static final int SNAPSHOT_THRESHOLD_DEFAULT = 16_384;

    /// If snapshots have more keys than this for each log entry, they cost more than the entries.
    private static final int KEYS_OF_LOG_ENTRY_MAX = 10;

    private final ConsulServers servers;
    private final String prefix;
    private final int queriesGiven;
    private final KeyWrites writes;
    private final IndexFiller filler;
    private volatile @Nullable KeyFeed feed;
    private Runnable heartbeat = () -> {};
    private int requests = ConsulServers.REQUESTS_MAX;

    /// The parts that the newest feed began with, until a scan has used them. The feed reports all
    /// later keys, so that scan need not list the keys again.
    private final AtomicReference<KeyDivision.@Nullable Snapshot> openingParts = new AtomicReference<>();

    private volatile @Nullable KeyDivision scannedDivision;

    /// Creates a source.
    ///
    /// @param queriesGiven the maximum number of blocking queries; 0 to derive it from Consul's
    ///     limit
    ConsulSource(ConsulServers servers, SourceSystem.Location location, int queriesGiven) {
        this.servers = servers;
        this.prefix = location.prefix();
        this.queriesGiven = queriesGiven;
        this.writes = new KeyWrites(servers, location.migration());
        this.filler = new IndexFiller(servers, location.migration());
    }

    private static boolean isCopied(String key) {
        return !key.startsWith(OWN_NAME + "/");
    }

    /// Uses two fifths of the connections that each server accepts from one address. Consul counts
    /// the connections of a follower that has died until their queries end, and its successor needs
    /// as many.
    private int queries() throws IOException {
        if (queriesGiven > 0) {
            return queriesGiven;
        }
        long limit = servers.setting("HTTPMaxConnsPerClient", 0);
        return limit > 0 ? Math.clamp(limit * 2 / 5 * servers.size(), 1, QUERIES_MAX) : QUERIES_DEFAULT;
    }

    /// Leaves a fifth of the queries for new parts.
    private static int partsFor(int queries) {
        return queries - queries / 5;
    }

    private KeyDivision.Snapshot divide(int partsMax, int partKeys, boolean keepsNames) throws IOException {
        // Old versions hide keys from a weak token without saying so. This call fails for such a token.
        servers.get("acl/policies");
        return KeyDivision.read(servers, prefix, partsMax, partKeys, keepsNames);
    }

    private void expect(String key, long createIndex) {
        if (feed instanceof KeyFeed open) {
            open.expect(key, createIndex);
        }
    }

    private List<MigrationItem> items(Collection<JsonObject> entries) throws IOException {
        String own = entries.stream().anyMatch(entry -> !text(entry, "Session").isEmpty()) ? writes.session() : "";
        return entries.stream()
                .map(entry -> {
                    expect(text(entry, "Key"), entry.get("CreateIndex").getAsLong());
                    String session = text(entry, "Session");
                    return MigrationItem.newBuilder()
                            .setName(ByteString.copyFromUtf8(text(entry, "Key")))
                            .setValue(ByteString.copyFrom(Base64.getDecoder().decode(text(entry, "Value"))))
                            .setFlags(Long.parseUnsignedLong(text(entry, "Flags")))
                            .setLockIndex(entry.get("LockIndex").getAsLong())
                            .setHold(
                                    session.isEmpty()
                                            ? MigrationItem.Hold.FREE
                                            : session.equals(own)
                                                    ? MigrationItem.Hold.STAND_IN
                                                    : MigrationItem.Hold.OWNED)
                            .build();
                })
                .toList();
    }

    @Override
    public Scan scan() {
        return new Parts();
    }

    private Set<KeyDivision.Part> partsToScan() throws IOException {
        KeyDivision.Snapshot keys = openingParts.getAndSet(null);
        if (keys == null && scannedDivision instanceof KeyDivision known) {
            keys = known.parts(servers, false);
        }
        if (keys == null || !keys.parts().keySet().stream().allMatch(KeyDivision.Part::hasUrl)) {
            keys = divide(QUERIES_MAX, SCANNED_PART_KEYS, false);
        }
        scannedDivision = keys.division();
        return keys.parts().keySet();
    }

    /// Reads one part after the other, and holds only one batch of a large part in memory.
    private final class Parts implements Scan {
        private @Nullable Iterator<KeyDivision.Part> parts;
        private ConsulServers.@Nullable Listing listing;
        private final Deque<CompletableFuture<ConsulServers.Listing>> requested = new ArrayDeque<>();

        private CompletableFuture<ConsulServers.Listing> request(KeyDivision.Part part) {
            var response = new CompletableFuture<ConsulServers.Listing>();
            Thread.ofVirtual().start(() -> {
                try {
                    response.complete(servers.list(part.name(), part.query() + "consistent"));
                } catch (IOException | RuntimeException e) {
                    response.completeExceptionally(e);
                }
            });
            return response;
        }

        @Override
        public List<MigrationItem> next() throws IOException {
            if (parts == null) {
                parts = partsToScan().iterator();
            }
            List<JsonObject> entries = new ArrayList<>();
            for (long bytes = 0;
                    entries.size() < BATCH_KEYS
                            && bytes < BATCH_BYTES
                            && (listing != null || !requested.isEmpty() || parts.hasNext()); ) {
                if (listing == null) {
                    while (requested.size() < PARTS_AHEAD && parts.hasNext()) {
                        requested.add(request(parts.next()));
                    }
                    listing = Waits.result(requested.getFirst());
                    var _ = requested.removeFirst();
                }
                if (!(listing.next() instanceof JsonObject entry)) {
                    discard(listing);
                    listing = null;
                } else if (isCopied(text(entry, "Key"))) {
                    entries.add(entry);
                    bytes += text(entry, "Value").length();
                }
            }
            return items(entries);
        }

        private static void discard(ConsulServers.Listing response) {
            try {
                response.close();
            } catch (IOException _) {
                // The rest of the response is not needed.
            }
        }

        @Override
        public void close() {
            if (listing != null) {
                discard(listing);
            }
            listing = null;
            for (var each : requested) {
                var _ = each.thenAccept(Parts::discard);
            }
            requested.clear();
        }
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        Map<ByteString, MigrationItem> found = new HashMap<>();
        if (!names.isEmpty()) {
            items(servers.entries(names.stream().map(ByteString::toStringUtf8).toList())
                            .values())
                    .forEach(item -> found.put(item.getName(), item));
        }
        return names.stream()
                .map(name -> found.getOrDefault(name, Items.absent(name)))
                .toList();
    }

    @Override
    public List<ByteString> write(List<MigrationItem> items) throws IOException {
        List<ByteString> deferred = writes.write(items);
        items.stream()
                .filter(item -> !item.getAbsent())
                .forEach(item -> expect(item.getName().toStringUtf8(), Long.MAX_VALUE));
        return deferred;
    }

    @Override
    public void release(List<MigrationItem> items) throws IOException {
        writes.release(items);
    }

    @Override
    public void fence(long fence) {
        writes.fence(fence);
    }

    @Override
    public long number() {
        return servers.index();
    }

    @Override
    public long advancePast(long number) throws IOException {
        writes.writeFence();
        return filler.advancePast(number, requests);
    }

    @Override
    public NameFeed changes(long position) throws IOException {
        int queries = queries();
        requests = servers.requestsBeside(queries);
        KeyDivision.Snapshot keys = divide(partsFor(queries), KeyDivision.PART_KEYS, true);
        openingParts.set(keys.joined(SCANNED_PART_KEYS));
        return changesAfter(keys, queries);
    }

    NameFeed changesAfter(KeyDivision.Snapshot keys, int queries) {
        var opened = new KeyFeed(servers, keys, ConsulSource::isCopied, queries, heartbeat);
        feed = opened;
        return opened;
    }

    @Override
    public void onLongTake(Runnable next) {
        heartbeat = next;
    }

    @Override
    public long lastChange() throws IOException {
        return servers.lastChange(servers.current(), "consistent");
    }

    @Override
    public List<ByteString> namesWith(ByteString wanted) throws IOException {
        return servers.names(wanted.toStringUtf8()).stream()
                .filter(ConsulSource::isCopied)
                .map(ByteString::copyFromUtf8)
                .toList();
    }

    @Override
    public String difference(MigrationItem active, MigrationItem passive) {
        if (passive.getLockIndex() < active.getLockIndex() && KeyWrites.canRaiseLockIndex(active)) {
            return "the LockIndex would go back";
        }
        return active.getFlags() == passive.getFlags()
                ? LateConfirmedSource.super.difference(active, passive)
                : "the flags differ";
    }

    @Override
    public ByteString planLock() throws IOException {
        return new KeyPolicies(servers).plan(prefix);
    }

    @Override
    public void lock(ByteString plan) throws IOException {
        // The first write also sets the fence, which should not add to the pause.
        writes.writeFence();
        new KeyPolicies(servers).apply(plan, false);
        // Consul checks a token before it replicates the write. This write queues behind all such writes.
        filler.writeOnce();
    }

    @Override
    public void unlock(ByteString plan) throws IOException {
        new KeyPolicies(servers).apply(plan, true);
    }

    @Override
    public Optional<String> unlockWarning(ByteString plan) throws IOException {
        List<String> edited = new KeyPolicies(servers).edited(plan);
        return edited.isEmpty()
                ? Optional.empty()
                : Optional.of(edited.size() + " ACL policies were edited meanwhile and may still be read-only, so"
                        + " restore their rules yourself: " + edited.subList(0, Math.min(edited.size(), 5)));
    }

    @Override
    public void check(Findings findings) throws IOException {
        for (JsonObject member : ConsulData.objects(servers.get("agent/members"))) {
            findings.add(
                    Level.NOTE,
                    "agents with the version "
                            + JsonServer.text(member.get("Tags"), "build").split(":", -1)[0],
                    text(member, "Name"));
        }
        String once = " are not followed: copy them with `ctl migrate from consul`";
        report(findings, "acl/policies", "Name", "ACL policies, roles and tokens" + once);
        report(findings, "query", "Name", "prepared queries" + once);
        report(findings, "acl/auth-methods", "Name", "the cluster has no auth methods: give their clients tokens");
        report(findings, "connect/intentions", "DestinationName", "the cluster has no service mesh, and no intentions");
        for (String kind : List.of(
                "service-defaults", "proxy-defaults", "service-router", "service-splitter", "service-resolver")) {
            report(findings, "config/" + kind, "Name", "the cluster has no service mesh, and no configuration entries");
        }
        for (JsonObject token : ConsulData.objects(servers.get("acl/tokens"))) {
            if (text(token, "Legacy").equals("true")
                    || String.valueOf(token.get("Policies")).contains("global-management")) {
                findings.add(
                        Level.WARNING,
                        "management and legacy tokens can write to Consul after the switch: stop such clients",
                        text(token, "AccessorID"));
            }
        }
        checkParts(findings);
    }

    private void checkParts(Findings findings) throws IOException {
        int queries = queries();
        var parts = divide(partsFor(queries), KeyDivision.PART_KEYS, false).parts();
        long keys = parts.values().stream().mapToLong(KeyDivision.Names::count).sum();
        if (keys > KEYS_OF_LOG_ENTRY_MAX * servers.setting("RaftSnapshotThreshold", SNAPSHOT_THRESHOLD_DEFAULT)) {
            findings.add(
                    Level.WARNING,
                    "Consul writes snapshots of all keys so often that a rollback may have to wait until the clients"
                            + " write less: set its raft_snapshot_threshold to " + keys / 2,
                    keys + " keys");
        }
        parts.forEach((part, names) -> {
            if (names.count() > PART_KEYS_MAX) {
                findings.add(
                        Level.WARNING,
                        "with " + queries
                                + " blocking queries, each change makes Consul send all keys with one of these"
                                + " prefixes, which adds to the lag: set Consul's http_max_conns_per_client to "
                                + Math.max(200, Math.min(keys / 64, QUERIES_MAX) * 5 / 2 / servers.size())
                                + ", and omit --from-queries",
                        part.name() + " with " + names.count() + " keys");
            }
        });
    }

    private void report(Findings findings, String path, String field, String text) throws IOException {
        try {
            ConsulData.objects(servers.get(path)).forEach(each -> findings.add(Level.WARNING, text, text(each, field)));
        } catch (IOException e) {
            findings.add(Level.NOTE, "these could not be checked", path + " (" + e.getMessage() + ")");
        }
    }

    @Override
    public void inspect(MigrationItem item, Findings findings) {
        if (item.getValue().size() > VALUE_BYTES_MAX) {
            findings.add(
                    Level.ERROR,
                    "clients cannot write values above 512 KiB here: make them smaller",
                    Items.shown(item.getName()));
        }
    }

    @Override
    public void leave() throws IOException {
        filler.leave();
        writes.leave();
    }

    @Override
    public void close() {
        filler.close();
        servers.close();
    }
}
