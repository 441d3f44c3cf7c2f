package io.althing.server.console;

import io.althing.format.json.JsonRecords;
import io.althing.node.Member.MemberView;
import io.althing.node.transport.MemberInfoRequest.Topic;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.expansion.JsonText;
import io.althing.server.traffic.TrafficReport;
import io.althing.server.traffic.TrafficReport.LeaderChange;
import io.althing.server.traffic.TrafficReport.Use;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Adds up the traffic statistics of all members for `/ui/protocols` and `/ui/clients`, which
/// docs/reference/console.md describes. The methods block, so call them on virtual threads.
final class ClusterTraffic {
    private static final Duration FRESH = Duration.ofMillis(500);

    /// The request rate is the average over this many seconds.
    private static final int RATE_SECONDS = 5;

    private final ClusterOverview overview;
    private final InstantSource clock;
    private final SharedResult<String> protocols = new SharedResult<>(FRESH, this::collectProtocols);
    private final SharedResult<String> clients = new SharedResult<>(FRESH, this::collectClients);

    /// The last report of each member, by member id. It is kept so that the totals do not drop when
    /// a member stops responding. Only the thread that computes [#protocols] uses this map.
    private final Map<Long, Received> reports = new HashMap<>();

    private record Received(TrafficReport report, long atNanos) {}

    /// One member's part of the traffic of one protocol.
    ///
    /// @param ageSeconds the age of the member's report. Its per-second counts must be shifted by
    ///     this many seconds to line up with those of other members
    private record Share(MemberView member, boolean isSilent, long ageSeconds, Use use) {}

    record Port(String member, boolean isSilent, List<String> addresses, int connections) {}

    record Sum(
            String name,
            List<Port> members,
            int connections,
            double requestsPerSecond,
            long requests,
            long errors,
            List<Long> recentRequests,
            List<Long> recentErrors) {}

    record Protocols(long now, List<Sum> protocols, List<LeaderChange> leaderChanges, List<String> silent) {}

    record ClientsOfMember(String member, List<TrafficReport.Client> clients) {}

    ClusterTraffic(ClusterOverview overview, InstantSource clock) {
        this.overview = overview;
        this.clock = clock;
    }

    String protocols() {
        return protocols.get();
    }

    String clients() {
        return clients.get();
    }

    private String collectClients() {
        Map<Long, String> answers = overview.fromAll(Topic.CLIENTS);
        return JsonRecords.write(Map.of(
                "members",
                overview.members().stream()
                        .filter(each -> answers.containsKey(each.id()))
                        .map(each -> new ClientsOfMember(
                                ClusterOverview.nameOf(each),
                                List.of(JsonRecords.<TrafficReport.Client[]>parse(
                                        JsonText.ofLimited(answers.getOrDefault(each.id(), "[]")),
                                        TrafficReport.Client[].class))))
                        .toList()));
    }

    private String collectProtocols() {
        Map<Long, String> answers = overview.fromAll(Topic.TRAFFIC);
        List<MemberView> members = overview.members();
        long nowNanos = System.nanoTime();
        answers.forEach((id, json) -> reports.put(
                id, new Received(JsonRecords.parse(JsonText.ofLimited(json), TrafficReport.class), nowNanos)));
        reports.keySet().retainAll(members.stream().map(MemberView::id).toList());

        List<Share> shares = new ArrayList<>();
        Map<Long, LeaderChange> changes = new TreeMap<>();
        for (MemberView member : members) {
            if (reports.get(member.id()) instanceof Received(var report, long atNanos)) {
                long ageSeconds = Duration.ofNanos(nowNanos - atNanos).toSeconds();
                boolean isSilent = !answers.containsKey(member.id());
                report.protocols().forEach(use -> shares.add(new Share(member, isSilent, ageSeconds, use)));
                report.leaderChanges()
                        .forEach(each -> changes.merge(
                                each.term(), each, (one, other) -> one.atMillis() <= other.atMillis() ? one : other));
            }
        }
        var names = new TreeSet<String>();
        ProtocolModules.installed().stream().map(ProtocolModule::name).forEach(names::add);
        shares.forEach(each -> names.add(each.use.name()));
        return JsonRecords.write(new Protocols(
                clock.millis(),
                names.stream()
                        .map(name -> sum(
                                name,
                                shares.stream()
                                        .filter(each -> each.use.name().equals(name))
                                        .toList()))
                        .toList(),
                List.copyOf(changes.values()),
                members.stream()
                        .filter(each -> !answers.containsKey(each.id()))
                        .map(ClusterOverview::nameOf)
                        .toList()));
    }

    private static Sum sum(String name, List<Share> shares) {
        List<Port> ports = shares.stream()
                .map(each -> new Port(
                        ClusterOverview.nameOf(each.member),
                        each.isSilent,
                        addresses(each.member, each.use.addresses()),
                        each.isSilent ? 0 : each.use.connections()))
                .sorted(Comparator.comparing(Port::member))
                .toList();
        List<Long> requests = recent(shares, Use::recentRequests);
        return new Sum(
                name,
                ports,
                ports.stream().mapToInt(Port::connections).sum(),
                requests.reversed().stream()
                                .limit(RATE_SECONDS)
                                .mapToDouble(Long::doubleValue)
                                .sum()
                        / RATE_SECONDS,
                shares.stream().mapToLong(each -> each.use.requests()).sum(),
                shares.stream().mapToLong(each -> each.use.errors()).sum(),
                requests,
                recent(shares, Use::recentErrors));
    }

    private static List<Long> recent(List<Share> shares, Function<Use, List<Long>> counts) {
        return IntStream.range(0, TrafficReport.RECENT_SECONDS)
                .mapToObj(second -> shares.stream()
                        .filter(each -> second + each.ageSeconds
                                < counts.apply(each.use).size())
                        .mapToLong(each -> counts.apply(each.use).get((int) (second + each.ageSeconds)))
                        .sum())
                .toList();
    }

    /// Returns the addresses at which clients can reach a protocol on a member. A wildcard address
    /// such as `0.0.0.0` is replaced with the host that the member advertises.
    private static List<String> addresses(MemberView member, List<String> own) {
        if (own.isEmpty()) {
            return member.clientUrls();
        }
        return member.clientUrls().stream()
                .flatMap(url -> Stream.ofNullable(URI.create(url).getHost()))
                .findFirst()
                .map(host -> own.stream()
                        .map(url -> url.replace("//0.0.0.0:", "//" + host + ":").replace("//[::]:", "//" + host + ":"))
                        .toList())
                .orElse(own);
    }
}
