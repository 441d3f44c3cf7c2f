package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The forced releases of a session, for the client that renews it. Stored with the session, so
/// that each member can report them, again if a response was lost.
///
/// The revision of its key shows that there are new ones. The holds show what was released; this
/// value only adds by whom, so it may drop the oldest.
///
/// @param forcedReleases the newest last
record ForcedReleases(List<ForcedRelease> forcedReleases) {
    /// So many are stored for a session.
    static final int CLAIMS_MAX = 64;

    ForcedReleases {
        forcedReleases = List.copyOf(forcedReleases);
    }

    /// @param token of the released hold
    /// @param by the user who released it; empty if it is not known
    record ForcedRelease(ResourceType resourceType, Bytes name, String owner, long token, String by) {}

    ForcedReleases with(CoordinationRequest.ForceRelease ask, String by) {
        var all = new ArrayList<ForcedRelease>(forcedReleases);
        all.add(new ForcedRelease(
                ask.resourceRequest().resourceType(),
                ask.resourceRequest().name(),
                ask.ownerId().owner(),
                ask.token(),
                by));
        return new ForcedReleases(all.subList(Math.max(0, all.size() - CLAIMS_MAX), all.size()));
    }

    /// The user who released this hold by force; null if that is not stored.
    @Nullable
    String releasedBy(ResourceRequest resourceRequest, String owner, long token) {
        for (ForcedRelease each : forcedReleases) {
            boolean isSame =
                    each.resourceType == resourceRequest.resourceType() && each.name.equals(resourceRequest.name());
            if (isSame && each.token == token && each.owner.equals(owner)) {
                return each.by;
            }
        }
        return null;
    }

    Bytes encode() {
        var writer = new FieldCodec.Writer().int32(forcedReleases.size());
        for (ForcedRelease each : forcedReleases) {
            writer.int32(each.resourceType.ordinal()).bytes(each.name).text(each.owner);
            writer.int64(each.token).text(each.by);
        }
        return writer.toBytes();
    }

    /// @param value null for none
    static ForcedReleases decode(@Nullable Bytes value) {
        var forcedReleases = new ArrayList<ForcedRelease>();
        if (value != null) {
            var reader = new FieldCodec.Reader(value);
            int count = reader.count(CLAIMS_MAX);
            var resourceTypes = ResourceType.values();
            for (int i = 0; i < count; i++) {
                forcedReleases.add(new ForcedRelease(
                        resourceTypes[reader.count(resourceTypes.length - 1)],
                        reader.bytes(),
                        reader.text(),
                        reader.int64(),
                        reader.text()));
            }
        }
        return new ForcedReleases(forcedReleases);
    }
}
