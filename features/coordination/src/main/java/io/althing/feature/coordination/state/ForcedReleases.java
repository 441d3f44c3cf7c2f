package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.FORCED_RELEASES;

import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The forced releases of a session, for the client that renews it. They are stored with the session,
/// so that each member can report them, again if a response was lost.
///
/// The revision of this row shows that there are new ones. The holds show what was released; this
/// row only adds by whom, so it may drop the oldest.
///
/// @param releases the newest last
record ForcedReleases(List<CoordinationRequest.ForceRelease> releases) {
    /// So many are stored for a session.
    private static final int RELEASES_MAX = 64;

    ForcedReleases {
        releases = List.copyOf(releases);
    }

    static ForcedReleases of(KeyspaceView keys, long session) {
        return Objects.requireNonNullElse(FORCED_RELEASES.get(keys, session), new ForcedReleases(List.of()));
    }

    ForcedReleases with(CoordinationRequest.ForceRelease ask) {
        var all = new ArrayList<>(releases);
        all.add(ask);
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
