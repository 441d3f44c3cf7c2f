package io.althing.platform.activity.view;

import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.MemberActivityPart;
import io.althing.api.v1.MemberActivityQuery;
import io.althing.api.v1.NameUse;
import io.althing.node.Member;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.OwnerRecord;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Answers a query for a view from this member's own record. Thread-safe.
final class MemberViews {
    /// A response to another member has at most 1 MiB, and Base64 adds a third.
    private static final int PART_BYTES_MAX = 720 << 10;

    private final Member member;
    private final ActivityRecord record;
    private final Map<String, NameRule> rules;

    /// The members at the last call of [#noteRemovals], by id.
    private Map<Long, String> known = Map.of();

    private volatile Beginning lastRemoval = new Beginning(0, "");

    /// A time before which a view can miss activity.
    private record Beginning(long millis, String reason) {}

    MemberViews(Member member, ActivityRecord record, Map<String, NameRule> rules) {
        this.member = member;
        this.record = record;
        this.rules = rules;
    }

    /// Notes when a member leaves the cluster, because its record leaves with it.
    synchronized void noteRemovals() {
        Map<Long, String> now = new HashMap<>();
        member.members().stream()
                .filter(each -> !each.name().isEmpty())
                .forEach(each -> now.put(each.id(), each.name()));
        known.forEach((id, name) -> {
            if (!now.containsKey(id)) {
                lastRemoval = new Beginning(record.nowMillis(), "the member " + name + " was removed");
            }
        });
        known = now;
    }

    static Caller callerOf(MemberActivityQuery query) {
        return query.getUser().isEmpty()
                ? Caller.ANONYMOUS
                : Caller.of(
                        query.getUser(), new LoginProof(query.getUserId(), query.getGeneration(), query.getToken()));
    }

    /// Returns whether this member knows the caller as the member that asks does.
    boolean knowsCaller(MemberActivityQuery query) {
        return member.store().auth().revision() >= query.getAuthRevision()
                && member.store().authorizer().checkAuthenticated(callerOf(query)) == null;
    }

    MemberActivityPart answer(MemberActivityQuery query) {
        var part = MemberActivityPart.newBuilder();
        if (!knowsCaller(query)) {
            return part.setProblem("its users and roles are not up to date").build();
        }
        var filter = new ViewFilter(member.store(), callerOf(query), rules);
        ActivityCoverage.Builder coverage = ActivityCoverage.newBuilder();
        switch (query.getViewCase()) {
            case LOAD -> part.setLoad(new LoadView(record, filter, query.getLoad()).part(member, coverage));
            case USE -> part.addAllUses(new UseView(record, filter, query.getUse()).part(coverage));
            case MAP -> part.addAllUses(MapView.part(record, filter, query.getMap(), coverage));
            case VIEW_NOT_SET -> part.setProblem("its version does not have this view");
        }
        // Describe the losses last, so that none during the view is missed.
        describeLosses(filter, query.hasUse(), coverage);
        while (part.build().getSerializedSize() > PART_BYTES_MAX) {
            coverage.setIsTruncated(true);
            halve(part);
        }
        return part.setCoverage(coverage).build();
    }

    /// @param showsOthers whether the view includes hidden clients. The losses of other teams are
    ///     still left out, because they would reveal how busy those teams are
    private void describeLosses(ViewFilter filter, boolean showsOthers, ActivityCoverage.Builder coverage) {
        noteRemovals();
        String name = "the member " + member.status().name();
        var start = new Beginning(record.startedMillis(), name + " started");
        List<Beginning> all = new ArrayList<>(List.of(start, lastRemoval));
        for (OwnerRecord owner : record.owners()) {
            if (filter.seesOwner(owner) || showsOthers && owner.team().isEmpty()) {
                all.add(new Beginning(owner.lostUntilMillis() + 1, name + " dropped older records to save memory"));
                coverage.setHasLostClients(coverage.getHasLostClients() || owner.hasLostOpenUses());
            }
        }
        Beginning latest = Collections.max(all, Comparator.comparingLong(Beginning::millis));
        coverage.setSinceMillis(latest.millis).setSinceReason(latest.reason);
        coverage.setIsSinceCreation(record.isSinceCreation() && latest.equals(start));
    }

    private static void halve(MemberActivityPart.Builder part) {
        List<NameUse> uses = firstHalf(part.getUsesList());
        ActivityLoadResponse load = part.getLoad();
        part.clearUses()
                .addAllUses(uses)
                .setLoad(load.toBuilder()
                        .clearNames()
                        .addAllNames(firstHalf(load.getNamesList()))
                        .clearClients()
                        .addAllClients(firstHalf(load.getClientsList()))
                        .clearSlow()
                        .addAllSlow(firstHalf(load.getSlowList()))
                        .clearErrors()
                        .addAllErrors(firstHalf(load.getErrorsList())));
    }

    private static <T> List<T> firstHalf(List<T> entries) {
        return List.copyOf(entries.subList(0, entries.size() / 2));
    }
}
