package io.althing.cli.usage;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.NameUse;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Shows who reads, writes, follows or holds a name.
public final class UseCommand extends CtlCommand {
    /// The kinds in the list of locks that belong to each kind of name; an empty list for all.
    private static final Map<String, List<String>> LOCK_KINDS = Map.of(
            "lock", List.of(),
            "key", List.of("etcd"),
            "znode", List.of("zookeeper"),
            "consul-key", List.of("consul"),
            "redis-key", List.of("redis"),
            "stack", List.of("terraform"));

    /// The kinds whose names look alike, and in which other protocols keep their locks.
    private static final List<String> KEY_KINDS = List.of("key", "znode", "consul-key", "redis-key", "stack");

    /// The uses that members do not record. For these kinds, an empty answer does not prove that a name is unused.
    private static final Map<String, String> UNRECORDED_USES = Map.of(
            "redis-key", "the keys that a script uses without declaring them",
            "redis-channel", "the messages that a script publishes",
            "service", "instances that only a session or a health check keeps alive; see `ctl services show`");

    private final Argument<String> kind = parameter(
            "KIND",
            "key, znode, consul-key, redis-key, redis-channel, service, config, topic, group, lock, counter, database,"
                    + " object or stack");
    private final Argument<String> name =
            parameter("NAME", "for config: APPLICATION/NAME, or ORGANISATION/APPLICATION/ENVIRONMENT/CLUSTER/NAME");
    private final Argument<Boolean> isPrefix = flag("--prefix", "all names that begin with NAME");
    private final Argument<String> since =
            option("--since", "TIME", "15m, 2h or 3d ago, or a date or time; the whole record by default");
    private final Argument<Integer> limit = option("--limit", "N", "1 to 500; 200 by default", 200);

    @Override
    public Integer call() {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        Bytes wanted = commonOptions.bytes(fullName());
        var request = ActivityUseRequest.newBuilder()
                .setKind(kind.get())
                .setName(ByteString.copyFrom(wanted.toArray()))
                .setIsPrefix(isPrefix.get())
                .setPeriodMillis(ViewText.periodMillis(since.get()))
                .setLimit(limit.get())
                .build();
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            ActivityUseResponse view = kind.get().equals("lock")
                    ? usesOfLock(althing, request)
                    : althing.call(ActivityGrpc.getUseMethod(), request).await();
            List<Json> claims = claims(althing, request);
            if (commonOptions.isStructured()) {
                var uses = view.getUsesList().stream()
                        .map(use -> ViewText.json(use).with("client", ViewText.json(use.getClient())));
                commonOptions.print(Json.of("uses", uses.toList())
                        .with("claims", claims)
                        .with("restricted", view.getIsRestricted())
                        .with("coverage", ViewText.json(view.getCoverage())));
            } else {
                print(view, claims);
                if (view.getUsesCount() == 0 && claims.isEmpty()) {
                    suggestOtherKinds(althing, request);
                }
            }
            if (view.getIsRestricted()) {
                commonOptions.printNote("this answer covers only the names that you may read or write. For a name"
                        + " that you may only read, it has only your own clients and those of your teams."
                        + " Root sees all uses");
            }
            return ViewText.finish(commonOptions, view.getCoverage());
        } catch (AccessDeniedException _) {
            throw CommandFailure.failed("permission denied: to see who uses " + EscapedText.cell(wanted)
                    + ", you need the permission to read or write this name; log in with --user NAME as such a user");
        }
    }

    /// Returns the uses of a native lock, and of the keys with which other protocols take such a lock.
    private static ActivityUseResponse usesOfLock(Althing althing, ActivityUseRequest request) {
        List<ActivityUseResponse> views = Stream.concat(Stream.of("lock"), KEY_KINDS.stream())
                .flatMap(each -> usesIfAllowed(althing, request, each).stream())
                .toList();
        if (views.isEmpty()) {
            // This call fails with the reason.
            return althing.call(ActivityGrpc.getUseMethod(), request).await();
        }
        boolean hasRefusedKind = views.size() < 1 + KEY_KINDS.size();
        var all = ActivityUseResponse.newBuilder()
                .setIsRestricted(hasRefusedKind || views.stream().anyMatch(ActivityUseResponse::getIsRestricted));
        for (ActivityUseResponse view : views) {
            view.getUsesList().stream()
                    .filter(use -> use.getType() == NameUse.Type.HOLD
                            || use.getName().getKind().equals("lock"))
                    .forEach(all::addUses);
            if (!all.hasCoverage() || all.getCoverage().getIsComplete()) {
                all.setCoverage(view.getCoverage());
            }
        }
        return all.build();
    }

    private static Optional<ActivityUseResponse> usesIfAllowed(Althing althing, ActivityUseRequest request, String of) {
        try {
            return Optional.of(althing.call(
                            ActivityGrpc.getUseMethod(),
                            request.toBuilder().setKind(of).build())
                    .await());
        } catch (AccessDeniedException _) {
            return Optional.empty();
        }
    }

    /// Keeps a wrong kind from looking like an unused name.
    private void suggestOtherKinds(Althing althing, ActivityUseRequest request) {
        if (!LOCK_KINDS.containsKey(request.getKind()) || request.getIsPrefix()) {
            return;
        }
        for (String other : KEY_KINDS) {
            if (!other.equals(request.getKind())
                    && usesIfAllowed(althing, request, other).stream()
                            .flatMap(view -> view.getUsesList().stream())
                            .anyMatch(use -> !use.getName().getIsPrefix())) {
                commonOptions.printNote("but the " + other + " of this name is used: see `ctl use " + other + "`");
            }
        }
    }

    /// Completes or refuses a name that would match nothing.
    private String fullName() {
        boolean hasLastSlash =
                !isPrefix.get() && name.get().length() > 1 && name.get().endsWith("/");
        if (kind.get().equals("znode") && (!name.get().startsWith("/") || hasLastSlash)) {
            throw CommandFailure.misused("the path of a znode begins with a slash, and does not end with one;"
                    + " for the nodes below a node, use --prefix");
        }
        if (!kind.get().equals("config") || isPrefix.get()) {
            return name.get();
        }
        String[] parts = name.get().split("/", -1);
        if (parts.length == 1) {
            // Users of Nacos know a configuration by its dataId, and usually leave out the group.
            String full = "default/DEFAULT_GROUP/default/default/" + name.get();
            commonOptions.printNote(
                    "this is " + EscapedText.line(full) + "; for another application or group, write APPLICATION/NAME");
            return full;
        }
        if (parts.length != 2 && parts.length != 5) {
            throw CommandFailure.misused("name a configuration as APPLICATION/NAME, or as"
                    + " ORGANISATION/APPLICATION/ENVIRONMENT/CLUSTER/NAME as `ctl config list` does");
        }
        return parts.length == 5 ? name.get() : "default/" + parts[0] + "/default/default/" + parts[1];
    }

    /// Returns the holders and waiters of the lock with this name. They are in the replicated state,
    /// and so outlast connections and the record of use.
    private List<Json> claims(Althing althing, ActivityUseRequest use) {
        if (use.getIsPrefix() || use.getName().isEmpty() || !LOCK_KINDS.containsKey(use.getKind())) {
            return List.of();
        }
        var request = ListHeldLocksRequest.newBuilder()
                .addAllKinds(LOCK_KINDS.get(use.getKind()))
                .setName(use.getName());
        List<Json> claims = new ArrayList<>();
        try {
            do {
                ListHeldLocksResponse page = althing.call(HeldLocksGrpc.getListMethod(), request.build())
                        .await();
                for (HeldLock lock : page.getLocksList()) {
                    lock.getHoldersList().forEach(each -> claims.add(json("holds", each)));
                    lock.getWaitingList().forEach(each -> claims.add(json("waits", each)));
                }
                request.setPage(page.getNextPage());
            } while (!request.getPage().isEmpty());
        } catch (AlthingException e) {
            commonOptions.printNote("incomplete: the holders of its lock are not known: " + CommandFailure.explain(e));
        }
        return claims;
    }

    private static Json json(String state, LockClaim claim) {
        return Json.of("state", state)
                .with("owner", claim.getOwner())
                .with("session", claim.getSession())
                .with("application", claim.getClient().getApplication())
                .with("host", claim.getClient().getHost());
    }

    private String describeNoUse(ActivityUseResponse view) {
        if (!view.getCoverage().getIsComplete()) {
            return "no use is known";
        }
        if (view.getIsRestricted()) {
            return "no use is visible to you";
        }
        return UNRECORDED_USES.containsKey(kind.get()) ? "no use is recorded" : "no client has used it";
    }

    private void print(ActivityUseResponse view, List<Json> claims) {
        ActivityCoverage coverage = view.getCoverage();
        if (view.getUsesCount() > 0) {
            listing(view.getUsesList())
                    .json(use -> ViewText.json(use.getClient()))
                    .column("USE", NameUse::getType)
                    .escaped("NAME", use -> ViewText.name(use.getName()))
                    .column("LAST", use -> ViewText.last(use, coverage))
                    .column("REQUESTS", use -> use.getRequests() == 0 ? "" : use.getRequests())
                    .column("OPEN", use -> use.getOpen() == 0 ? "" : use.getOpen())
                    .column(
                            "APPLICATION",
                            use -> use.getClient().getIsHidden()
                                    ? "(hidden)"
                                    : use.getClient().getApplication())
                    .fields("user", "address", "protocol", "library")
                    .print();
        } else if (claims.isEmpty()) {
            commonOptions.print(describeNoUse(view) + (since.get().isEmpty() ? "" : " in this period") + "; "
                    + ViewText.reach(coverage));
            if (UNRECORDED_USES.containsKey(kind.get())) {
                commonOptions.printNote("the record leaves out " + UNRECORDED_USES.get(kind.get()));
            }
            return;
        }
        if (!claims.isEmpty()) {
            commonOptions.print(view.getUsesCount() > 0 ? "\nIts lock now:" : "Its lock now:");
            listing(claims)
                    .json(claim -> claim)
                    .fields("state", "owner", "session", "application", "host")
                    .print();
        }
        ViewText.explainSummaries(commonOptions, view.getUsesList().stream().map(NameUse::getName));
        if (coverage.getIsTruncated()) {
            commonOptions.printNote("there are more uses than these newest ones; use --limit, or a longer name");
        }
        commonOptions.printNote(ViewText.reach(coverage));
    }
}
