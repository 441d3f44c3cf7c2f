package io.althing.platform.activity;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reports what one request or stream is about, and how it ends. Thread-safe.
///
/// The names are recorded when the request ends, so that a request without the permission does not
/// count as a use. The server begins and ends the requests of HTTP and gRPC. Other protocols call
/// [ClientActivity#begin], and then one of [#end], [#fail] and [#refuse]. Only the first of these
/// calls has an effect.
public final class RequestActivity {
    /// Records nothing.
    public static final RequestActivity NONE = new RequestActivity(ClientActivity.NONE, "", "", "", "", 0);

    private final ClientActivity client;
    private final String protocol;
    private final String address;
    private final long beganNanos;

    @GuardedBy("this")
    private String user;

    @GuardedBy("this")
    private String operation;

    @GuardedBy("this")
    private String application = "";

    @GuardedBy("this")
    private String library = "";

    @GuardedBy("this")
    private List<ReportedName> names = List.of();

    @GuardedBy("this")
    private @Nullable ReportedName firstName;

    @GuardedBy("this")
    private List<OpenUse> open = List.of();

    @GuardedBy("this")
    private int openCleanedAt = 16;

    @GuardedBy("this")
    private boolean waits;

    @GuardedBy("this")
    private boolean isPoll;

    @GuardedBy("this")
    private boolean isStream;

    @GuardedBy("this")
    private boolean hasEnded;

    RequestActivity(
            ClientActivity client, String protocol, String address, String user, String operation, long beganNanos) {
        this.client = client;
        this.protocol = protocol;
        this.address = address;
        this.user = user;
        this.operation = operation;
        this.hasEnded = client.all == null;
        this.beganNanos = beganNanos;
    }

    /// Returns the reporter of this request's connection.
    public ClientActivity client() {
        return client;
    }

    /// Sets the user of this request.
    public synchronized void user(Caller caller) {
        user = Objects.requireNonNullElse(caller.user(), "");
    }

    /// Sets the method, command or route. It must contain no names and no secrets.
    public synchronized void operation(String text) {
        operation = text;
    }

    /// Sets the application for this request only. An empty text or null changes nothing.
    public synchronized void application(@Nullable String name) {
        application = name == null || name.isEmpty() ? application : ClientId.printable(name);
    }

    /// Sets the library for this request only. An empty text or null changes nothing.
    public synchronized void library(@Nullable String text) {
        library = text == null || text.isEmpty() ? library : ClientId.printable(text);
    }

    public void read(NameKind kind, Bytes name) {
        uses(UseType.READ, kind, name, false);
    }

    public void read(NameKind kind, String name) {
        read(kind, Bytes.utf8(name));
    }

    public void write(NameKind kind, Bytes name) {
        uses(UseType.WRITE, kind, name, false);
    }

    public void write(NameKind kind, String name) {
        write(kind, Bytes.utf8(name));
    }

    /// Reports one of the names of this request.
    ///
    /// @param isPrefix whether the request concerns names that begin with `name`
    public synchronized void uses(UseType type, NameKind kind, Bytes name, boolean isPrefix) {
        if (hasEnded) {
            return;
        }
        var reported = ReportedName.of(type, kind, name, isPrefix);
        firstName = firstName == null ? reported : firstName;
        if (isStream) {
            count(List.of(reported), nanoTime(), client.nowMillis());
        } else if (names.isEmpty()) {
            names = List.of(reported);
        } else {
            names = names.size() == 1 ? new ArrayList<>(names) : names;
            names.add(reported);
        }
    }

    /// Begins a use that lasts until it is closed, or until this request ends.
    @CanIgnoreReturnValue
    public synchronized OpenUse open(UseType type, NameKind kind, Bytes name, boolean isPrefix) {
        if (hasEnded) {
            return OpenUse.NONE;
        }
        var reported = ReportedName.of(type, kind, name, isPrefix);
        firstName = firstName == null ? reported : firstName;
        OpenUse use = client.open(id(), reported);
        if (use.isOpen()) {
            open = open.isEmpty() ? new ArrayList<>() : open;
            if (open.size() >= openCleanedAt) {
                // A stream can open and close uses without end.
                open.removeIf(each -> !each.isOpen());
                openCleanedAt = 16 + 2 * open.size();
            }
            open.add(use);
        }
        return use;
    }

    /// Reports a long poll. Its client follows the name until ten seconds after the response, so
    /// that it also does between two polls.
    public synchronized void polls(NameKind kind, Bytes name, boolean isPrefix) {
        waits = true;
        isPoll = true;
        open(UseType.FOLLOW, kind, name, isPrefix);
    }

    /// Works like [#polls(NameKind, Bytes, boolean)].
    public void polls(NameKind kind, String name, boolean isPrefix) {
        polls(kind, Bytes.utf8(name), isPrefix);
    }

    /// Marks this request as one that waits on purpose. It never counts as slow.
    public synchronized void waits() {
        waits = true;
    }

    /// Marks this request as a stream without a fixed end. Its names are then recorded at once, each
    /// as a request of its own. So report a name only after its permission was checked.
    public synchronized void becomeStream() {
        waits = true;
        isStream = true;
        if (!names.isEmpty()) {
            count(names, nanoTime(), client.nowMillis());
            names = List.of();
        }
    }

    /// Ends this request with a normal response. A missing key is one too.
    public void end() {
        end("", false);
    }

    /// Ends a request that only checks whether the member responds. Its names are no use, and its
    /// refusal would be no error.
    public synchronized void endAsProbe() {
        names = List.of();
        end();
    }

    /// Ends this request with an error. Its names still count as used.
    ///
    /// @param error the protocol's code of the error, without names or other details
    public void fail(String error) {
        end(error, false);
    }

    /// Ends this request because its client lacks a login or a permission. Its names do not count as
    /// used.
    ///
    /// @param error as for [#fail]
    public void refuse(String error) {
        end(error, true);
    }

    private synchronized void end(String error, boolean isRefused) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        long nowNanos = nanoTime();
        long nowMillis = client.nowMillis();
        ClientRecord record = count(isRefused ? List.of() : names, nowNanos, nowMillis);
        if (!open.isEmpty()) {
            OpenUse.End end = isRefused ? OpenUse.End.REFUSED : isPoll ? OpenUse.End.POLLED : OpenUse.End.CLOSED;
            open.forEach(each -> each.end(end));
            if (names.isEmpty() && !isRefused) {
                record.rates.count(false);
            }
        }
        if (!error.isEmpty()) {
            record.countError(ClientId.printable(operation), ClientId.printable(error), firstName, nowMillis);
            record.owner.trimIfFull();
        }
        long tookNanos = nowNanos - beganNanos;
        if (!waits && tookNanos >= Objects.requireNonNull(client.all).slowNanos()) {
            record.owner.add(new SlowCall(
                    record.id,
                    ClientId.printable(operation),
                    firstName,
                    names.size() > 1,
                    nowMillis,
                    beganNanos,
                    tookNanos,
                    ClientId.printable(error)));
        }
        names = List.of();
        open = List.of();
    }

    @CanIgnoreReturnValue
    @GuardedBy("this")
    private ClientRecord count(List<ReportedName> used, long nowNanos, long nowMillis) {
        int minute = Objects.requireNonNull(client.all).minuteAt(nowNanos);
        ClientId id = id();
        ClientRecord record = client.recordOf(id);
        while (!record.count(used, minute, nowMillis)) {
            record = client.recordOf(id);
        }
        if (!used.isEmpty()) {
            boolean isWrite = false;
            for (int i = 0; i < used.size(); i++) {
                isWrite |= used.get(i).type().isWrite();
            }
            record.rates.count(isWrite);
        }
        record.owner.trimIfFull();
        return record;
    }

    @GuardedBy("this")
    private ClientId id() {
        return new ClientId(
                protocol,
                user,
                application.isEmpty() ? client.application() : application,
                address,
                library.isEmpty() ? client.library() : library);
    }

    private long nanoTime() {
        return Objects.requireNonNull(client.all).nanoTime.getAsLong();
    }
}
