package io.althing.platform;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The name of this cluster's data centre, and the other data centres whose service registries this
/// cluster copies.
///
/// @param local the name of this cluster's data centre
/// @param others the other data centres, by their names in lower case
public record Datacenters(String local, SortedMap<String, Other> others) {
    public static final Datacenters DEFAULT = new Datacenters("dc1", Collections.emptySortedMap());

    public Datacenters {
        others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
    }

    /// Returns the data centres that the member is configured with, or [#DEFAULT] if none were
    /// provided.
    public static Datacenters of(ProtocolContext context) {
        return context.shared(Datacenters.class, _ -> DEFAULT);
    }

    /// How to reach another data centre, for requests that the local copy of its registry cannot
    /// answer.
    ///
    /// @param consulUrl where the other cluster serves Consul's HTTP API; null if it is not known
    /// @param authorities a PEM file with the certificate authorities to trust for that URL; null
    ///     to trust those of the JDK
    public record Other(@Nullable URI consulUrl, @Nullable Path authorities) {}
}
