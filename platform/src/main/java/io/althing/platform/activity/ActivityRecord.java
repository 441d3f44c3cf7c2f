package io.althing.platform.activity;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Records who uses what at one member. It counts every request, without sampling, and keeps the
/// counts in memory only. Thread-safe.
///
/// Each team has an [OwnerRecord] with a fixed share of the memory. The clients without a team share
/// one, which has at least a quarter of the memory.
public final class ActivityRecord {
    /// A larger record would only give the garbage collector more work.
    private static final long BYTES_MAX = 64 << 20;

    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    final InstantSource clock;
    final LongSupplier nanoTime;

    private final Supplier<AuthState> auth;
    private final long bytesMax;
    private final long slowNanos;
    private final long startedNanos;
    private final long startedMillis;
    private final Map<String, OwnerRecord> owners = new ConcurrentHashMap<>();
    private final Map<String, ProtocolRates> rates = new ConcurrentSkipListMap<>();

    /// The revision of the users and roles for which the shares were computed.
    private long sharedRevision;

    private volatile boolean isSinceCreation;

    /// @param slowAfter a request that takes at least this long counts as slow
    public ActivityRecord(
            Supplier<AuthState> auth, long bytesMax, Duration slowAfter, InstantSource clock, LongSupplier nanoTime) {
        this.auth = auth;
        this.bytesMax = Math.min(bytesMax, BYTES_MAX);
        this.slowNanos = slowAfter.toNanos();
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.startedNanos = nanoTime.getAsLong();
        this.startedMillis = clock.millis();
    }

    /// Creates the reporter for a client. The server does this for each connection, so a protocol
    /// needs it only for datagrams.
    public ClientActivity connect(String protocol, String address) {
        var client = new ClientActivity(this);
        client.arrivesBy(protocol, address);
        return client;
    }

    public long slowNanos() {
        return slowNanos;
    }

    /// Returns when this record began, in milliseconds since 1970.
    public long startedMillis() {
        return startedMillis;
    }

    /// Sets whether this member is creating its cluster. If so, no activity precedes this record.
    public void setSinceCreation(boolean isSinceCreation) {
        this.isSinceCreation = isSinceCreation;
    }

    /// Returns whether this record began with the creation of the cluster.
    public boolean isSinceCreation() {
        return isSinceCreation;
    }

    public long nowMillis() {
        return clock.millis();
    }

    /// Returns the period of the recent counts: the current minute and the minute before, but at
    /// least a second.
    public long periodMillis() {
        long nanos = nanoTime.getAsLong() - startedNanos;
        long periodNanos = nanos < MINUTE_NANOS ? nanos : MINUTE_NANOS + nanos % MINUTE_NANOS;
        return Math.max(TimeUnit.NANOSECONDS.toMillis(periodNanos), 1_000);
    }

    /// Returns the number of whole minutes from the start of this record to a monotonic time.
    int minuteAt(long nanos) {
        return (int) ((nanos - startedNanos) / MINUTE_NANOS);
    }

    /// Returns the memory that the record holds.
    public long bytes() {
        return owners.values().stream().mapToLong(OwnerRecord::bytes).sum();
    }

    /// Returns the counts of the protocols that have served a request, sorted by name.
    public Map<String, ProtocolRates> rates() {
        return Collections.unmodifiableMap(rates);
    }

    public List<OwnerRecord> owners() {
        return List.copyOf(owners.values());
    }

    /// Copies the clients of an owner, one at a time as the stream is read.
    ///
    /// @param isWanted selects the names to copy. It runs under a lock, and must be cheap
    public Stream<ClientSnapshot> clientsOf(OwnerRecord owner, Predicate<ClientSnapshot.Use> isWanted) {
        int minute = minuteAt(nanoTime.getAsLong());
        long nowMillis = clock.millis();
        return owner.clients.values().stream().map(each -> each.snapshot(isWanted, minute, nowMillis));
    }

    long authRevision() {
        return auth.get().revision();
    }

    ClientRecord recordOf(ClientId id) {
        AuthState state = auth.get();
        String payer = state.payerOf(id.user());
        String team = state.hasTeams() && !payer.equals(id.user()) ? payer.substring(0, payer.indexOf(':')) : "";
        OwnerRecord owner = owners.computeIfAbsent(team, _ -> new OwnerRecord(team, shareOf(team, state)));
        ProtocolRates ofProtocol = rates.computeIfAbsent(id.protocol(), _ -> new ProtocolRates());
        return owner.clients.computeIfAbsent(id, _ -> new ClientRecord(id, owner, ofProtocol, clock.millis()));
    }

    private long shareOf(String team, AuthState state) {
        int teams = state.hasTeams() ? state.teams().all().size() : 0;
        long withoutTeam = Math.max(bytesMax / (teams + 1), bytesMax / 4);
        return team.isEmpty() ? withoutTeam : (bytesMax - withoutTeam) / Math.max(teams, 1);
    }

    /// Adapts the shares to the current teams, and forgets deleted teams. Call this method once a
    /// second, from one thread at a time.
    public void updateShares() {
        AuthState state = auth.get();
        if (state.revision() != sharedRevision) {
            sharedRevision = state.revision();
            owners.values().forEach(owner -> {
                boolean exists = owner.team.isEmpty() || state.teams().exists(new Team(owner.team));
                owner.resize(exists ? shareOf(owner.team, state) : 0);
                if (!exists) {
                    owners.remove(owner.team);
                }
            });
        }
    }
}
