package io.althing.platform.nativeapi;

import com.google.protobuf.ByteString;
import io.althing.api.v1.HotKey;
import io.althing.api.v1.LookActivityResponse;
import io.althing.api.v1.ServiceSubscriber;
import io.althing.api.v1.SlowRequest;
import io.althing.node.Member;
import io.althing.node.metrics.WriteLatencyMetrics.Timestamps;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.ClientSnapshot;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OwnerRecord;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.SlowCall;
import io.althing.platform.activity.UseType;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Fills the response of `Activity.Look` from a member's record of who uses what.
final class MemberLook {
    private static final int SUBSCRIBERS_MAX = 256;
    private static final int HOT_MAX = 64;
    private static final int HOT_KEY_BYTES_MAX = 128;
    private static final int SLOW_KEY_BYTES_MAX = 64;

    private MemberLook() {}

    static void describe(ActivityRecord record, Member member, LookActivityResponse.Builder response) {
        response.setSlowMillis(TimeUnit.NANOSECONDS.toMillis(record.slowNanos()))
                .setSlowTotal(record.owners().stream()
                        .mapToLong(OwnerRecord::slowTotal)
                        .sum())
                .setCountedSeconds(TimeUnit.MILLISECONDS.toSeconds(record.periodMillis()));
        List<Timestamps> batches = member.metrics().writeLatencyMetrics.slowBatches();
        record.owners().stream()
                .flatMap(owner -> owner.slow().stream())
                .sorted(Comparator.comparingLong(SlowCall::endedMillis).reversed())
                .limit(OwnerRecord.SLOW_MAX)
                .forEach(each -> response.addSlow(message(each, batches)));
        addHotKeys(record, response);
        addSubscribers(record, response);
    }

    private static void addSubscribers(ActivityRecord record, LookActivityResponse.Builder response) {
        Predicate<ClientSnapshot.Use> isSubscription = use -> use.open() > 0
                && use.name().type() == UseType.FOLLOW
                && use.name().kind().equals(NameKind.SERVICE);
        List<ServiceSubscriber> all = new ArrayList<>();
        for (OwnerRecord owner : record.owners()) {
            record.clientsOf(owner, isSubscription).forEach(client -> {
                for (ClientSnapshot.Use use : client.uses()) {
                    response.setSubscribersTotal(response.getSubscribersTotal() + use.open());
                    var subscriber = ServiceSubscriber.newBuilder()
                            .setService(use.name().name() + (use.name().isPrefix() ? "*" : ""))
                            .setClient(client.id().address())
                            .setUser(client.id().user())
                            .setSinceMillis(use.firstMillis());
                    all.addAll(Collections.nCopies(Math.min(use.open(), SUBSCRIBERS_MAX), subscriber.build()));
                }
            });
        }
        all.stream()
                .sorted(Comparator.comparing(ServiceSubscriber::getService))
                .limit(SUBSCRIBERS_MAX)
                .forEach(response::addSubscribers);
    }

    /// The requests for one key.
    private record Counts(long all, long writes) {
        Counts plus(Counts other) {
            return new Counts(all + other.all, writes + other.writes);
        }
    }

    private static void addHotKeys(ActivityRecord record, LookActivityResponse.Builder response) {
        Map<Bytes, Counts> keys = new HashMap<>();
        for (OwnerRecord owner : record.owners()) {
            record.clientsOf(owner, use -> use.recent() > 0 && use.name().kind().equals(NameKind.KEY))
                    .flatMap(client -> client.uses().stream())
                    .forEach(use -> {
                        response.setCounted(response.getCounted() + use.recent());
                        long writes = use.name().type().isWrite() ? use.recent() : 0;
                        if (!use.isSummary()) {
                            keys.merge(use.name().name(), new Counts(use.recent(), writes), Counts::plus);
                        }
                    });
        }
        keys.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingLong(Counts::all).reversed()))
                .limit(HOT_MAX)
                .forEach(each -> response.addHot(HotKey.newBuilder()
                        .setKey(cut(each.getKey(), HOT_KEY_BYTES_MAX))
                        .setRequests(each.getValue().all)
                        .setWritesPercent((int) (100 * each.getValue().writes / each.getValue().all))));
    }

    private static ByteString cut(Bytes name, int bytesMax) {
        return ByteString.copyFrom(name.array(), 0, Math.min(name.length(), bytesMax));
    }

    private static SlowRequest message(SlowCall call, List<Timestamps> batches) {
        var message = SlowRequest.newBuilder()
                .setAtMillis(call.endedMillis())
                .setCall(call.operation())
                .setUser(call.client().user())
                .setTookMicros(call.tookNanos() / 1_000)
                .setStatus(call.error().isEmpty() ? "OK" : call.error());
        if (call.name() instanceof ReportedName name) {
            message.setKey(cut(name.name(), SLOW_KEY_BYTES_MAX))
                    .setIsPrefix(name.isPrefix()
                            || call.hasMoreNames()
                            || name.name().length() > SLOW_KEY_BYTES_MAX);
        }
        Timestamps batch = call.slowestBatchAmong(batches);
        if (batch != null) {
            message.setQueuedMicros((batch.addressedNanos() - batch.arrivedNanos()) / 1_000)
                    .setCommittedMicros((batch.committedNanos() - batch.addressedNanos()) / 1_000)
                    .setAppliedMicros((batch.answeredNanos() - batch.committedNanos()) / 1_000);
        }
        return message.build();
    }
}
