package io.althing.platform.activity.view;

import com.google.protobuf.MessageLite;
import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.ActivityMapRequest;
import io.althing.api.v1.ActivityMapResponse;
import io.althing.api.v1.ActivitySpaceRequest;
import io.althing.api.v1.ActivitySpaceResponse;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.api.v1.MemberActivityPart;
import io.althing.api.v1.MemberActivityQuery;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.SilentMember;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModules;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.NameKind;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.scope.ScopedThreads;
import io.althing.platform.scope.WorkScope;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamRules;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Gathers the views of who uses what from all members. It asks them directly, so only the view of
/// the space needs a leader. Thread-safe.
///
/// Each member filters its part for the caller, so that a team's entries are never cut off in favour
/// of entries that the team may not see.
public final class ClusterViews {
    @Limit(
            of = "time in which a member must send its part of a view of who uses what",
            per = Limit.Per.REQUEST,
            beyond = "the view names it as silent")
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(3);

    @Limit(
            of = "views of who uses what that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 32;

    @Limit(of = "name or filter in a request for a view", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int QUERY_BYTES_MAX = 8 << 10;

    /// A member waits longer for itself, because a view without any part is useless.
    private static final Duration OWN_TIMEOUT = Duration.ofSeconds(10);

    /// This also bounds the connections to each other member.
    private static final int GATHERING_THREADS = 4;

    private static final int REASON_CHARS_MAX = 200;

    /// Sends a query to another member, where [#answer] handles it.
    public interface OtherMembers {
        /// Blocks until the member has responded.
        ///
        /// @throws IOException if it does not respond in time; the message has the reason
        String ask(MemberView member, String query, Duration timeout) throws IOException;
    }

    private final Member member;
    private final ActivityRecord record;
    private final Map<String, NameRule> rules = new TreeMap<>();
    private final Map<String, SpaceSource> spaces = new TreeMap<>();
    private final Set<String> protocols = new TreeSet<>();
    private final MemberViews own;
    private final ReadQueue gatherings;
    private final ReadQueue parts;
    private final ReadQueue scans;

    private volatile OtherMembers others = (_, _, _) -> {
        throw new IOException("this member is still starting");
    };

    public ClusterViews(ProtocolContext context, List<FeatureUse> features) {
        this.member = context.member();
        this.record = context.activity();
        for (FeatureUse feature : features) {
            feature.rules().forEach(rule -> rules.put(rule.kind().label(), rule));
            feature.spaces().forEach(source -> spaces.put(source.kind().label(), source));
        }
        ProtocolModules.installed().forEach(each -> protocols.add(each.name()));
        this.own = new MemberViews(member, record, rules);
        this.gatherings = context.newRequestQueue("views", GATHERING_THREADS, WAITING_MAX);
        this.parts = context.newRequestQueue("view-parts", 1, WAITING_MAX);
        this.scans = context.newRequestQueue("view-space", 1, WAITING_MAX);
        Background.scheduleWithFixedDelay(context.timers(), own::noteRemovals, 1, 1, TimeUnit.SECONDS);
    }

    /// Sets the means to reach the other members. The server calls this.
    public void connect(OtherMembers members) {
        others = members;
    }

    /// Returns this member's part of a view for another member. Blocks.
    public String answer(String query) {
        MemberActivityPart part;
        try {
            part = ownPart(MemberActivityQuery.parseFrom(Base64.getDecoder().decode(query)));
        } catch (IOException | IllegalArgumentException e) {
            part = problem(e);
        }
        return Base64.getEncoder().encodeToString(part.toByteArray());
    }

    /// Computes a result from this member's record, on the thread that is meant for such work.
    public <T> CompletableFuture<T> onThisMember(Caller caller, Supplier<T> work) {
        return parts.submit(caller, 0, work);
    }

    public CompletableFuture<ActivityLoadResponse> load(Caller caller, ActivityLoadRequest request) {
        int limit = LoadView.limitOf(request);
        checkTeam(caller, request.getTeam());
        checkProtocol(request.getProtocol());
        return gather(caller, MemberActivityQuery.newBuilder().setLoad(request), (all, coverage) -> {
            var loads = all.stream().map(MemberActivityPart::getLoad).toList();
            return LoadView.sum(loads, limit, coverage)
                    .setCoverage(finished(coverage))
                    .build();
        });
    }

    public CompletableFuture<ActivityUseResponse> use(Caller caller, ActivityUseRequest request) {
        int limit = UseView.limitOf(request);
        var _ = ViewMessages.fromMillis(0, request.getPeriodMillis());
        NameKind kind = known(rules, request.getKind()).kind();
        Bytes name = ByteStrings.toBytes(request.getName());
        Runnable check = () -> {
            if (!request.getIsPrefix() && !new ViewFilter(member.store(), caller, rules).mayUse(kind, name)) {
                throw RequestErrors.of(CommandResult.Failure.PERMISSION_DENIED);
            }
        };
        return gather(caller, MemberActivityQuery.newBuilder().setUse(request), check, (all, coverage) -> {
            List<NameUse> uses = UseView.sum(usesOf(all), limit, coverage);
            var filter = new ViewFilter(member.store(), caller, rules);
            // This must not depend on the hidden uses, or it would reveal that they exist.
            boolean isRestricted = request.getIsPrefix() ? !filter.isRoot() : !filter.mayWrite(kind, name);
            return ActivityUseResponse.newBuilder()
                    .addAllUses(uses)
                    .setIsRestricted(isRestricted)
                    .setCoverage(finished(coverage))
                    .build();
        });
    }

    public CompletableFuture<ActivityMapResponse> map(Caller caller, ActivityMapRequest request) {
        checkTeam(caller, request.getTeam());
        var _ = ViewMessages.fromMillis(0, request.getPeriodMillis());
        return gather(
                caller,
                MemberActivityQuery.newBuilder().setMap(request),
                (all, coverage) -> ActivityMapResponse.newBuilder()
                        .addAllApplications(MapView.applications(usesOf(all).toList(), request.getApplication()))
                        .setCoverage(finished(coverage))
                        .build());
    }

    public CompletableFuture<ActivitySpaceResponse> space(Caller caller, ActivitySpaceRequest request) {
        int limit = SpaceView.limitOf(request);
        checkSize(request);
        Collection<SpaceSource> sources =
                request.getKind().isEmpty() ? spaces.values() : List.of(known(spaces, request.getKind()));
        Bytes prefix = ByteStrings.toBytes(request.getPrefix());
        WorkScope scope = WorkScope.inherit("view of the space");
        return caughtUp().thenCompose(outcome -> {
            if (outcome instanceof Outcome.Unavailable<?> unavailable) {
                throw RequestErrors.explained(unavailable);
            }
            return scope.run(() -> scans.submit(caller, request.getSerializedSize(), () -> {
                var filter = new ViewFilter(member.store(), caller, rules);
                var response = ActivitySpaceResponse.newBuilder();
                sources.forEach(each -> response.addKinds(
                        new SpaceView(member, filter, each, prefix, SpaceView.ROWS_MAX).measure(limit)));
                return response.build();
            }));
        });
    }

    private CompletableFuture<Outcome<StoreView>> caughtUp() {
        var read = new CompletableFuture<Outcome<StoreView>>();
        member.awaitLinearizable(read::complete);
        return read;
    }

    private static <T> T known(Map<String, T> byKind, String kind) {
        T found = byKind.get(kind);
        if (found == null) {
            throw new IllegalArgumentException("the kind must be one of " + String.join(", ", byKind.keySet()));
        }
        return found;
    }

    /// A mistyped filter must not look like an idle team. A foreign team gets the same refusal.
    private void checkTeam(Caller caller, String team) {
        TeamRules teams = member.store().auth().teams();
        List<Team> visible = teams.isUnrestricted(caller)
                ? teams.all()
                : teams.ofUser(Objects.requireNonNullElse(caller.user(), ""));
        if (!team.isEmpty() && !visible.contains(new Team(team))) {
            throw new IllegalArgumentException(
                    "there is no such team, or it is not yours: `ctl team list` shows the teams");
        }
    }

    private void checkProtocol(String protocol) {
        if (!protocol.isEmpty() && !protocols.contains(protocol)) {
            throw new IllegalArgumentException("the protocol must be one of " + String.join(", ", protocols));
        }
    }

    private static void checkSize(MessageLite request) {
        if (request.getSerializedSize() > QUERY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the request has more than " + QUERY_BYTES_MAX + " bytes: use a prefix of the name");
        }
    }

    private static Stream<NameUse> usesOf(List<MemberActivityPart> all) {
        return all.stream().flatMap(each -> each.getUsesList().stream());
    }

    private static ActivityCoverage.Builder finished(ActivityCoverage.Builder coverage) {
        return coverage.setIsComplete(
                coverage.getSilentCount() == 0 && !coverage.getIsTruncated() && !coverage.getHasLostClients());
    }

    private interface Combiner<T> {
        T combine(List<MemberActivityPart> parts, ActivityCoverage.Builder coverage);
    }

    private <T> CompletableFuture<T> gather(Caller caller, MemberActivityQuery.Builder view, Combiner<T> combiner) {
        return gather(caller, view, () -> {}, combiner);
    }

    /// @param check throws if the caller lacks a permission. It may read from the disk
    private <T> CompletableFuture<T> gather(
            Caller caller, MemberActivityQuery.Builder view, Runnable check, Combiner<T> combiner) {
        MemberActivityQuery query = view.setUser(Objects.requireNonNullElse(caller.user(), ""))
                .setUserId(caller.proof().userId())
                .setGeneration(caller.proof().generation())
                .setToken(caller.proof().token())
                .setAuthRevision(member.store().auth().revision())
                .build();
        checkSize(query);
        return gatherings.submit(caller, query.getSerializedSize(), () -> {
            check.run();
            var coverage = ActivityCoverage.newBuilder().setIsSinceCreation(true);
            List<MemberActivityPart> answered = new ArrayList<>();
            askAll(query).forEach((name, part) -> {
                if (part.getProblem().isEmpty()) {
                    answered.add(part);
                    include(part.getCoverage(), coverage);
                } else {
                    coverage.addSilent(SilentMember.newBuilder().setName(name).setReason(part.getProblem()));
                }
            });
            return combiner.combine(answered, coverage.setNowMillis(record.nowMillis()));
        });
    }

    private static void include(ActivityCoverage ofMember, ActivityCoverage.Builder all) {
        if (ofMember.getSinceMillis() > all.getSinceMillis()) {
            all.setSinceMillis(ofMember.getSinceMillis()).setSinceReason(ofMember.getSinceReason());
        }
        all.setIsTruncated(all.getIsTruncated() || ofMember.getIsTruncated())
                .setIsSinceCreation(all.getIsSinceCreation() && ofMember.getIsSinceCreation())
                .setHasLostClients(all.getHasLostClients() || ofMember.getHasLostClients());
    }

    /// Returns the parts by the names of their members. A member without a name has never started.
    private Map<String, MemberActivityPart> askAll(MemberActivityQuery query) {
        Map<String, MemberActivityPart> byName = new ConcurrentSkipListMap<>();
        Member.MemberStatus self = member.status();
        try (var threads = ScopedThreads.virtual("view of the cluster")) {
            for (MemberView each : member.members()) {
                if (each.id() != self.memberId() && !each.name().isEmpty()) {
                    // If the task fails unexpectedly, the member must not be missing in silence.
                    String name = byName.containsKey(each.name()) || each.name().equals(self.name())
                            ? each.name() + "-" + Long.toHexString(each.id())
                            : each.name();
                    byName.put(
                            name,
                            MemberActivityPart.newBuilder()
                                    .setProblem("it could not be asked")
                                    .build());
                    threads.execute(() -> byName.put(name, partOf(each, query)));
                }
            }
            byName.put(self.name(), ownPart(query));
        }
        return byName;
    }

    private MemberActivityPart partOf(MemberView other, MemberActivityQuery query) {
        try {
            String text = others.ask(other, Base64.getEncoder().encodeToString(query.toByteArray()), MEMBER_TIMEOUT);
            if (text.isEmpty()) {
                throw new IOException("it is still starting");
            }
            return MemberActivityPart.parseFrom(Base64.getDecoder().decode(text));
        } catch (IOException | IllegalArgumentException e) {
            return problem(e);
        }
    }

    private MemberActivityPart ownPart(MemberActivityQuery query) {
        CompletableFuture<?> ready = own.knowsCaller(query) ? CompletableFuture.completedFuture(true) : caughtUp();
        try {
            return ready.thenCompose(_ -> parts.submit(
                            MemberViews.callerOf(query), query.getSerializedSize(), () -> own.answer(query)))
                    .get(OWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            return problem(RequestErrors.of(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (TimeoutException _) {
            return problem(new IOException("it is too busy"));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return problem(new IOException("it is stopping"));
        }
    }

    private static MemberActivityPart problem(Exception failure) {
        // Remove the name of the system call, with which Netty begins the message.
        String reason = String.valueOf(failure.getMessage()).replaceFirst("^\\w+\\(\\.\\.\\) failed.*?: ", "");
        return MemberActivityPart.newBuilder()
                .setProblem(
                        reason.isEmpty()
                                ? "it has failed"
                                : reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)))
                .build();
    }
}
