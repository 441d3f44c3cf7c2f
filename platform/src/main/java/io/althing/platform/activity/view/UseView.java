package io.althing.platform.activity.view;

import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.NameUse;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.ClientSnapshot;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.UseType;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds one member's part of the view of who uses a name.
final class UseView {
    @Limit(of = "entries in the view of who uses a name", per = Limit.Per.REQUEST)
    private static final int ENTRIES_MAX = 500;

    private static final int USUAL_ENTRIES = 200;
    private static final ClientIdentity HIDDEN =
            ClientIdentity.newBuilder().setIsHidden(true).build();

    private final ActivityRecord record;
    private final ViewFilter filter;
    private final ActivityUseRequest request;
    private final ReportedName wanted;
    private final long fromMillis;

    UseView(ActivityRecord record, ViewFilter filter, ActivityUseRequest request) {
        this.record = record;
        this.filter = filter;
        this.request = request;
        this.wanted = ReportedName.of(
                UseType.READ,
                new NameKind(request.getKind()),
                ByteStrings.toBytes(request.getName()),
                request.getIsPrefix());
        this.fromMillis = ViewMessages.fromMillis(record.nowMillis(), request.getPeriodMillis());
    }

    static int limitOf(ActivityUseRequest request) {
        return ViewMessages.limit(request.getLimit(), USUAL_ENTRIES, ENTRIES_MAX);
    }

    List<NameUse> part(ActivityCoverage.Builder coverage) {
        Stream<NameUse> uses = record.owners().stream()
                .flatMap(owner -> record.clientsOf(owner, this::matches))
                .filter(client -> !(request.getWithoutTools() && client.id().isTool()))
                .flatMap(client -> client.uses().stream().flatMap(use -> Stream.ofNullable(shown(client, use))));
        return sum(uses, ENTRIES_MAX, coverage);
    }

    /// Adds up equal uses, and returns the newest ones.
    static List<NameUse> sum(Stream<NameUse> uses, int limit, ActivityCoverage.Builder coverage) {
        Comparator<NameUse> order = Comparator.<NameUse, Boolean>comparing(each -> each.getOpen() == 0)
                .thenComparingLong(each -> -each.getLastMillis());
        return ViewMessages.first(ViewMessages.merged(uses).stream().sorted(order), limit, coverage);
    }

    private boolean matches(ClientSnapshot.Use use) {
        ReportedName name = use.name();
        return name.kind().equals(wanted.kind())
                && use.lastMillis() >= fromMillis
                && (covers(name, wanted) || covers(wanted, name));
    }

    private static boolean covers(ReportedName outer, ReportedName inner) {
        return outer.isPrefix()
                ? ReportedName.startsWith(inner.name(), outer.name())
                : outer.name().equals(inner.name());
    }

    /// Returns a use as the caller may see it, or null if the caller must not learn of it.
    private @Nullable NameUse shown(ClientSnapshot client, ClientSnapshot.Use use) {
        // The caller has typed the beginning of its name, so a prefix that covers this name is no secret.
        boolean isCovering = use.name().name().length() <= wanted.name().length();
        NameKind kind = wanted.kind();
        Bytes name = isCovering ? wanted.name() : use.name().name();
        if (filter.seesClient(client)) {
            return isCovering || filter.mayUse(kind, name)
                    ? ViewMessages.use(use)
                            .setClient(ViewMessages.identity(client.id(), client.team()))
                            .build()
                    : null;
        }
        if (!filter.mayWrite(kind, name) || !filter.isOpenTo(client.id(), kind, name)) {
            return null;
        }
        NameUse.Builder hidden = ViewMessages.use(use).setClient(HIDDEN);
        if (use.name().name().length() < wanted.name().length()) {
            // The counts of a wider prefix would reveal the use of names that are not the caller's.
            hidden.setRequests(0).setName(ViewMessages.name(wanted, use.isSummary()));
        }
        return hidden.build();
    }
}
