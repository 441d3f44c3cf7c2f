package io.althing.client.rpc;

import io.althing.client.log.OutageLog;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Selects the member for each request. One member is preferred until a request to it fails, or
/// until it reports that it warms up or stops. So a client normally has one connection.
final class MemberSelector {
    /// The idle time before a keepalive ping. It must be at least twice the servers' minimum
    /// interval: etcd and Althing close connections that ping more often than every 5 s.
    private static final long PING_AFTER_SECONDS = 10;

    private static final long PING_TIMEOUT_SECONDS = 5;
    private static final long CLOSE_SECONDS = 2;

    /// The response trailer in which Althing's own services report the leader's client addresses.
    static final Metadata.Key<String> LEADER = Metadata.Key.of("althing-leader", Metadata.ASCII_STRING_MARSHALLER);

    /// The response trailer with which a member reports that it warms up or stops.
    static final Metadata.Key<String> AVOID = Metadata.Key.of("althing-avoid", Metadata.ASCII_STRING_MARSHALLER);

    /// How long a search for a better member counts as running. A new client waits that long.
    private static final long SEARCH_MILLIS = 250;

    private static final int NONE = -1;

    /// The leader, as reported by another member.
    ///
    /// @param urls its addresses for clients, separated by commas
    /// @param at its index among the members, or `NONE` if it is not among the endpoints
    private record Leader(String urls, int at) {}

    /// Selects the members for the attempts of a request.
    interface Route {
        /// Returns the next member to try, or null if all have been tried. Adds it to `tried`.
        @Nullable
        MemberChannel next(BitSet tried);
    }

    private final List<MemberChannel> all;
    private final AtomicInteger preferred;
    private final AtomicInteger sought = new AtomicInteger();
    private final OutageLog outages;

    /// A short-lived client reports its failures to its caller, and a closed client causes them itself.
    private volatile boolean logsOutages;

    private volatile Leader leader = new Leader("", NONE);

    /// Completes when the latest search for a better member has succeeded or timed out.
    private volatile CompletableFuture<Boolean> search = CompletableFuture.completedFuture(true);

    MemberSelector(ClientSettings clientSettings) {
        this.all = clientSettings.endpoints().stream()
                .map(endpoint -> new MemberChannel(endpoint, channel(endpoint, clientSettings)))
                .toList();
        this.preferred = new AtomicInteger(ThreadLocalRandom.current().nextInt(all.size()));
        this.outages = new OutageLog(all.size(), () -> failures().collect(Collectors.joining(", ")));
        this.logsOutages = !clientSettings.isShortLived();
    }

    private static ManagedChannel channel(URI endpoint, ClientSettings clientSettings) {
        boolean isWeb = clientSettings.isShortLived() && endpoint.getScheme().equals("http");
        return isWeb
                ? new WebChannel(
                        endpoint,
                        clientSettings.answerBytesMax(),
                        clientSettings.applicationHeader(),
                        () -> transport(endpoint, clientSettings))
                : transport(endpoint, clientSettings);
    }

    private static ManagedChannel transport(URI endpoint, ClientSettings clientSettings) {
        boolean isTls =
                endpoint.getScheme().equals("https") || endpoint.getScheme().equals("unixs");
        ChannelCredentials credentials = isTls ? clientSettings.credentials() : InsecureChannelCredentials.create();
        ManagedChannelBuilder<?> builder = UnixSocketChannels.isFor(endpoint)
                ? UnixSocketChannels.builder(endpoint, credentials, NameResolverRegistry.getDefaultRegistry())
                : Grpc.newChannelBuilderForAddress(endpoint.getHost(), endpoint.getPort(), credentials);
        String authority = clientSettings.authority();
        if (authority != null) {
            builder.overrideAuthority(authority);
        }
        // Runs callbacks on the network thread: they only complete futures, and the user's code runs
        // elsewhere.
        return builder.directExecutor()
                .userAgent(ClientSettings.library())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(clientSettings.applicationHeader()))
                .offloadExecutor(MemberSelector::resolve)
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(clientSettings.answerBytesMax())
                .keepAliveTime(PING_AFTER_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /// Runs a blocking name resolution on a new thread. gRPC's default executor is avoided, because
    /// creating it takes longer than a request.
    static void resolve(Runnable task) {
        Thread thread = new Thread(task, "althing-resolver");
        thread.setDaemon(true);
        thread.start();
    }

    int count() {
        return all.size();
    }

    /// Returns the leader for the first attempt of a request. Falls back to [#next] for later
    /// attempts, and if the leader is unknown or has failed recently.
    @Nullable
    MemberChannel nextAtLeader(BitSet tried) {
        return nextAt(leader.at, tried);
    }

    /// Returns a route like [#nextAtLeader] to the member that is now known as the leader. Once
    /// that member has failed, the route never seeks it again.
    Route toPresentLeader() {
        AtomicInteger present = new AtomicInteger(leader.at);
        return tried ->
                nextAt(present.updateAndGet(at -> at != NONE && all.get(at).isSought() ? at : NONE), tried);
    }

    private @Nullable MemberChannel nextAt(int at, BitSet tried) {
        if (at == NONE || !tried.isEmpty() || !all.get(at).isSought()) {
            return next(tried);
        }
        tried.set(at);
        return all.get(at);
    }

    /// Returns the member for a stream that only the leader serves. While the leader is unknown,
    /// this is each member in turn.
    MemberChannel nextForLeaderStream() {
        int at = leader.at;
        if (at != NONE && !all.get(at).isSuspect()) {
            return all.get(at);
        }
        return all.get(Math.floorMod(sought.getAndIncrement(), all.size()));
    }

    /// Stores the leader's addresses for clients, as reported by a member.
    void leaderIs(String urls) {
        if (leader.urls.equals(urls)) {
            return;
        }
        int at = NONE;
        for (String url : urls.split(",")) {
            for (int i = 0; i < all.size() && at == NONE; i++) {
                at = all.get(i).isAt(url) ? i : NONE;
            }
        }
        leader = new Leader(urls, at);
    }

    /// Returns the next member to try, or null if all have been tried. Adds it to `tried`.
    @Nullable
    MemberChannel next(BitSet tried) {
        int first = preferred.get();
        MemberChannel memberChannel = all.get(first);
        if (tried.isEmpty() && !memberChannel.isSuspect()) {
            tried.set(first);
            return memberChannel;
        }
        int fallback = -1;
        for (int i = 0; i < all.size(); i++) {
            int at = (first + i) % all.size();
            if (!tried.get(at)) {
                if (!all.get(at).isSuspect()) {
                    tried.set(at);
                    preferred.compareAndSet(first, at);
                    return all.get(at);
                }
                fallback = fallback < 0 ? at : fallback;
            }
        }
        if (fallback < 0) {
            return null;
        }
        tried.set(fallback);
        return all.get(fallback);
    }

    /// Records that a request failed because of this member, so that later requests go to another.
    void failed(MemberChannel memberChannel, Status why) {
        memberChannel.failed(why);
        int at = all.indexOf(memberChannel);
        preferred.compareAndSet(at, (at + 1) % all.size());
        if (logsOutages) {
            outages.failed(at);
        }
    }

    /// Records that a member has responded, even if it has refused the request.
    void answered(MemberChannel memberChannel) {
        memberChannel.answered();
        outages.answered();
    }

    /// Handles the report of a member that it warms up or stops. The client connects to the other
    /// members, and prefers one of them only once that has succeeded. So no request waits for a
    /// member that cannot be reached. A short-lived client stays where it is.
    void avoid(MemberChannel avoided) {
        avoided.avoid();
        int at = preferred.get();
        if (!all.get(at).equals(avoided) || !search.isDone() || avoided.channel() instanceof WebChannel) {
            return;
        }
        List<MemberChannel> others = all.stream()
                .filter(each -> each.isSubstitute() && !(each.channel() instanceof WebChannel))
                .collect(Collectors.toList());
        if (others.isEmpty()) {
            return;
        }
        // Otherwise all clients would choose the same member.
        Collections.shuffle(others, ThreadLocalRandom.current());
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        search = found.completeOnTimeout(false, SEARCH_MILLIS, TimeUnit.MILLISECONDS);
        for (MemberChannel other : others) {
            other.connect(() -> {
                preferred.compareAndSet(at, all.indexOf(other));
                found.complete(true);
            });
        }
    }

    /// Returns a future that completes when no search for a better member is running.
    CompletableFuture<Boolean> search() {
        return search;
    }

    /// Connects to the preferred member now if its last connection failed. gRPC's own next attempt
    /// can be seconds away, and until then each call fails at once.
    void reconnectPreferred() {
        all.get(preferred.get()).channel().resetConnectBackoff();
    }

    /// Whether all endpoints refuse connections.
    boolean isEveryEndpointRefusing() {
        return all.stream().allMatch(MemberChannel::isRefusing);
    }

    /// Whether a member has ever responded to this client.
    boolean hasAnyAnswered() {
        return all.stream().anyMatch(MemberChannel::hasAnswered);
    }

    List<MemberHealth> health() {
        MemberChannel first = all.get(preferred.get());
        return all.stream()
                .map(memberChannel -> memberChannel.health(memberChannel.equals(first)))
                .toList();
    }

    Stream<String> failures() {
        return all.stream().map(MemberChannel::toString);
    }

    void close() {
        logsOutages = false;
        all.forEach(memberChannel -> memberChannel.channel().shutdownNow());
        boolean isInterrupted = Thread.interrupted();
        for (MemberChannel memberChannel : all) {
            try {
                memberChannel.channel().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
