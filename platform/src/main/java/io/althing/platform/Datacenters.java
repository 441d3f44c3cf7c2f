package io.althing.platform;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The data centre of this cluster, and the others whose services it copies.
///
/// @param local the name of this cluster's data centre
/// @param others by name, in lower case
public record Datacenters(String local, SortedMap<String, Other> others) {
    public static final Datacenters DEFAULT = new Datacenters("dc1", Collections.emptySortedMap());

    public Datacenters {
        others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
    }

    /// Returns the data centres that a member knows.
    public static Datacenters of(ProtocolContext context) {
        return context.shared(Datacenters.class, _ -> DEFAULT);
    }

    /// How to reach what is not copied.
    ///
    /// @param consulUrl where the other cluster serves Consul's HTTP API; null if it is not known
    /// @param authorities those that its certificate must be from, PEM; null for those of the JDK
    public record Other(@Nullable URI consulUrl, @Nullable Path authorities) {}
}
