package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.PUBLIC_OWNERS;

import io.althing.feature.config.state.ConfigTables.PublicName;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.state.Table;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the stored spelling of a name, for protocols that ignore the case of the letters A to Z.
/// If several spellings are stored, the requested one is preferred.
///
/// The search needs no index. It alternates between reading the first stored key at or after a
/// candidate spelling, and computing the first spelling at or after that key. It is used only for
/// reads, never while the log is applied.
public final class NameSpelling {
    /// The maximum number of keys that a search within one environment reads. A search reads about
    /// one key for each position at which other stored names diverge from the name. If it needs more
    /// reads, it finds only the exact spelling that was requested.
    private static final int READS_MAX = 128;

    /// A name with this suffix is the first name after the name itself.
    private static final char SMALLEST_CHARACTER = 1;

    private static final int CASE_BIT = 0x20;

    private final KeyspaceView keys;

    NameSpelling(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Returns the stored spelling of the name of a cluster or namespace; empty if no spelling of
    /// it is stored.
    ///
    /// @param before the preceding names of the path, starting with the organisation, in their
    ///     stored spelling
    public Optional<String> of(List<String> before, String name) {
        return all(name, READS_MAX, namesAfter(before)).findFirst();
    }

    /// Returns the spelling of the public namespace with this name in the same environment.
    public Optional<String> ofPublic(NamespaceId id) {
        var names = names(PUBLIC_OWNERS, List.of(id.organisation(), id.environment()), PublicName::name);
        return all(id.name(), READS_MAX, names).findFirst();
    }

    /// Returns all stored spellings of an application's name.
    ///
    /// All teams store applications in one organisation, so a limit on the reads would let one team
    /// hide the names of another. The search reads at most one key for each stored application, like
    /// a list of them. Call it once for each request.
    public Stream<String> allOfApplication(String organisation, String name) {
        return all(name, Long.MAX_VALUE, namesAfter(List.of(organisation)));
    }

    /// Returns the spelling that a namespace's application has in the namespace's environment. If
    /// it has nothing there, returns its spelling in a related environment. See [#allOfApplication]
    /// for the cost.
    public Optional<String> ofApplication(NamespaceId id, Predicate<String> isRelatedEnvironment) {
        return ofApplicationIf(
                        id, environments -> environments.apply(id.environment()).equals(Optional.of(id.environment())))
                .or(() -> ofApplicationIf(
                        id,
                        environments -> Stream.iterate(
                                        environments.apply(""),
                                        Optional::isPresent,
                                        last -> environments.apply(last.orElseThrow() + SMALLEST_CHARACTER))
                                .flatMap(Optional::stream)
                                .anyMatch(isRelatedEnvironment)));
    }

    private Optional<String> ofApplicationIf(NamespaceId id, Predicate<Ceiling> hasFittingEnvironment) {
        return allOfApplication(id.organisation(), id.application())
                .filter(each -> hasFittingEnvironment.test(namesAfter(List.of(id.organisation(), each))))
                .findFirst();
    }

    /// Returns the first stored name that is not less than its argument, in UTF-8 byte order.
    interface Ceiling extends Function<String, Optional<String>> {}

    private Ceiling namesAfter(List<String> before) {
        return names(CURRENT, before, id -> id.names().get(before.size()));
    }

    private <K> Ceiling names(Table<K, ?> table, List<String> before, Function<K, String> nameOf) {
        var all = table.where(before.toArray());
        return from -> all.from(Stream.concat(before.stream(), Stream.of(from)).toArray()).keys(keys, 1).stream()
                .map(nameOf)
                .findFirst();
    }

    /// Returns the stored spellings of a name as a lazy stream, with the requested one first.
    ///
    /// @param readsMax the maximum number of reads until the next spelling is found
    static Stream<String> all(String name, long readsMax, Ceiling ceiling) {
        if (!NamespaceId.isName(name)) {
            return Stream.empty();
        }
        Optional<String> first = ceiling.apply(name).filter(name::equals).or(() -> next(name, "", readsMax, ceiling));
        return Stream.iterate(first, Optional::isPresent, last -> {
                    String found = last.orElseThrow();
                    return next(name, found.equals(name) ? "" : found + SMALLEST_CHARACTER, readsMax, ceiling);
                })
                .flatMap(Optional::stream);
    }

    /// Returns the first stored spelling that is not less than `from`, and is not the requested one.
    private static Optional<String> next(String name, String from, long readsMax, Ceiling ceiling) {
        byte[] key = terminated(name);
        String passed = from;
        for (long reads = 1; reads < readsMax && skipTo(terminated(passed), key); reads++) {
            String stored = ceiling.apply(new String(key, 0, key.length - 1, StandardCharsets.UTF_8))
                    .orElse(null);
            if (stored == null) {
                break;
            }
            boolean isSpelling = skipTo(terminated(stored), key) && Arrays.equals(key, terminated(stored));
            if (isSpelling && !stored.equals(name)) {
                return Optional.of(stored);
            }
            passed = stored + SMALLEST_CHARACTER;
        }
        return Optional.empty();
    }

    /// Returns the name's bytes followed by a zero byte. Names contain no zero, so no terminated
    /// name is a prefix of another.
    private static byte[] terminated(String name) {
        return (name + '\0').getBytes(StandardCharsets.UTF_8);
    }

    /// Changes the case of the letters in `key` to give the first spelling that is not less than
    /// `stored`. Returns false if there is no such spelling.
    private static boolean skipTo(byte[] stored, byte[] key) {
        toUpperCase(key, 0);
        int at = 0;
        while (at < key.length && at < stored.length && key[at] == upperCase(stored[at])) {
            key[at] = stored[at];
            at++;
        }
        if (at == key.length || at == stored.length || Byte.compareUnsigned(key[at], stored[at]) > 0) {
            return true;
        }
        for (; at >= 0; at--) {
            if (key[at] >= 'A' && key[at] <= 'Z' && (key[at] | CASE_BIT) > Byte.toUnsignedInt(stored[at])) {
                key[at] ^= CASE_BIT;
                toUpperCase(key, at + 1);
                return true;
            }
        }
        return false;
    }

    private static void toUpperCase(byte[] key, int from) {
        for (int at = from; at < key.length; at++) {
            key[at] = upperCase(key[at]);
        }
    }

    private static byte upperCase(byte each) {
        return each >= 'a' && each <= 'z' ? (byte) (each ^ CASE_BIT) : each;
    }
}
