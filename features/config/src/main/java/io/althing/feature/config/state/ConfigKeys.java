package io.althing.feature.config.state;

import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The keys of the module's keyspace. The first byte is the kind; a zero byte ends each name, as
/// names have no control characters. `NAMESPACE` stands for the five names of a namespace.
final class ConfigKeys {
    /// `NAMESPACE`: which releases its clients get. Never deleted, so its revision is that of the
    /// last change that clients see.
    static final char CURRENT = 'c';

    /// `NAMESPACE`, then the revision, the greatest first: a release with its file.
    static final char RELEASE = 'r';

    /// `NAMESPACE`
    static final char DRAFT = 'd';

    /// `NAMESPACE` in the default cluster.
    static final char SETTINGS = 's';

    /// `ORGANISATION ENVIRONMENT NAME`: the application whose namespace of this name is public;
    /// empty if it is public no more.
    static final char PUBLIC = 'p';

    /// The time in milliseconds, then `NAMESPACE CANARY`: a canary is promoted then. Without a name
    /// of a canary, the draft is released.
    static final char DUE = 't';

    /// `NAMESPACE CLIENT`, attached to the lease of the client.
    static final char REPORT = 'i';

    /// `NAMESPACE ADDRESS CLIENT`, with the lease of the report: limits the reports from one address.
    static final char ADDRESS = 'a';

    /// `NAMESPACE` in the default cluster, then the number.
    static final char DATA_KEY = 'k';

    /// The last byte of a number: requests that were applied; see [AppliedRequests].
    static final char APPLIED = 'q';

    private static final int NAMES_MAX = 7;

    private ConfigKeys() {}

    static Bytes key(char kind, NamespaceId namespace) {
        return Bytes.wrap(names(new ByteWriter(64).writeByte(kind), namespace).toByteArray());
    }

    static Bytes key(char kind, NamespaceId namespace, String name) {
        return Bytes.wrap(
                name(names(new ByteWriter(64).writeByte(kind), namespace), name).toByteArray());
    }

    private static Bytes key(char kind, NamespaceId namespace, long number) {
        return Bytes.wrap(names(new ByteWriter(64).writeByte(kind), namespace)
                .writeLong(number)
                .toByteArray());
    }

    private static ByteWriter names(ByteWriter out, NamespaceId id) {
        name(name(name(name(out, id.organisation()), id.application()), id.environment()), id.cluster());
        return name(out, id.name());
    }

    private static ByteWriter name(ByteWriter out, String name) {
        return out.writeRaw(name.getBytes(StandardCharsets.UTF_8)).writeByte(0);
    }

    /// All keys of the kind that begin with these names.
    static KeyRange range(char kind, List<String> names) {
        return KeyRange.prefix(Bytes.wrap(prefix(kind, names)));
    }

    static byte[] prefix(char kind, List<String> names) {
        var out = new ByteWriter(64).writeByte(kind);
        names.forEach(name -> name(out, name));
        return out.toByteArray();
    }

    static KeyRange range(char kind, NamespaceId namespace) {
        return KeyRange.prefix(key(kind, namespace));
    }

    static Bytes release(NamespaceId namespace, long revision) {
        return key(RELEASE, namespace, Long.MAX_VALUE - revision);
    }

    static Bytes settings(NamespaceId namespace) {
        return key(SETTINGS, namespace.inCluster(NamespaceId.DEFAULT));
    }

    static Bytes dataKey(NamespaceId namespace, long number) {
        return key(DATA_KEY, namespace.inCluster(NamespaceId.DEFAULT), number);
    }

    static KeyRange dataKeys(NamespaceId namespace) {
        return range(DATA_KEY, namespace.inCluster(NamespaceId.DEFAULT));
    }

    static Bytes address(NamespaceId namespace, ConfigClient client) {
        return Bytes.wrap(name(addresses(namespace, client.ip()), client.id()).toByteArray());
    }

    /// The keys of the clients at an address.
    static KeyRange atAddress(NamespaceId namespace, String ip) {
        return KeyRange.prefix(Bytes.wrap(addresses(namespace, ip).toByteArray()));
    }

    /// Clients send their addresses themselves, and may send anything.
    private static ByteWriter addresses(NamespaceId namespace, String ip) {
        return name(names(new ByteWriter(64).writeByte(ADDRESS), namespace), ip.replace('\0', ' '));
    }

    static Bytes applied(long requestNumber) {
        return Bytes.wrap(new byte[] {APPLIED, (byte) requestNumber});
    }

    static Bytes publicName(NamespaceId id) {
        var out = new ByteWriter(64).writeByte(PUBLIC);
        return Bytes.wrap(name(name(name(out, id.organisation()), id.environment()), id.name())
                .toByteArray());
    }

    /// @param canary empty for the draft
    static Bytes due(long atMillis, NamespaceId namespace, String canary) {
        var out = new ByteWriter(64).writeByte(DUE).writeLong(atMillis);
        return Bytes.wrap(name(names(out, namespace), canary).toByteArray());
    }

    /// The keys of what is due up to this time.
    static KeyRange dueUntil(long millis) {
        return new KeyRange(
                Bytes.wrap(new byte[] {DUE}),
                Bytes.wrap(
                        new ByteWriter(16).writeByte(DUE).writeLong(millis + 1).toByteArray()));
    }

    static KeyRange allDue() {
        return KeyRange.prefix(Bytes.wrap(new byte[] {DUE}));
    }

    static char kind(Bytes key) {
        return (char) key.array()[0];
    }

    static long dueMillis(Bytes key) {
        long millis = 0;
        for (int i = 1; i <= Long.BYTES; i++) {
            millis = millis << Byte.SIZE | key.array()[i] & 0xFF;
        }
        return millis;
    }

    static NamespaceId namespace(Bytes key) {
        var names = names(key);
        return new NamespaceId(names.get(0), names.get(1), names.get(2), names.get(3), names.get(4));
    }

    /// The name after the namespace: of a client or canary.
    static String lastName(Bytes key) {
        return names(key).getLast();
    }

    private static List<String> names(Bytes key) {
        var names = new ArrayList<String>(NAMES_MAX);
        byte[] array = key.array();
        int from = kind(key) == DUE ? 1 + Long.BYTES : 1;
        for (int i = from; i < array.length && names.size() < NAMES_MAX; i++) {
            if (array[i] == 0) {
                names.add(new String(array, from, i - from, StandardCharsets.UTF_8));
                from = i + 1;
            }
        }
        return names;
    }
}
