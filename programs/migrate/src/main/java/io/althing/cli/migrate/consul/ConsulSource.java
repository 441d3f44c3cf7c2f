package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.cli.terminal.EscapedText;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads, follows and writes the keys of a running Consul for a live migration.
final class ConsulSource implements MigrationSource {
    private static final int BATCH_KEYS = 512;
    private static final int VALUE_BYTES_MAX = 512 << 10;

    /// Consul raises its index more slowly than etcd, and passes through each reservation.
    private static final int RESERVATION = 256;

    private final ConsulHttp servers;
    private final String prefix;
    private final StandInSessions sessions;
    private final KeyWrites writes;
    private @Nullable KeyFeed feed;

    ConsulSource(ConsulHttp servers, SourceSystem.Location location) {
        this.servers = servers;
        this.prefix = location.prefix();
        this.sessions = new StandInSessions(servers, location.migration());
        this.writes = new KeyWrites(servers, sessions, location.migration());
    }

    static boolean isCopied(String key) {
        return !key.startsWith(OWN_NAME + "/");
    }

    private void expect(String key) {
        if (feed != null) {
            feed.expect(key);
        }
    }

    @Override
    public Scan scan() throws IOException {
        List<ByteString> names = new ArrayList<>();
        servers.eachKey(prefix, "keys", key -> {
            if (isCopied(JsonTrees.asText(key))) {
                names.add(ByteString.copyFromUtf8(JsonTrees.asText(key)));
            }
        });
        Iterator<List<ByteString>> batches = Items.split(names, BATCH_KEYS).iterator();
        return () -> {
            List<MigrationItem> found = List.of();
            while (found.isEmpty() && batches.hasNext()) {
                found = present(read(batches.next()));
            }
            return found;
        };
    }

    /// Returns the listed keys that still exist. A key whose name is not UTF-8 is listed under another
    /// name, so it would look like a deleted one.
    private static List<MigrationItem> present(List<MigrationItem> listed) throws IOException {
        for (MigrationItem item : listed) {
            String key = item.getName().toStringUtf8();
            if (item.getAbsent() && ConsulData.isGarbled(key)) {
                throw new IOException("the name of Consul's key " + EscapedText.cell(key) + " is not UTF-8: rename it");
            }
        }
        return listed.stream().filter(item -> !item.getAbsent()).toList();
    }

    @Override
    public List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) throws IOException {
        items.stream()
                .filter(item -> !item.getAbsent())
                .forEach(item -> expect(item.getName().toStringUtf8()));
        List<ByteString> names = Items.names(items);
        Map<String, ObjectNode> before =
                servers.entries(names.stream().map(ByteString::toStringUtf8).toList());
        if (feed != null) {
            feed.compareWithLastList(before.values());
        }
        guard.beforeReplacing(Items.forNames(names, items(before.values())));
        return writes.write(items, before, numberMax);
    }

    @Override
    public String mark() throws IOException {
        return writes.mark();
    }

    @Override
    public void replaceMark(String expected, String next) throws IOException {
        writes.replaceMark(expected, next);
    }

    @Override
    public int reservationSize() {
        return RESERVATION;
    }

    @Override
    public long advancePast(long number) throws IOException {
        return writes.advancePast(number);
    }

    @Override
    public NameFeed changes(long position) throws IOException {
        feed = new KeyFeed(servers, prefix);
        return feed;
    }

    @Override
    public void lock(ByteString plan, boolean isRepeated) throws IOException {
        new KeyPolicies(servers).apply(plan, false, isRepeated);
        // Consul checks a token before it replicates the write. This write queues behind all such writes.
        writes.fill();
    }

    private List<MigrationItem> items(Collection<ObjectNode> entries) throws IOException {
        StandInSessions.Existing own =
                entries.stream().anyMatch(entry -> !text(entry, "Session").isEmpty())
                        ? sessions.list()
                        : StandInSessions.Existing.NONE;
        return entries.stream()
                .map(entry -> {
                    expect(text(entry, "Key"));
                    String session = text(entry, "Session");
                    return MigrationItem.newBuilder()
                            .setName(ByteString.copyFromUtf8(text(entry, "Key")))
                            .setValue(ByteString.copyFrom(Base64.getDecoder().decode(text(entry, "Value"))))
                            .setFlags(Long.parseUnsignedLong(text(entry, "Flags")))
                            .setLockIndex(JsonTrees.asLong(entry.get("LockIndex")))
                            .setHold(
                                    session.isEmpty()
                                            ? MigrationItem.Hold.FREE
                                            : own.contains(session)
                                                    ? MigrationItem.Hold.STAND_IN
                                                    : MigrationItem.Hold.OWNED)
                            .build();
                })
                .toList();
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        List<String> keys = names.stream().map(ByteString::toStringUtf8).toList();
        return Items.forNames(names, items(servers.entries(keys).values()));
    }

    @Override
    public void release(List<MigrationItem> items) throws IOException {
        writes.release(items);
    }

    @Override
    public long number() {
        return servers.index();
    }

    @Override
    public String difference(MigrationItem active, MigrationItem passive) {
        if (passive.getLockIndex() < active.getLockIndex() && active.getHold() != MigrationItem.Hold.STAND_IN) {
            return "the LockIndex would go back";
        }
        return active.getFlags() == passive.getFlags()
                ? MigrationSource.super.difference(active, passive)
                : "the flags differ";
    }

    @Override
    public ByteString planLock() throws IOException {
        return new KeyPolicies(servers).plan(prefix);
    }

    @Override
    public void unlock(ByteString plan) throws IOException {
        new KeyPolicies(servers).apply(plan, true, true);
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
        for (ObjectNode member : servers.list("agent/members")) {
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
        for (ObjectNode token : servers.list("acl/tokens")) {
            if (text(token, "Legacy").equals("true")
                    || JsonTrees.write(token.get("Policies")).contains("global-management")) {
                findings.add(
                        Level.WARNING,
                        "management and legacy tokens can write to Consul after the switch: stop such clients",
                        text(token, "AccessorID"));
            }
        }
    }

    private void report(Findings findings, String path, String field, String text) throws IOException {
        try {
            servers.list(path).forEach(each -> findings.add(Level.WARNING, text, text(each, field)));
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
        writes.leave();
    }

    @Override
    public void close() {
        servers.close();
    }
}
