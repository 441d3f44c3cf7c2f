package io.althing.server.console;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.node.Member;
import io.althing.node.metrics.ArchiveMetrics;
import io.althing.node.metrics.ElectionMetrics;
import io.althing.node.metrics.Histogram;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.server.telemetry.AlthingMetrics;
import io.althing.store.StoreView;
import io.althing.store.data.StoreSize;
import java.util.Locale;
import java.util.Map;

/// Builds the status of this member as JSON, for its own console and for the consoles of other
/// members.
public final class MemberOverview {
    private final Member member;
    private final NettyPeerNetwork network;
    private final long startedNanos = System.nanoTime();

    public MemberOverview(Member member, NettyPeerNetwork network) {
        this.member = member;
        this.network = network;
    }

    public ObjectNode status() {
        Member.MemberStatus status = member.status();
        NodeMetrics nodeMetrics = member.metrics();
        ObjectNode out = JsonTrees.object()
                .put("id", Long.toHexString(status.memberId()))
                .put("name", status.name())
                .put("role", status.role().name().toLowerCase(Locale.ROOT))
                .put("isLearner", status.isLearner())
                .put("leader", status.leaderId() == 0 ? "" : Long.toHexString(status.leaderId()))
                .put("term", status.term())
                .put("lastIndex", status.lastIndex())
                .put("commitIndex", status.commitIndex())
                .put("appliedIndex", status.appliedIndex())
                .put("revision", status.revision())
                .put("stateHash", Long.toHexString(status.stateHash()))
                .put("electionTimeoutMillis", status.electionTimeoutMillis())
                .put("pendingWrites", member.pendingWrites())
                .put("upSeconds", (System.nanoTime() - startedNanos) / 1_000_000_000L)
                .put("nowMillis", System.currentTimeMillis());
        store(out, member.store());
        campaigns(out, nodeMetrics.elections);
        out.set("links", links(nodeMetrics));
        if (nodeMetrics.backup.isOn) {
            out.set("backup", backup(nodeMetrics.backup));
        }
        return out;
    }

    private static ObjectNode backup(ArchiveMetrics backup) {
        return JsonTrees.object()
                .put("restorableMillis", backup.lastSuccessMillis)
                .put("fullMillis", backup.lastFullBackupMillis)
                .put("archivedIndex", backup.archivedIndex)
                .put("failures", backup.failures.sum())
                .put("isEncrypted", backup.isEncrypted);
    }

    private static void store(ObjectNode out, StoreView store) {
        StoreSize size = store.size();
        out.put("keys", size.keys());
        out.put("liveBytes", size.liveBytes());
        out.put("fileBytes", size.fileBytes());
        out.put("compactedRevision", store.compactedRevision());
        ArrayNode alarms = out.putArray("alarms");
        store.alarms().forEach(memberAlarm -> {
            alarms.addObject()
                    .put("member", Long.toHexString(memberAlarm.memberId()))
                    .put("kind", AlthingMetrics.alarmName(memberAlarm.kind()));
        });
    }

    private static void campaigns(ObjectNode out, ElectionMetrics electionMetrics) {
        out.put("preVotes", electionMetrics.preVotes.sum());
        out.put("votes", electionMetrics.votes.sum());
        out.put("won", electionMetrics.won.sum());
    }

    /// Returns the state of the connection to each peer. Only a leader reports round-trip times and
    /// lags, because only a leader sends heartbeats.
    private ArrayNode links(NodeMetrics nodeMetrics) {
        Map<?, Histogram> roundTrips = nodeMetrics.roundTrips();
        Map<?, Long> lags = nodeMetrics.lags();
        ArrayNode links = JsonTrees.array();
        for (NettyPeerNetwork.ConnectionState link : network.connectionStates()) {
            if (!link.type().equals("control")) {
                continue;
            }
            ObjectNode each = JsonTrees.object()
                    .put("to", Long.toHexString(link.peer().value()))
                    .put("isConnected", link.isConnected())
                    .put("queued", link.queuedMessages());
            Histogram times = roundTrips.get(link.peer());
            if (times != null) {
                Histogram.Values values = times.values();
                each.put("roundTrips", values.count());
                each.put("roundTripSeconds", values.sum());
            }
            Long lag = lags.get(link.peer());
            if (lag != null) {
                each.put("lag", lag);
            }
            links.add(each);
        }
        return links;
    }
}
