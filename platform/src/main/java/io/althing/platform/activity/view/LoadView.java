package io.althing.platform.activity.view;

import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.ClientErrors;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.ClientLoad;
import io.althing.api.v1.NameLoad;
import io.althing.api.v1.SlowClientRequest;
import io.althing.api.v1.UsedName;
import io.althing.node.Member;
import io.althing.node.metrics.WriteLatencyMetrics.Timestamps;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.ClientSnapshot;
import io.althing.platform.activity.OwnerRecord;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.SlowCall;
import io.althing.platform.activity.UseType;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds one member's part of the view of the load, and adds up the parts of all members.
final class LoadView {
    @Limit(of = "entries of each list in the view of the load", per = Limit.Per.REQUEST)
    private static final int ENTRIES_MAX = 200;

    private static final int USUAL_ENTRIES = 20;

    private final ActivityRecord record;
    private final ViewFilter filter;
    private final ActivityLoadRequest request;
    private final double seconds;
    private final Map<NameKey, NameSum> names = new HashMap<>();
    private final List<ClientLoad> clients = new ArrayList<>();
    private final List<ClientErrors> errors = new ArrayList<>();

    /// @param name its type is always `READ`
    private record NameKey(ReportedName name, boolean isSummary, String protocol) implements Comparable<NameKey> {
        @Override
        public int compareTo(NameKey other) {
            return name.compareTo(other.name);
        }
    }

    private static final class NameSum {
        long recent;
        long reads;
        long writes;
        long busiestRecent = -1;
        ClientIdentity busiest = ClientIdentity.getDefaultInstance();
    }

    LoadView(ActivityRecord record, ViewFilter filter, ActivityLoadRequest request) {
        this.record = record;
        this.filter = filter;
        this.request = request;
        this.seconds = record.periodMillis() / 1_000.0;
    }

    static int limitOf(ActivityLoadRequest request) {
        return ViewMessages.limit(request.getLimit(), USUAL_ENTRIES, ENTRIES_MAX);
    }

    /// Returns this member's part. Its lists of names and clients are as long as possible, because
    /// an entry that is low at each member can be high in the sum.
    ActivityLoadResponse part(Member member, ActivityCoverage.Builder coverage) {
        List<OwnerRecord> owners = record.owners().stream()
                .filter(filter::seesOwner)
                .filter(each -> request.getTeam().isEmpty() || each.team().equals(request.getTeam()))
                .toList();
        for (OwnerRecord owner : owners) {
            record.clientsOf(owner, _ -> true)
                    .filter(each -> isWanted(each.id()) && filter.seesClient(each))
                    .forEach(this::add);
        }
        int limit = limitOf(request);
        return ActivityLoadResponse.newBuilder()
                .setPeriodMillis(record.periodMillis())
                .setSlowMillis(TimeUnit.NANOSECONDS.toMillis(record.slowNanos()))
                .addAllNames(ViewMessages.first(hottest(), ENTRIES_MAX, coverage))
                .addAllClients(ViewMessages.first(busiestFirst(clients), ENTRIES_MAX, coverage))
                .addAllErrors(ViewMessages.first(newestFirst(errors), ENTRIES_MAX, coverage))
                .addAllSlow(ViewMessages.first(slow(owners, member), limit, coverage))
                .build();
    }

    private boolean isWanted(ClientId client) {
        return request.getProtocol().isEmpty() || request.getProtocol().equals(client.protocol());
    }

    private void add(ClientSnapshot client) {
        WorkScope.steps(1 + client.uses().size());
        ClientIdentity identity = ViewMessages.identity(client.id(), client.team());
        if (client.recent() > 0) {
            clients.add(ClientLoad.newBuilder()
                    .setClient(identity)
                    .setPerSecond(client.recent() / seconds)
                    .setRequests(client.requests())
                    .setErrors(client.errors())
                    .setLastMillis(client.lastMillis())
                    .build());
        }
        for (ClientSnapshot.Failures each : client.failures()) {
            var message = ClientErrors.newBuilder()
                    .setClient(identity)
                    .setOperation(each.operation())
                    .setError(each.error())
                    .setCount(each.count())
                    .setLastMillis(each.lastMillis());
            shown(each.name()).ifPresent(message::setName);
            errors.add(message.build());
        }
        // An open page of the console would make the name that it shows look hot.
        boolean isConsole = client.id().application().equals(ClientId.CONSOLE);
        client.uses().stream()
                .filter(use -> !isConsole || use.name().type().isWrite())
                .forEach(use -> add(use, identity));
    }

    private void add(ClientSnapshot.Use use, ClientIdentity client) {
        ReportedName name = use.name();
        var key = new NameKey(
                new ReportedName(UseType.READ, name.kind(), name.name(), name.isPrefix()),
                use.isSummary(),
                client.getProtocol());
        NameSum sum = names.computeIfAbsent(key, _ -> new NameSum());
        sum.recent += use.recent();
        sum.writes += name.type().isWrite() ? use.requests() : 0;
        sum.reads += name.type().isWrite() ? 0 : use.requests();
        if (use.recent() > sum.busiestRecent) {
            sum.busiestRecent = use.recent();
            sum.busiest = client;
        }
    }

    private Optional<UsedName> shown(@Nullable ReportedName name) {
        return Optional.ofNullable(name).filter(filter::seesName).map(each -> ViewMessages.name(each, false));
    }

    private Stream<NameLoad> hottest() {
        return names.entrySet().stream()
                .filter(each -> each.getValue().recent > 0)
                .sorted(Comparator.comparingLong(each -> -each.getValue().recent))
                .filter(each -> filter.seesName(each.getKey().name))
                .map(each -> NameLoad.newBuilder()
                        .setName(ViewMessages.name(each.getKey().name, each.getKey().isSummary))
                        .setProtocol(each.getKey().protocol)
                        .setPerSecond(each.getValue().recent / seconds)
                        .setReads(each.getValue().reads)
                        .setWrites(each.getValue().writes)
                        .setBusiest(each.getValue().busiest)
                        .build());
    }

    private Stream<SlowClientRequest> slow(List<OwnerRecord> owners, Member member) {
        // The batches are shared with other teams, but only their durations are shown.
        List<Timestamps> batches = member.metrics().writeLatencyMetrics.slowBatches();
        return owners.stream()
                .flatMap(owner -> owner.slow().stream()
                        .filter(call -> isWanted(call.client()))
                        .filter(call -> filter.seesClient(call.client(), owner.team(), call.endedMillis()))
                        .map(call -> Map.entry(owner.team(), call)))
                .sorted(Comparator.comparingLong(each -> -each.getValue().endedMillis()))
                .map(each -> message(each.getValue(), each.getKey(), batches)
                        .setMember(member.status().name())
                        .build());
    }

    private SlowClientRequest.Builder message(SlowCall call, String team, List<Timestamps> batches) {
        var message = SlowClientRequest.newBuilder()
                .setAtMillis(call.endedMillis())
                .setClient(ViewMessages.identity(call.client(), team))
                .setOperation(call.operation())
                .setTookMicros(call.tookNanos() / 1_000)
                .setError(call.error());
        shown(call.name()).ifPresent(message::setName);
        if (call.slowestBatchAmong(batches) instanceof Timestamps batch) {
            message.setQueuedMicros((batch.addressedNanos() - batch.arrivedNanos()) / 1_000)
                    .setCommittedMicros((batch.committedNanos() - batch.addressedNanos()) / 1_000)
                    .setAppliedMicros((batch.answeredNanos() - batch.committedNanos()) / 1_000);
        }
        return message;
    }

    private static Stream<ClientLoad> busiestFirst(List<ClientLoad> clients) {
        return clients.stream().sorted(Comparator.comparingDouble(each -> -each.getPerSecond()));
    }

    private static Stream<ClientErrors> newestFirst(List<ClientErrors> errors) {
        return errors.stream().sorted(Comparator.comparingLong(each -> -each.getLastMillis()));
    }

    /// Adds up the parts of all members.
    static ActivityLoadResponse.Builder sum(
            List<ActivityLoadResponse> parts, int limit, ActivityCoverage.Builder coverage) {
        // Sort first, so that the busiest client is that of the member with the highest rate.
        Comparator<NameLoad> hottestFirst = Comparator.comparingDouble(each -> -each.getPerSecond());
        List<NameLoad> names = ViewMessages.merged(
                parts.stream().flatMap(each -> each.getNamesList().stream()).sorted(hottestFirst),
                each -> List.of(each.getName(), each.getProtocol()),
                (one, other) -> one.toBuilder()
                        .setPerSecond(one.getPerSecond() + other.getPerSecond())
                        .setReads(one.getReads() + other.getReads())
                        .setWrites(one.getWrites() + other.getWrites())
                        .build());
        List<ClientLoad> clients = ViewMessages.merged(
                parts.stream().flatMap(each -> each.getClientsList().stream()),
                ClientLoad::getClient,
                (one, other) -> one.toBuilder()
                        .setPerSecond(one.getPerSecond() + other.getPerSecond())
                        .setRequests(one.getRequests() + other.getRequests())
                        .setErrors(one.getErrors() + other.getErrors())
                        .setLastMillis(Math.max(one.getLastMillis(), other.getLastMillis()))
                        .build());
        List<ClientErrors> errors = ViewMessages.merged(
                parts.stream().flatMap(each -> each.getErrorsList().stream()),
                each -> List.of(each.getClient(), each.getOperation(), each.getError()),
                (one, other) -> (one.getLastMillis() >= other.getLastMillis() ? one : other)
                        .toBuilder().setCount(one.getCount() + other.getCount()).build());
        Stream<SlowClientRequest> slow = parts.stream()
                .flatMap(each -> each.getSlowList().stream())
                .sorted(Comparator.comparingLong(each -> -each.getAtMillis()));
        return ActivityLoadResponse.newBuilder()
                .setPeriodMillis(parts.stream()
                        .mapToLong(ActivityLoadResponse::getPeriodMillis)
                        .max()
                        .orElse(0))
                .setSlowMillis(parts.stream()
                        .mapToLong(ActivityLoadResponse::getSlowMillis)
                        .max()
                        .orElse(0))
                .addAllNames(ViewMessages.first(names.stream().sorted(hottestFirst), limit, coverage))
                .addAllClients(ViewMessages.first(busiestFirst(clients), limit, coverage))
                .addAllErrors(ViewMessages.first(newestFirst(errors), limit, coverage))
                .addAllSlow(ViewMessages.first(slow, limit, coverage));
    }
}
