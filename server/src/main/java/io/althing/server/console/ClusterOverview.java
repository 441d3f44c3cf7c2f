package io.althing.server.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.althing.node.Member;
import io.althing.node.environment.Peer;
import io.althing.node.transport.MemberInfoRequest;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.node.transport.PeerQueryClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The status of all members, requested from each of them, with the time of the last response.
/// Requests are only sent while a console is open.
///
/// Methods block; call them on virtual threads.
public final class ClusterOverview implements AutoCloseable {
    /// A member that does not respond in this time is shown as silent.
    private static final Duration OVERVIEW_TIMEOUT = Duration.ofMillis(800);

    /// A request to a single member may take longer.
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(5);

    /// Consoles share a result for this time.
    private static final long FRESH_NANOS = Duration.ofMillis(200).toNanos();

    private static final int REASON_CHARS_MAX = 200;

    private final Member member;
    private final MemberOverview memberOverview;
    private final Function<MemberInfoRequest.Topic, String> own;
    private final long clusterId;
    private final Supplier<PeerQueryClient> calls;
    private final InstantSource clock;
    private final Map<Long, LastContact> lastContacts = new ConcurrentHashMap<>();

    /// Guards the fields below: one thread sends requests, the others wait for its result.
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable JsonObject last;
    private long lastNanos;

    /// Created by the first request; guarded by this object.
    private @Nullable PeerQueryClient call;

    /// @param answeredMillis when the member last responded, in ms since 1970; 0 for never
    /// @param silentMillis the time of the first request since then without a response; 0 for none
    private record LastContact(long answeredMillis, long silentMillis) {
        static final LastContact NONE = new LastContact(0, 0);
    }

    /// Also makes this member respond to such requests of others.
    ///
    /// @param metrics the text of this member's metrics page
    /// @param activity recent activity of this member, in JSON
    public static ClusterOverview of(
            Member member,
            NettyPeerNetwork network,
            Supplier<String> metrics,
            Supplier<String> activity,
            InstantSource clock) {
        MemberOverview memberOverview = new MemberOverview(member, network);
        Function<MemberInfoRequest.Topic, String> own = topic -> switch (topic) {
            case STATUS -> memberOverview.status().toString();
            case METRICS -> metrics.get();
            case ACTIVITY -> activity.get();
        };
        network.memberInfoSource(own);
        return new ClusterOverview(member, memberOverview, own, network, clock);
    }

    private ClusterOverview(
            Member member,
            MemberOverview memberOverview,
            Function<MemberInfoRequest.Topic, String> own,
            NettyPeerNetwork network,
            InstantSource clock) {
        this.member = member;
        this.memberOverview = memberOverview;
        this.own = own;
        this.clusterId = network.identity().clusterId();
        this.calls = network::newQueryClient;
        this.clock = clock;
    }

    /// The current status, in JSON. `now` is the time of this call, also if the rest is a shared result: `ctl doctor`
    /// compares the members' clocks by it.
    String current() {
        lock.lock();
        try {
            if (last == null || System.nanoTime() - lastNanos > FRESH_NANOS) {
                last = collect();
                lastNanos = System.nanoTime();
            }
            last.addProperty("now", clock.millis());
            return last.toString();
        } finally {
            lock.unlock();
        }
    }

    /// Requests information from any member.
    ///
    /// @throws IOException if the member does not respond; the message has the reason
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

    private JsonObject collect() {
        List<Member.MemberView> views = member.members();
        Map<Long, JsonObject> collected = new ConcurrentHashMap<>();
        Map<Long, Thread> asking = new HashMap<>();
        for (Member.MemberView view : views) {
            asking.put(
                    view.id(),
                    Thread.ofVirtual().name("cluster-overview").start(() -> collected.put(view.id(), collect(view))));
        }
        JsonArray members = new JsonArray();
        for (Member.MemberView view : views) {
            try {
                asking.getOrDefault(view.id(), Thread.currentThread()).join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            JsonObject each = collected.get(view.id());
            members.add(each == null ? memberInfo(view) : each);
        }
        lastContacts.keySet().removeIf(id -> views.stream().noneMatch(view -> view.id() == id));
        JsonObject picture = new JsonObject();
        picture.addProperty("cluster", Long.toHexString(clusterId));
        picture.addProperty("self", Long.toHexString(member.status().memberId()));
        picture.add("members", members);
        return picture;
    }

    private JsonObject collect(Member.MemberView view) {
        JsonObject out = memberInfo(view);
        LastContact lastContact = lastContacts.getOrDefault(view.id(), LastContact.NONE);
        long beganNanos = System.nanoTime();
        try {
            out.add("status", status(view));
            out.addProperty("answerMicros", (System.nanoTime() - beganNanos) / 1_000);
            lastContact = new LastContact(clock.millis(), 0);
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            out.addProperty(
                    "error", reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason);
            lastContact = new LastContact(
                    lastContact.answeredMillis,
                    lastContact.silentMillis == 0 ? clock.millis() : lastContact.silentMillis);
        }
        lastContacts.put(view.id(), lastContact);
        out.addProperty("answeredMillis", lastContact.answeredMillis);
        out.addProperty("silentMillis", lastContact.silentMillis);
        return out;
    }

    private static JsonObject memberInfo(Member.MemberView view) {
        JsonObject out = new JsonObject();
        out.addProperty("id", Long.toHexString(view.id()));
        out.addProperty("name", view.name());
        out.addProperty("isLearner", view.isLearner());
        out.add("peerUrls", texts(view.peerUrls()));
        out.add("clientUrls", texts(view.clientUrls()));
        return out;
    }

    private static JsonArray texts(List<String> all) {
        JsonArray array = new JsonArray();
        all.forEach(array::add);
        return array;
    }

    private JsonObject status(Member.MemberView view) throws IOException {
        if (view.id() == member.status().memberId()) {
            return memberOverview.status();
        }
        try {
            JsonElement told =
                    JsonParser.parseString(ask(view.peerUrls(), MemberInfoRequest.Topic.STATUS, OVERVIEW_TIMEOUT));
            if (told.isJsonObject()) {
                return told.getAsJsonObject();
            }
            throw new IOException("its status is not a JSON object");
        } catch (JsonParseException e) {
            throw new IOException("its status is not valid JSON", e);
        }
    }

    private String ask(List<String> peerUrls, MemberInfoRequest.Topic topic, Duration patience) throws IOException {
        @Nullable IOException failed = null;
        for (String url : peerUrls) {
            try {
                return call().ask(Peer.Endpoint.of(url), new MemberInfoRequest(clusterId, topic), patience);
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
        if (call != null) {
            call.close();
        }
    }
}
