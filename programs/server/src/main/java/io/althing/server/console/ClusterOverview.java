package io.althing.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonRecords;
import io.althing.format.json.JsonTrees;
import io.althing.node.Member;
import io.althing.node.environment.Peer;
import io.althing.node.transport.MemberInfoRequest;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.node.transport.PeerQueryClient;
import io.althing.platform.address.MemberPorts;
import io.althing.platform.concurrent.Background;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.scope.ScopedThreads;
import io.althing.server.telemetry.MetricsPage;
import io.althing.server.traffic.ProtocolTraffic;
import io.althing.store.StoreView;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the status of all members for the console. It requests the status from each member, and
/// remembers when each member last responded. Requests are sent only on demand, for example while a
/// console is open.
///
/// The methods block, so call them on virtual threads.
public final class ClusterOverview implements AutoCloseable {
    /// The timeout for a status request. A member that does not respond in this time is shown as
    /// silent.
    private static final Duration OVERVIEW_TIMEOUT = Duration.ofMillis(800);

    /// The timeout for requests to all members that have larger responses, such as metrics.
    private static final Duration ALL_TIMEOUT = Duration.ofSeconds(2);

    /// The timeout for a request to a single member.
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(5);

    /// How long the collected status is reused for all consoles.
    private static final Duration FRESH = Duration.ofMillis(200);

    private static final int REASON_CHARS_MAX = 200;

    private final Member member;
    private final MemberOverview memberOverview;
    private final Function<MemberInfoRequest.Topic, String> own;
    private final long clusterId;
    private final Supplier<PeerQueryClient> calls;
    private final InstantSource clock;
    private final Map<Long, LastContact> lastContacts = new ConcurrentHashMap<>();

    private final SharedResult<ObjectNode> picture = new SharedResult<>(FRESH, this::collect);

    private final ScheduledExecutorService sampler =
            ScopedThreads.timers("history of the metrics", Thread.ofVirtual().factory());

    /// The ports of this member; null until they are open.
    private volatile @Nullable MemberPorts ports;

    /// The client for requests to other members. The first request creates it.
    @GuardedBy("this")
    private @Nullable PeerQueryClient call;

    /// When a member last responded, and since when it has been silent. Both times are in
    /// milliseconds since 1970.
    ///
    /// @param answeredMillis the time of the last response; 0 if there has been none
    /// @param silentMillis the time of the first failed request after that response; 0 if no
    ///     request has failed since
    private record LastContact(long answeredMillis, long silentMillis) {
        static final LastContact NONE = new LastContact(0, 0);
    }

    /// Creates the overview, and registers this member to answer the same requests from other
    /// members.
    ///
    /// @param activity supplies the recent activity of this member as JSON
    public ClusterOverview(
            Member member,
            NettyPeerNetwork network,
            MetricsPage metrics,
            Supplier<String> activity,
            ProtocolTraffic traffic,
            InstantSource clock) {
        this.member = member;
        this.clusterId = network.identity().clusterId();
        this.calls = network::newQueryClient;
        this.clock = clock;
        this.memberOverview = new MemberOverview(member, network);
        var history = new MetricsHistory(metrics, System::nanoTime);
        long periodMillis = MetricsHistory.PERIOD.toMillis();
        Background.scheduleWithFixedDelay(sampler, history::sample, periodMillis, periodMillis, TimeUnit.MILLISECONDS);
        this.own = topic -> switch (topic) {
            case STATUS -> JsonTrees.write(memberOverview.status());
            case METRICS -> metrics.text();
            case HISTORY -> history.text();
            case ACTIVITY -> activity.get();
            case TRAFFIC -> JsonRecords.write(traffic.report());
            case CLIENTS -> JsonRecords.write(traffic.clients());
            case PORTS -> ports == null ? "" : JsonRecords.write(ports);
        };
        network.memberInfoSource(own);
    }

    /// Returns the status of all members as JSON. The field `now` is always the time of this call,
    /// even if the rest is cached, because `ctl doctor` uses it to compare the members' clocks.
    String current() {
        ObjectNode copy = picture().deepCopy();
        copy.put("now", clock.millis());
        return JsonTrees.write(copy);
    }

    /// Returns the status of all members. The object is shared, so the caller must not modify it.
    ObjectNode picture() {
        return picture.get();
    }

    List<Member.MemberView> members() {
        return member.members();
    }

    boolean isAuthOn() {
        return member.store().auth().isEnabled();
    }

    /// Returns the name of a member, or its hexadecimal id if it has never started and therefore
    /// has no name.
    static String nameOf(Member.MemberView view) {
        return view.name().isEmpty() ? Long.toHexString(view.id()) : view.name();
    }

    /// Requests information from all members in parallel, and returns the responses by member id.
    /// Members that do not respond in time are omitted.
    Map<Long, String> fromAll(MemberInfoRequest.Topic topic) {
        Map<Long, String> answers = new ConcurrentHashMap<>();
        forEachAtOnce(member.members(), view -> {
            try {
                boolean isOwn = view.id() == member.status().memberId();
                answers.put(view.id(), isOwn ? own.apply(topic) : ask(view.peerUrls(), topic, ALL_TIMEOUT));
            } catch (IOException _) {
                // Ignored here, because the member's entry in the overview already shows why it does not respond.
            }
        });
        return answers;
    }

    private static void forEachAtOnce(List<Member.MemberView> views, Consumer<Member.MemberView> task) {
        try (var threads = ScopedThreads.virtual("overview of the cluster")) {
            views.forEach(view -> threads.execute(() -> task.accept(view)));
        }
    }

    /// Requests information from one member, which may be this member.
    ///
    /// @throws IOException if the member is unknown or does not respond; the message has the reason
    String fromMember(long memberId, MemberInfoRequest.Topic topic) throws IOException {
        if (memberId == member.status().memberId()) {
            return own.apply(topic);
        }
        for (Member.MemberView view : member.members()) {
            if (view.id() == memberId) {
                return ask(view.peerUrls(), topic, MEMBER_TIMEOUT);
            }
        }
        throw new IOException("no member has the id " + Long.toHexString(memberId));
    }

    /// Sets the ports that this member reports to the others.
    public void report(MemberPorts opened) {
        ports = opened;
    }

    /// Requests the ports of another member.
    ///
    /// @throws IOException if the member does not respond, is still starting, or is too old
    public MemberPorts portsOf(long memberId) throws IOException {
        String json = fromMember(memberId, MemberInfoRequest.Topic.PORTS);
        if (json.isEmpty()) {
            throw new IOException("it is still starting");
        }
        try {
            return JsonRecords.parse(JsonText.ofLimited(json), MemberPorts.class);
        } catch (InvalidJsonException e) {
            throw new IOException("its ports are not valid JSON", e);
        }
    }

    private ObjectNode collect() {
        List<Member.MemberView> views = member.members();
        Map<Long, ObjectNode> collected = new ConcurrentHashMap<>();
        forEachAtOnce(views, view -> collected.put(view.id(), collect(view)));
        ArrayNode members = JsonTrees.array();
        for (Member.MemberView view : views) {
            ObjectNode each = collected.get(view.id());
            members.add(each == null ? memberInfo(view) : each);
        }
        lastContacts.keySet().removeIf(id -> views.stream().noneMatch(view -> view.id() == id));
        return JsonTrees.object()
                .put("cluster", Long.toHexString(clusterId))
                .put("self", Long.toHexString(member.status().memberId()))
                .<ObjectNode>set("inUse", JsonTrees.array(inUse(member.store())))
                .set("members", members);
    }

    /// Returns the features and other parts of the cluster that have data. The console folds the pages
    /// of all others away. The public metrics reveal the same.
    private static List<String> inUse(StoreView store) {
        List<String> names = new ArrayList<>();
        store.usage().all().stream().filter(each -> each.rows() > 0).forEach(each -> names.add(each.name()));
        if (store.leaseCount() > 0) {
            names.add("leases");
        }
        if (!store.sites().isPrimary() || !store.sites().own().standbys().isEmpty()) {
            names.add("standby");
        }
        return names;
    }

    private ObjectNode collect(Member.MemberView view) {
        ObjectNode out = memberInfo(view);
        LastContact lastContact = lastContacts.getOrDefault(view.id(), LastContact.NONE);
        long beganNanos = System.nanoTime();
        try {
            out.set("status", status(view));
            out.put("answerMicros", (System.nanoTime() - beganNanos) / 1_000);
            lastContact = new LastContact(clock.millis(), 0);
        } catch (IOException e) {
            // Remove the name of the system call, with which Netty begins the message.
            String reason = String.valueOf(e.getMessage()).replaceFirst("^\\w+\\(\\.\\.\\) failed.*?: ", "");
            out.put("error", reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason);
            lastContact = new LastContact(
                    lastContact.answeredMillis,
                    lastContact.silentMillis == 0 ? clock.millis() : lastContact.silentMillis);
        }
        lastContacts.put(view.id(), lastContact);
        out.put("answeredMillis", lastContact.answeredMillis);
        out.put("silentMillis", lastContact.silentMillis);
        return out;
    }

    private static ObjectNode memberInfo(Member.MemberView view) {
        ObjectNode out = JsonTrees.object()
                .put("id", Long.toHexString(view.id()))
                .put("name", view.name())
                .put("isLearner", view.isLearner());
        out.set("peerUrls", JsonTrees.array(view.peerUrls()));
        out.set("clientUrls", JsonTrees.array(view.clientUrls()));
        return out;
    }

    private ObjectNode status(Member.MemberView view) throws IOException {
        if (view.id() == member.status().memberId()) {
            return memberOverview.status();
        }
        try {
            JsonNode response = JsonText.ofLimited(
                            ask(view.peerUrls(), MemberInfoRequest.Topic.STATUS, OVERVIEW_TIMEOUT))
                    .tree();
            if (response.isObject()) {
                return JsonTrees.asObject(response);
            }
            // A member sends an empty response until its start is complete.
            throw new IOException(response.isNull() ? "it is still starting" : "its status is not a JSON object");
        } catch (InvalidJsonException e) {
            throw new IOException("its status is not valid JSON", e);
        }
    }

    private String ask(List<String> peerUrls, MemberInfoRequest.Topic topic, Duration timeout) throws IOException {
        return ask(peerUrls, where -> call().ask(where, new MemberInfoRequest(clusterId, topic), timeout));
    }

    /// Requests another member's part of a view of who uses what.
    ///
    /// @throws IOException if the member does not respond; the message has the reason
    public String viewOf(Member.MemberView other, String query, Duration timeout) throws IOException {
        var request = new MemberInfoRequest.ViewQuery(clusterId, query);
        return ask(other.peerUrls(), where -> call().ask(where, request, timeout));
    }

    private interface Question {
        String ask(Peer.Endpoint where) throws IOException;
    }

    private static String ask(List<String> peerUrls, Question question) throws IOException {
        @Nullable IOException failed = null;
        for (String url : peerUrls) {
            try {
                return question.ask(Peer.Endpoint.of(url));
            } catch (IOException e) {
                failed = e;
            }
        }
        throw failed == null ? new IOException("it has no known address yet") : failed;
    }

    private synchronized PeerQueryClient call() {
        if (call == null) {
            call = calls.get();
        }
        return call;
    }

    @Override
    public synchronized void close() {
        sampler.shutdown();
        if (call != null) {
            call.close();
        }
    }
}
