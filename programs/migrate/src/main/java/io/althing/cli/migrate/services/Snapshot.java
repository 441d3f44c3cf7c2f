package io.althing.cli.migrate.services;

import io.althing.api.v1.MigrationInstances;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The instances that both registries had when they were read. From them, it computes which
/// instances must be copied to the other registry, and which copies must be removed.
record Snapshot(List<Registration> source, List<Registration> cluster) {
    /// Nacos lists an address twice if two connections have registered it. The choice between them
    /// must not depend on the order of the list.
    private static final Comparator<Registration> PREFERENCE = Comparator.comparing(
                    (Registration each) -> !each.description().getsCalls())
            .thenComparing(each -> each.description().toString());

    /// An instance of one side, and the copies that it has on the other side.
    ///
    /// @param original null if there must be no copy
    /// @param isOrphan whether the copies have lost their original. If false while `original` is
    ///     null, the instance is registered on both sides
    record Pair(String copyId, @Nullable Registration original, List<Registration> copies, boolean isOrphan) {
        Endpoint endpoint() {
            return (original == null ? copies.getFirst() : original).endpoint();
        }

        /// Returns the copy that only needs to be renewed; null if there is none.
        @Nullable
        Registration intactCopy() {
            return copies.stream()
                    .filter(each -> original != null && each.role() == Role.COPY && each.looksLike(original))
                    .findFirst()
                    .orElse(null);
        }

        /// Returns `MISSING` if a copy must be written, and `DIFFERENT` if one must be removed.
        Match match() {
            return original == null
                    ? Match.DIFFERENT
                    : Match.of(intactCopy() != null, copies.stream().allMatch(each -> each.role() == Role.COPY));
        }

        /// Writes or renews the copy. Other copies are removed only when an intact one is listed.
        void writeTo(BridgedRegistry registry) throws IOException {
            Registration intact = intactCopy();
            if (original != null && (intact == null || !registry.renew(intact))) {
                registry.put(
                        original,
                        copies.stream()
                                .min(Comparator.comparing(Registration::role))
                                .orElse(null));
            }
            for (Registration copy : copies) {
                if (original == null || intact != null && copy.role() == Role.STALE_COPY) {
                    registry.remove(copy);
                }
            }
        }

        /// Returns what is wrong with the copies, or an empty string.
        String difference() {
            if (original == null) {
                return isOrphan ? "a copy has outlived its original" : "a copy duplicates the registered instance";
            }
            if (copies.size() != 1) {
                return copies.isEmpty() ? "the copy is missing" : "there are " + copies.size() + " copies";
            }
            Description wanted = original.description();
            Description found = copies.getFirst().description();
            if (wanted.health() != found.health() || wanted.isEnabled() != found.isEnabled()) {
                return "the copy has another health or state";
            }
            return original.looksLike(copies.getFirst())
                    ? ""
                    : "the copy has another address, weight, tags or metadata";
        }
    }

    /// Reads both registries completely, so that one that does not respond never looks empty.
    ///
    /// @param omissions as for [BridgedRegistry#read]; several threads may call it
    static Snapshot read(BridgedRegistry source, BridgedRegistry cluster, BiConsumer<String, String> omissions)
            throws IOException {
        List<Registration> inCluster = cluster.read(omissions);
        source.expect(inCluster.stream().map(each -> each.endpoint().service()).collect(Collectors.toSet()));
        return new Snapshot(source.read(omissions), inCluster);
    }

    Collection<Pair> towardsCluster() {
        return pairs(source, cluster);
    }

    Collection<Pair> towardsSource() {
        return pairs(cluster, source);
    }

    private static Set<Endpoint> endpoints(List<Registration> side, Predicate<Registration> filter) {
        return side.stream()
                .filter(each -> !each.isCopy() && filter.test(each))
                .map(Registration::endpoint)
                .collect(Collectors.toSet());
    }

    private static Collection<Pair> pairs(List<Registration> from, List<Registration> to) {
        Set<Endpoint> registered = endpoints(to, _ -> true);
        Set<Endpoint> intact = endpoints(to, each -> each.role() != Role.FAILED);
        Map<String, Registration> originals = new TreeMap<>();
        for (Registration each : from) {
            if (!each.isCopy() && !(each.description().getsCalls() ? intact : registered).contains(each.endpoint())) {
                originals.merge(each.copyId(), each, BinaryOperator.minBy(PREFERENCE));
            }
        }
        Set<String> present = from.stream()
                .filter(each -> !each.isCopy())
                .map(Registration::copyId)
                .collect(Collectors.toSet());
        SortedMap<String, Pair> pairs = new TreeMap<>();
        originals.forEach((id, original) -> pairs.put(id, new Pair(id, original, new ArrayList<>(), false)));
        for (Registration each : to) {
            if (each.isCopy()) {
                boolean isOrphan = !present.contains(each.copyId()) && !intact.contains(each.endpoint());
                pairs.computeIfAbsent(each.copyId(), id -> new Pair(id, null, new ArrayList<>(), isOrphan))
                        .copies()
                        .add(each);
            }
        }
        return pairs.values();
    }

    /// Returns the instances that the cluster's clients would lose with the source: those that get
    /// calls, and the persistent ones.
    List<Registration> unmoved() {
        List<Registration> unmoved = new ArrayList<>();
        for (Pair pair : towardsCluster()) {
            if (pair.original() instanceof Registration each
                    && (each.description().getsCalls() || each.role() == Role.PERSISTENT)) {
                unmoved.add(each);
            }
        }
        return unmoved;
    }

    /// Returns each difference as `INSTANCE, in SIDE: WHAT DIFFERS`, by a key that stays the same
    /// while the difference lasts.
    SortedMap<String, String> differences() {
        SortedMap<String, String> all = new TreeMap<>();
        Map.of("the cluster", towardsCluster(), "the source", towardsSource()).forEach((side, pairs) -> {
            for (Pair pair : pairs) {
                if (!pair.difference().isEmpty()) {
                    String text = pair.endpoint() + ", in " + side + ": " + pair.difference();
                    all.put(text + pair.copyId(), text);
                }
            }
        });
        return all;
    }

    MigrationInstances counts() {
        Set<Endpoint> inSource = endpoints(source, _ -> true);
        Set<Endpoint> inCluster = endpoints(cluster, _ -> true);
        Set<Endpoint> both = new HashSet<>(inSource);
        both.retainAll(inCluster);
        return MigrationInstances.newBuilder()
                .setOnlyInSource(inSource.size() - both.size())
                .setOnlyInCluster(inCluster.size() - both.size())
                .setOnBothSides(both.size())
                .build();
    }

    long instances() {
        return endpoints(Stream.concat(source.stream(), cluster.stream()).toList(), _ -> true)
                .size();
    }
}
