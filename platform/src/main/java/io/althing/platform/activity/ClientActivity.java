package io.althing.platform.activity;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports who is at the other end of one connection, and what the connection holds. Thread-safe.
///
/// The server sets the protocol and the address, and `ClientMeter.admit` sets the user. A protocol
/// adds the application and the library if its clients send them:
///
/// ```java
/// client.application(name);
/// RequestActivity request = client.begin("GET");
/// request.read(NameKind.REDIS_KEY, key);
/// request.end();
/// ```
public final class ClientActivity {
    /// Records nothing.
    public static final ClientActivity NONE = new ClientActivity(null);

    /// The record of the last request, with the revision of the users and roles that chose its team.
    private record Resolved(ClientRecord record, long authRevision) {}

    final @Nullable ActivityRecord all;

    volatile String protocol = "";
    volatile String address = "";
    volatile String user = "";
    private volatile String application = "";
    private volatile String library = "";
    private volatile String applicationOfHeader = "";
    private volatile String libraryOfHeader = "";
    private volatile @Nullable Object origin;
    private volatile @Nullable Resolved last;

    @GuardedBy("this")
    private final Set<OpenUse> open = new HashSet<>(0);

    /// The uses that [#start] has begun.
    @GuardedBy("this")
    private final Map<ReportedName, OpenUse> started = new HashMap<>(0);

    /// One use for each type and kind, which stands for the uses that did not fit into the memory.
    @GuardedBy("this")
    private final Set<ReportedName> overflows = new HashSet<>(0);

    @GuardedBy("this")
    private boolean isClosed;

    ClientActivity(@Nullable ActivityRecord all) {
        this.all = all;
    }

    /// Sets the protocol and the IP address for the following requests. The server calls this.
    public void arrivesBy(String protocolName, String clientAddress) {
        protocol = protocolName;
        address = clientAddress;
    }

    /// Sets what the headers of HTTP or gRPC say about the following requests. The server calls this.
    ///
    /// @param from identifies where the headers come from; see [#hasHeadersOf]
    public void sentHeaders(@Nullable Object from, @Nullable String applicationHeader, @Nullable String userAgent) {
        applicationOfHeader = ClientId.printable(decoded(applicationHeader));
        libraryOfHeader = ClientId.printable(userAgent);
        origin = from;
    }

    /// Headers have only ASCII, so other characters are percent-encoded.
    private static @Nullable String decoded(@Nullable String header) {
        try {
            return header == null || header.indexOf('%') < 0
                    ? header
                    : URLDecoder.decode(header.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return header;
        }
    }

    /// Returns whether [#sentHeaders] was last called with this very object, so that a call need not
    /// parse the headers again.
    @SuppressWarnings("ReferenceEquality") // Equal addresses can be different clients behind a proxy.
    public boolean hasHeadersOf(Object from) {
        return origin == from;
    }

    /// Sets the user of the following requests.
    public void user(Caller caller) {
        user = Objects.requireNonNullElse(caller.user(), "");
    }

    /// Sets the name that the client gives itself. An empty text or null changes nothing.
    public void application(@Nullable String name) {
        if (name != null && !name.isEmpty()) {
            boolean isFirst = application.isEmpty();
            application = ClientId.printable(name);
            if (isFirst) {
                renameOpenUses();
            }
        }
    }

    /// Sets the name and version of the client's library. An empty text or null changes nothing.
    public void library(@Nullable String text) {
        if (text != null && !text.isEmpty()) {
            boolean isFirst = library.isEmpty();
            library = ClientId.printable(text);
            if (isFirst) {
                renameOpenUses();
            }
        }
    }

    /// Moves the open uses to the client's new id. Only the first name causes this, so that a client
    /// cannot repeat the work at will.
    private synchronized void renameOpenUses() {
        for (OpenUse use : open) {
            ClientId old = use.clientId();
            use.moveTo(new ClientId(old.protocol(), old.user(), application(), old.address(), library()));
        }
    }

    String application() {
        return application.isEmpty() ? applicationOfHeader : application;
    }

    String library() {
        return library.isEmpty() ? libraryOfHeader : library;
    }

    /// Begins a request of the connection's current user. The caller must end it.
    ///
    /// @param operation the method, command or route. It must contain no names and no secrets
    public RequestActivity begin(String operation) {
        return all == null ? RequestActivity.NONE : begin(operation, all.nanoTime.getAsLong());
    }

    /// Works like [#begin(String)] for a request that arrived earlier.
    ///
    /// @param arrivedNanos the value of [System#nanoTime] at its arrival
    public RequestActivity begin(String operation, long arrivedNanos) {
        return all == null
                ? RequestActivity.NONE
                : new RequestActivity(this, protocol, address, user, operation, arrivedNanos);
    }

    /// Begins a request on a connection that several users can share. The request has no user until
    /// [RequestActivity#user] is called. The server calls this for HTTP.
    public RequestActivity beginAnonymous(String operation) {
        return beginAnonymous(protocol, operation);
    }

    /// Works like [#beginAnonymous(String)] for gRPC, where protocols share a connection too.
    public RequestActivity beginAnonymous(String protocolName, String operation) {
        return all == null
                ? RequestActivity.NONE
                : new RequestActivity(this, protocolName, address, "", operation, all.nanoTime.getAsLong());
    }

    /// Begins a use that lasts until it is closed, or until the connection closes.
    @CanIgnoreReturnValue
    public OpenUse open(UseType type, NameKind kind, Bytes name, boolean isPrefix) {
        var id = new ClientId(protocol, user, application(), address, library());
        return open(id, ReportedName.of(type, kind, name, isPrefix));
    }

    /// Works like [#open], but does nothing if the same use was already started. [#stop] ends it.
    public synchronized void start(UseType type, NameKind kind, Bytes name, boolean isPrefix) {
        var key = ReportedName.of(type, kind, name, isPrefix);
        if (!started.containsKey(key) && open(type, kind, name, isPrefix) instanceof OpenUse use && use.isOpen()) {
            started.put(key, use);
        }
    }

    /// Ends a use that [#start] has begun, if there is one.
    public synchronized void stop(UseType type, NameKind kind, Bytes name, boolean isPrefix) {
        if (started.remove(ReportedName.of(type, kind, name, isPrefix)) instanceof OpenUse use) {
            use.close();
        }
    }

    /// Ends all open uses of this connection.
    public synchronized void stopAll() {
        List.copyOf(open).forEach(OpenUse::close);
        started.clear();
        overflows.clear();
    }

    /// Records that the connection has closed. The server calls this.
    public synchronized void close() {
        isClosed = true;
        stopAll();
    }

    synchronized OpenUse open(ClientId id, ReportedName name) {
        if (all == null || isClosed) {
            return OpenUse.NONE;
        }
        long bytes = OpenUse.BYTES + name.name().length();
        OwnerRecord payer = recordOf(id).owner;
        boolean fits = payer.reserveOpen(bytes);
        if (!fits && !overflows.add(new ReportedName(name.type(), name.kind(), Bytes.EMPTY, true))) {
            return OpenUse.NONE;
        }
        var use = new OpenUse(this, name, fits ? payer : null);
        use.moveTo(id);
        open.add(use);
        // The use that stands for an overflow ends only with the connection.
        return fits ? use : OpenUse.NONE;
    }

    synchronized boolean has(OpenUse use) {
        return open.contains(use);
    }

    synchronized void end(OpenUse use, OpenUse.End end) {
        if (open.remove(use)) {
            use.release(end);
        }
    }

    int minute() {
        return Objects.requireNonNull(all).minuteAt(all.nanoTime.getAsLong());
    }

    long nowMillis() {
        return Objects.requireNonNull(all).clock.millis();
    }

    ClientRecord recordOf(ClientId id) {
        long revision = Objects.requireNonNull(all).authRevision();
        Resolved known = last;
        if (known == null
                || known.authRevision != revision
                || known.record.isDropped()
                || !known.record.id.equals(id)) {
            known = new Resolved(all.recordOf(id), revision);
            last = known;
        }
        return known.record;
    }
}
