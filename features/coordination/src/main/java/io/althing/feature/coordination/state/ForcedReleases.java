package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.FORCED_RELEASES;

import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The recent forced releases of one session's holds, which are reported to the client that renews
/// the session. They are part of the replicated state, so any member can report them, and can do so
/// again if a response was lost.
///
/// A new revision of this row tells the client that there are new forced releases. The holds
/// themselves show which resources were lost. This row adds only who released them, so it may drop
/// its oldest entries.
///
/// @param releases the forced releases, the newest last
record ForcedReleases(List<CoordinationRequest.ForceRelease> releases) {
    /// The maximum number of forced releases that are stored for one session.
    private static final int RELEASES_MAX = 64;

    ForcedReleases {
        releases = List.copyOf(releases);
    }

    static ForcedReleases of(KeyspaceView keys, long session) {
        return Objects.requireNonNullElse(FORCED_RELEASES.get(keys, session), new ForcedReleases(List.of()));
    }

    ForcedReleases with(CoordinationRequest.ForceRelease operation) {
        var all = new ArrayList<>(releases);
        all.add(operation);
        return new ForcedReleases(all.subList(Math.max(0, all.size() - RELEASES_MAX), all.size()));
    }

    /// Returns the user who released this hold by force; null if that is not stored.
    @Nullable
    String releasedBy(ResourceId resource, OwnerId who, long token) {
        return releases.stream()
                .filter(each -> each.token() == token
                        && each.resource().equals(resource)
                        && each.ownerId().equals(who))
                .map(CoordinationRequest.ForceRelease::by)
                .findFirst()
                .orElse(null);
    }
}
