package io.althing.cli.migrate.zookeeper;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZnodeAcl;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.cli.terminal.EscapedText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// A running ensemble of ZooKeeper 3.6 or newer. It cannot be made read-only: ACLs are not
/// inherited, so that would take one write for each node.
final class ZooKeeperSource implements MigrationSource {
    private static final int BATCH_NODES = 1_000;
    private static final int DATA_BYTES_MAX = (1 << 20) - 4_096;
    private static final Set<String> SCHEMES = Set.of("world", "digest", "ip", "x509", "sasl");

    private final Ensemble ensemble;
    private final SourceSystem.Location location;
    private final String root;
    private final TreeWrites writes;

    ZooKeeperSource(Ensemble ensemble, SourceSystem.Location location) {
        this.ensemble = ensemble;
        this.location = location;
        this.root = location.prefix().isEmpty() ? "/" : location.prefix();
        this.writes = new TreeWrites(ensemble, location.migration());
    }

    private static boolean isBelow(String path, String top) {
        return path.equals(top) || path.startsWith(top + "/");
    }

    private boolean isCopied(String path) {
        return isBelow(path, location.prefix())
                && !isBelow(path, "/zookeeper")
                && !path.startsWith(OWN_NAME, path.lastIndexOf('/') + 1);
    }

    @Override
    public Scan scan() {
        return new Walk();
    }

    /// Walks the tree, and lists the children of a node only when it needs more paths. The order is
    /// nearly that of the cluster, by the parent's path and then by name, which makes a comparison
    /// cheap.
    private final class Walk implements Scan {
        private final Deque<String> paths = new ArrayDeque<>(List.of(root));

        /// The nodes whose children are not listed yet, with the number of those children.
        private final NavigableMap<String, Integer> parents = new TreeMap<>();

        @Override
        public List<MigrationItem> next() throws IOException {
            List<MigrationItem> found = new ArrayList<>();
            while (found.isEmpty() && !(paths.isEmpty() && parents.isEmpty())) {
                listChildren();
                List<String> batch = Stream.generate(paths::removeFirst)
                        .limit(Math.min(BATCH_NODES, paths.size()))
                        .toList();
                ensemble.read(batch).stream().filter(item -> !item.getAbsent()).forEach(found::add);
            }
            found.stream()
                    .map(MigrationItem::getZnode)
                    .filter(node -> node.getStat().getNumChildren() > 0)
                    .forEach(node -> parents.put(node.getPath(), node.getStat().getNumChildren()));
            return found;
        }

        private void listChildren() throws IOException {
            ensemble.call(client -> {
                Map<String, Future<Optional<List<String>>>> lists = new LinkedHashMap<>();
                for (long expected = paths.size(); expected < BATCH_NODES && !parents.isEmpty(); ) {
                    var parent = parents.pollFirstEntry();
                    var list = new CompletableFuture<Optional<List<String>>>();
                    client.getChildren(
                            parent.getKey(),
                            false,
                            (code, path, _, names) -> ensemble.complete(list, code, path, () -> names),
                            null);
                    lists.put(parent.getKey().equals("/") ? "/" : parent.getKey() + "/", list);
                    expected += parent.getValue();
                }
                for (var each : lists.entrySet()) {
                    Waits.result(each.getValue()).orElse(List.of()).stream()
                            .map(name -> each.getKey() + name)
                            .filter(ZooKeeperSource.this::isCopied)
                            .sorted()
                            .forEach(paths::add);
                }
                return lists;
            });
        }
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        return names.isEmpty()
                ? List.of()
                : ensemble.read(names.stream().map(ByteString::toStringUtf8).toList());
    }

    @Override
    public List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) throws IOException {
        return writes.write(items, guard).stream()
                .filter(this::isCopied)
                .map(ByteString::copyFromUtf8)
                .toList();
    }

    @Override
    public void release(List<MigrationItem> items) throws IOException {
        writes.release(items);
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
    public long number() {
        return ensemble.zxid();
    }

    @Override
    public long advancePast(long number) throws IOException {

        long gap = number - ensemble.zxid();
        writes.fill(gap > GAP_MAX ? 0 : Math.min(gap, ADVANCE_MAX));
        return Math.max(0, number - ensemble.zxid());
    }

    @Override
    public NameFeed changes(long position) throws IOException {
        return TreeFeed.open(ensemble, root, this::isCopied);
    }

    /// A watch does not report changes of ACLs.
    @Override
    public boolean missesChanges() {
        return true;
    }

    @Override
    public String difference(MigrationItem active, MigrationItem passive) {
        Znode node = active.getZnode();
        Znode copy = passive.getZnode();
        if (!TreeWrites.hasSameData(node, copy)) {
            return "the data differs";
        }
        if (!node.getAclList().equals(copy.getAclList())) {
            return "the ACL differs";
        }
        if (copy.getStat().getVersion() < node.getStat().getVersion()) {
            return "the version would go back";
        }
        return TreeWrites.sequenceNumber(passive) < TreeWrites.sequenceNumber(active)
                ? "the sequence number would go back"
                : "";
    }

    @Override
    public void check(Findings findings) throws IOException {
        List<String> quotas = ensemble.call(client -> client.getChildren("/zookeeper/quota", false));
        quotas.forEach(name ->
                findings.add(Level.WARNING, "quotas are not copied: set them again after the switch", "/" + name));
        try {
            changes(0).close();
        } catch (IOException e) {
            findings.add(
                    Level.ERROR, e.getMessage() + "; or copy its data directory with `ctl migrate from zookeeper`");
        }
        findings.add(Level.NOTE, "the source reports: " + version() + "; it does not show the versions of its clients");
        findings.add(
                Level.WARNING,
                "containers and nodes with a TTL look persistent to clients, and become persistent here");
    }

    private String version() {
        URI first = URI.create("tcp://" + location.address().split("[,/]", -1)[0]);
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            String.valueOf(first.getHost()), first.getPort() < 0 ? 2181 : first.getPort()),
                    5_000);
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.UTF_8));
            return EscapedText.cell(
                    new String(socket.getInputStream().readNBytes(200), StandardCharsets.UTF_8).split("[-,\n]", -1)[0]);
        } catch (IOException _) {
            return "no version";
        }
    }

    @Override
    public void inspect(MigrationItem item, Findings findings) {
        if (item.getZnode().getData().size() > DATA_BYTES_MAX) {
            findings.add(
                    Level.WARNING,
                    "nodes of about 1 MiB or more exceed the default size of a request here",
                    Items.shown(item.getName()));
        }
        for (ZnodeAcl entry : item.getZnode().getAclList()) {
            if (!SCHEMES.contains(entry.getScheme())) {
                findings.add(
                        Level.ERROR,
                        "no client can log in here with the ACL scheme " + entry.getScheme() + ": change these ACLs",
                        Items.shown(item.getName()));
            } else if (entry.getScheme().equals("sasl")) {
                findings.add(
                        Level.WARNING,
                        "ACLs name users of SASL, which works here with DIGEST-MD5, but not with Kerberos",
                        Items.shown(item.getName()));
            }
        }
    }

    @Override
    public void leave() throws IOException {
        writes.leave();
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
