package io.althing.server.address;

import io.althing.node.Member;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.AdvertiseRule;
import io.althing.platform.address.MemberPorts;
import io.althing.platform.concurrent.Background;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Keeps [Addresses] informed about the other members. It requests a member's ports whenever a new
/// connection to that member exists, because ports and settings change only with a restart. The
/// ports of a member that is down stay known.
///
/// All fields belong to the timer's thread.
public final class PeerPorts {
    private static final long CHECK_MILLIS = 250;

    /// After this many failed requests, the next ones wait longer. A member of version 1.1 never
    /// responds.
    private static final int QUICK_ATTEMPTS = 40;

    private static final int SLOW_CHECKS = 120;

    /// Requests the ports of a member. It blocks.
    public interface Source {
        MemberPorts portsOf(long member) throws IOException;
    }

    private final ProtocolContext context;
    private final NettyPeerNetwork network;
    private final Source source;
    private final Map<Long, MemberPorts> ports = new HashMap<>();

    /// For each member, how many connections it had accepted when it last told its ports.
    private final Map<Long, Long> connectsAtResponse = new HashMap<>();

    /// For each member, the number of checks since its ports became outdated.
    private final Map<Long, Integer> outdatedChecks = new HashMap<>();

    private final Set<Long> pending = new HashSet<>();

    private PeerPorts(ProtocolContext context, NettyPeerNetwork network, Source source) {
        this.context = context;
        this.network = network;
        this.source = source;
    }

    /// Starts the checks. They end when the context is closed.
    static void start(ProtocolContext context, NettyPeerNetwork network, Source source) {
        var peers = new PeerPorts(context, network, source);
        Background.scheduleWithFixedDelay(context.timers(), peers::check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        List<Long> members =
                context.member().members().stream().map(Member.MemberView::id).toList();
        List.of(ports, connectsAtResponse, outdatedChecks)
                .forEach(each -> each.keySet().retainAll(members));
        var traffic = network.traffic();
        for (MemberId peer : network.connectedPeers()) {
            long id = peer.value();
            long connects =
                    traffic.containsKey(peer) ? traffic.get(peer).connected.sum() : 0;
            if (members.contains(id) && connectsAtResponse.getOrDefault(id, -1L) != connects && !pending.contains(id)) {
                int checks = outdatedChecks.merge(id, 1, Integer::sum);
                if (checks <= QUICK_ATTEMPTS || checks % SLOW_CHECKS == 0) {
                    pending.add(id);
                    Background.executeUnlessStopped(context.blockingExecutor(), () -> request(id, connects));
                }
            }
        }
        publish();
    }

    private void request(long member, long connects) {
        try {
            MemberPorts response = source.portsOf(member);
            // Reject rules that this version cannot parse here, where the failure affects only that member.
            response.advertise().forEach(AdvertiseRule::parse);
            response.publishedAt().forEach(AdvertiseRule::parse);
            Background.executeUnlessStopped(context.timers(), () -> {
                ports.put(member, response);
                connectsAtResponse.put(member, connects);
                outdatedChecks.remove(member);
                publish();
            });
        } catch (IOException | IllegalArgumentException _) {
            // The member is still starting, or has another version. Its addresses are guessed meanwhile.
        } finally {
            Background.executeUnlessStopped(context.timers(), () -> pending.remove(member));
        }
    }

    private void publish() {
        Set<Long> serving = network.connectedPeers().stream()
                .map(MemberId::value)
                .filter(id -> !context.member().condition().warmth().isPeerAvoided(id))
                .collect(Collectors.toSet());
        Addresses.of(context).setOthers(ports, serving);
    }
}
