package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// An instance of a program that reads configuration, as it describes itself. Each part may be
/// empty.
///
/// @param id an id that stays the same after a restart, such as the name of a pod
/// @param zone the client's data centre or availability zone. A cluster with this name is preferred
///     to the default cluster
public record ConfigClient(String id, String ip, String zone, SortedSet<String> labels) implements Validated {
    /// A client without a description. It matches no canary.
    public static final ConfigClient NONE = new ConfigClient("", "", "", Collections.emptySortedSet());

    /// The length is limited because the description is replicated with each report, and every
    /// client that may read a file can send reports.
    @Limit(of = "description of a client", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int LENGTH_MAX = 2_048;

    public ConfigClient {
        labels = Collections.unmodifiableSortedSet(new TreeSet<>(labels));
    }

    /// Validates the description from a request, and returns it as a client.
    ///
    /// @throws IllegalArgumentException if the id has control characters
    public static ConfigClient checked(String id, String ip, String zone, SortedSet<String> labels) {
        var client = new ConfigClient(id, ip, zone, labels);
        client.validate();
        return client;
    }

    @Override
    public void validate() {
        if (id.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the id of a client must not have control characters");
        }
    }

    /// Returns whether all parts together have more than [#LENGTH_MAX] characters.
    public boolean isTooLong() {
        return length() > LENGTH_MAX;
    }

    /// Returns how many characters all parts have together.
    public int length() {
        return id.length()
                + ip.length()
                + zone.length()
                + labels.stream().mapToInt(String::length).sum();
    }
}
