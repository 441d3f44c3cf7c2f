package io.althing.feature.config.state.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The releases of a namespace that its clients currently receive.
///
/// @param release the release for clients that match no canary; 0 if there is none
/// @param canaries the canaries, ordered by name
public record CurrentReleases(long release, List<Canary> canaries) {
    public static final CurrentReleases NONE = new CurrentReleases(0, List.of());

    public CurrentReleases {
        canaries = List.copyOf(canaries);
    }

    public @Nullable Canary canary(String name) {
        return canaries.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    public CurrentReleases withRelease(long other) {
        return new CurrentReleases(other, canaries);
    }

    public CurrentReleases with(Canary canary) {
        var all = new ArrayList<>(without(canary.name()).canaries);
        all.add(canary);
        all.sort(Comparator.comparing(Canary::name));
        return new CurrentReleases(release, all);
    }

    public CurrentReleases without(String name) {
        return new CurrentReleases(
                release,
                canaries.stream().filter(each -> !each.name().equals(name)).toList());
    }
}
