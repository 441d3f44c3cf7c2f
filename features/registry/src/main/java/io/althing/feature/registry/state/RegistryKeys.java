package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The keys of the module's keyspace. The first byte is the kind; a zero byte ends each name, as names
/// have no control characters.
final class RegistryKeys {
    /// `NODE`: its description.
    static final char NODE = 'n';

    /// `NODE`: its last change, with those of its instances and checks.
    static final char NODE_CHANGE = 'm';

    /// `SERVICE NODE INSTANCE`, attached to the owner's lease.
    static final char INSTANCE = 'i';

    /// `NODE INSTANCE`: the name of its service.
    static final char SERVICE_OF_INSTANCE = 'x';

    /// `SERVICE`: its last change. Exists while it has instances.
    static final char SERVICE = 's';

    /// `SERVICE TAG`: how many instances have the tag.
    static final char TAG = 't';

    /// `NODE INSTANCE CHECK`, attached to the lease that is its timer. Without a name of an instance for
    /// a check of the node.
    static final char CHECK = 'c';

    /// `NODE CHECK`: the name of its instance.
    static final char INSTANCE_OF_CHECK = 'k';

    /// `NODE CHECK`, then the lease that ends with the check, and to which the key is attached. Without
    /// a name of a check for a lease that ends with the node.
    static final char LINK = 'l';

    /// `NODE INSTANCE`, then a member whose subscribers know that the instance is draining.
    static final char DRAIN = 'd';

    /// `SERVICE NODE INSTANCE`: the state that an operator has set. Attached to a timer while the
    /// instance is lost.
    static final char OVERRIDE = 'v';

    /// `NODE CHECK`: members run the check.
    static final char ACTIVE_CHECK = 'a';

    /// A member that runs checks, attached to its lease.
    static final char RUNNER = 'w';

    /// `NODE CHECK`: how often the check failed lately; see [FlapDamping].
    static final char FAILURES = 'f';

    /// `SERVICE`: how many instances it lost lately; see [ExpiryBrake].
    static final char LOSSES = 'b';

    /// `SERVICE NODE INSTANCE CHECK`: the check is overdue, or the lease of the instance's owner if it
    /// has no name.
    static final char OVERDUE = 'o';

    /// The kind of another key, its names with the last in lower case, then the last as it is
    /// spelled; see [SpellingIndex].
    static final char SPELLING = 'u';

    /// The kind of the keys below.
    static final char REVISION = 'r';

    /// The last change of the description of any node.
    static final Bytes NODES_CHANGE = Bytes.utf8("rn");

    /// The last change of any check.
    static final Bytes CHECKS_CHANGE = Bytes.utf8("rc");

    /// The last change of the definitions of the checks that members run.
    static final Bytes ACTIVE_CHECKS_CHANGE = Bytes.utf8("ra");

    /// The last change of the set of services and their tags.
    static final Bytes SERVICES_CHANGE = Bytes.utf8("rs");

    /// Exists once the [SpellingIndex] has all names.
    static final Bytes SPELLINGS_COMPLETE = Bytes.utf8("ru");

    private RegistryKeys() {}

    static Bytes key(char kind, String... names) {
        return Bytes.wrap(begin(kind, names).toByteArray());
    }

    /// A key that ends with a number.
    static Bytes key(char kind, long number, String... names) {
        return Bytes.wrap(begin(kind, names).writeLong(number).toByteArray());
    }

    private static ByteWriter begin(char kind, String... names) {
        var out = new ByteWriter(64).writeByte(kind);
        for (String name : names) {
            out.writeRaw(name.getBytes(StandardCharsets.UTF_8)).writeByte(0);
        }
        return out;
    }

    /// All keys of the kind that begin with these names.
    static KeyRange range(char kind, String... names) {
        return KeyRange.prefix(key(kind, names));
    }

    static char kind(Bytes key) {
        return (char) key.array()[0];
    }

    /// Whether the key is attached to a timer of the registry, not to a lease of a client.
    static boolean isTimed(Bytes key) {
        return switch (kind(key)) {
            case CHECK, FAILURES, LOSSES, OVERRIDE -> true;
            default -> false;
        };
    }

    /// The names in a key, without a number at its end.
    static List<String> names(Bytes key) {
        var names = new ArrayList<String>(3);
        byte[] array = key.array();
        int from = 1;
        for (int i = 1; i < array.length; i++) {
            if (array[i] == 0) {
                names.add(new String(array, from, i - from, StandardCharsets.UTF_8));
                from = i + 1;
            }
        }
        return names;
    }

    static Bytes value(long number) {
        return Bytes.wrap(new ByteWriter(Long.BYTES).writeLong(number).toByteArray());
    }

    /// The number at the end of a key, or in a value.
    static long number(Bytes key) {
        long number = 0;
        for (int i = key.length() - Long.BYTES; i < key.length(); i++) {
            number = number << Byte.SIZE | key.array()[i] & 0xFF;
        }
        return number;
    }

    /// The check in a key of the form `NODE CHECK`.
    static CheckId checkId(Bytes key) {
        var names = names(key);
        return new CheckId(names.get(0), names.get(1));
    }

    static Bytes instance(String service, InstanceId id) {
        return key(INSTANCE, service, id.node(), id.name());
    }

    static Bytes override(String service, InstanceId id) {
        return key(OVERRIDE, service, id.node(), id.name());
    }

    static Bytes serviceOf(InstanceId id) {
        return key(SERVICE_OF_INSTANCE, id.node(), id.name());
    }

    static Bytes check(CheckId id, String instance) {
        return key(CHECK, id.node(), instance, id.name());
    }

    static Bytes instanceOf(CheckId id) {
        return key(INSTANCE_OF_CHECK, id.node(), id.name());
    }

    /// Finds services, nodes, instances and checks in any case, with three reads whatever is stored.
    /// A name in lower case needs no entry, as its own key is found.
    static final class SpellingIndex {
        /// The kinds of keys whose last name has an entry.
        static final List<Character> KINDS = List.of(SERVICE, NODE, SERVICE_OF_INSTANCE, INSTANCE_OF_CHECK);

        private SpellingIndex() {}

        /// The form in which the spellings of a name are equal. Services in Nacos's groups, which have
        /// `@@` in their names, keep their case: it counts in Nacos, and DNS cannot ask for them.
        static String folded(char kind, String name) {
            return kind == SERVICE && name.contains("@@") ? name : AsciiCase.lower(name);
        }

        /// The spellings of the last name that keys of the kind have after the other names, sorted.
        static List<String> find(KeyspaceView keys, char kind, String... names) {
            var found = new TreeSet<String>();
            String[] folded = names.clone();
            int last = names.length - 1;
            folded[last] = folded(kind, names[last]);
            for (String[] each : List.of(names, folded)) {
                if (keys.get(key(kind, each)) != null) {
                    found.add(each[last]);
                }
            }
            var entries = KeyRange.prefix(entry(kind, List.of(folded)));
            for (KeyValue entry : keys.range(entries, RegistryRequest.SPELLINGS_MAX)) {
                found.add(names(entry.key()).getLast());
            }
            return List.copyOf(found);
        }

        /// Follows the creation of a key of one of the [#KINDS].
        static void add(Bytes key, Workspace keys) {
            Bytes entry = entryOf(key);
            if (entry != null && keys.get(entry) == null) {
                keys.put(entry, Bytes.EMPTY);
            }
        }

        /// Deletes a key of one of the [#KINDS] with its entry.
        static void delete(Bytes key, Workspace keys) {
            keys.delete(key);
            Bytes entry = entryOf(key);
            if (entry != null) {
                keys.delete(entry);
            }
        }

        /// Adds, once, the names that a build without the index has stored.
        static void complete(Workspace keys) {
            if (keys.get(SPELLINGS_COMPLETE) != null) {
                return;
            }
            for (char kind : KINDS) {
                keys.range(range(kind), Integer.MAX_VALUE).forEach(pair -> add(pair.key(), keys));
            }
            keys.put(SPELLINGS_COMPLETE, Bytes.EMPTY);
        }

        /// Returns null for a key that needs no entry.
        static @Nullable Bytes entryOf(Bytes key) {
            char kind = kind(key);
            var names = new ArrayList<>(names(key));
            String folded = folded(kind, names.getLast());
            if (folded.equals(names.getLast())) {
                return null;
            }
            names.add(names.size() - 1, folded);
            return entry(kind, names);
        }

        private static Bytes entry(char kind, List<String> names) {
            var all = new ArrayList<>(names);
            all.addFirst(String.valueOf(kind));
            return key(SPELLING, all.toArray(String[]::new));
        }
    }
}
