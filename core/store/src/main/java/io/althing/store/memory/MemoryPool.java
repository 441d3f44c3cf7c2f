package io.althing.store.memory;

import io.althing.store.auth.Caller;
import io.althing.store.share.FairShares;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A limited amount of memory, from which users take [MemoryLease]s. Thread-safe, and without
/// locks.
///
/// A lease or a user is *large* if it holds more than 1/32 of the pool. These rules keep memory
/// free for the others:
///
/// - A large lease may grow until the pool, or its class, is 3/4 full.
/// - The other leases of a large user may grow until the pool, or its class, is 7/8 full.
/// - 1/32 of a class is kept for each of its pools, whatever the other pools hold.
///
/// For example, in a pool of 64 MiB, the last 8 MiB go only to users who hold at most 2 MiB.
public final class MemoryPool {
    private static final int SMALL_PART = 32;

    /// How full a pool may become, in eighths.
    private static final int FOR_LARGE_LEASES = 6;

    private static final int FOR_LARGE_USERS = 7;
    private static final int FOR_ALL = 8;

    /// Users who hold nothing are forgotten when a pool knows more users than this.
    private static final int IDLE_USERS_MAX = 1_024;

    private final HeapShare share;
    private final @Nullable MemoryPool parent;
    private final List<MemoryPool> children = new ArrayList<>();
    private final AtomicLong leased = new AtomicLong();
    private final Map<String, AtomicLong> users = new ConcurrentHashMap<>();
    private final LongAdder refusals = new LongAdder();
    private volatile int usersMax = IDLE_USERS_MAX;
    private volatile LongSupplier measured = () -> 0;
    private volatile UnaryOperator<String> payers = UnaryOperator.identity();
    private volatile long bytesMax;
    private volatile long leaseBytesMax = Long.MAX_VALUE;

    MemoryPool(HeapShare share, @Nullable MemoryPool parent, long bytesMax) {
        this.share = share;
        this.parent = parent;
        this.bytesMax = bytesMax;
        if (parent != null) {
            parent.children.add(this);
        }
    }

    /// Opens an empty lease for a caller. All callers without a user count as one user.
    public MemoryLease open(Caller caller) {
        return open(Objects.requireNonNullElse(caller.user(), ""));
    }

    /// Opens an empty lease. Close it when its memory is free again.
    ///
    /// @param user the name of the user, or another name for the client if the user is not known
    public MemoryLease open(String user) {
        return new MemoryLease(this, payerOf(user));
    }

    /// Returns the name under which a user's share of this member is counted. All users of a team
    /// have the same name here, so that a team gains no share by adding users.
    public String payerOf(String user) {
        return user.isEmpty() ? user : payers.apply(user);
    }

    void chargeUsersTo(UnaryOperator<String> payerOfUser) {
        payers = payerOfUser;
    }

    /// Lowers the limits of this pool, as an operator's settings require.
    ///
    /// @param leaseBytesMax the most that one lease may reserve
    public MemoryPool limit(long bytesMax, long leaseBytesMax) {
        this.bytesMax = Math.min(this.bytesMax, bytesMax);
        this.leaseBytesMax = leaseBytesMax;
        return this;
    }

    /// Counts memory whose owner already knows its size, such as a cache. The owner must keep it
    /// within [#capacityBytes]. The function must be cheap, and replaces an earlier one.
    public void measure(LongSupplier heldBytes) {
        measured = heldBytes;
    }

    public HeapShare share() {
        return share;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long heldBytes() {
        long bytes = leased.get() + measured.getAsLong();
        for (int i = 0; i < children.size(); i++) {
            bytes += children.get(i).heldBytes();
        }
        return bytes;
    }

    /// Returns how much this pool may hold now. That is less than [#bytesMax] while the other pools
    /// of its class hold much.
    public long capacityBytes() {
        return capacityBytes(FOR_ALL);
    }

    /// Returns how often this pool, or the pools of this class, have refused memory.
    public long refusals() {
        return refusals.sum()
                + children.stream().mapToLong(MemoryPool::refusals).sum();
    }

    /// Counts a refusal. Leases do this themselves.
    public void countRefusal() {
        refusals.increment();
    }

    private long capacityBytes(int eighths) {
        long own = bytesMax / FOR_ALL * eighths;
        if (parent == null) {
            return own;
        }
        long keptBytes = parent.bytesMax / SMALL_PART;
        long left = parent.bytesMax / FOR_ALL * eighths;
        for (int i = 0; i < parent.children.size(); i++) {
            MemoryPool other = parent.children.get(i);
            left -= other == this ? 0 : Math.max(keptBytes, other.heldBytes());
        }
        return Math.min(own, Math.max(left, keptBytes / FOR_ALL * eighths));
    }

    /// Returns whether a lease of this size is refused even if the pool is empty.
    boolean neverFits(long leaseBytes) {
        return leaseBytes > leaseBytesMax || leaseBytes > bytesMax / FOR_ALL * FOR_LARGE_LEASES;
    }

    /// Returns how much more fits into the pool if a lease and its user then hold the given
    /// amounts. The result is negative if the pool holds too much.
    long freeBytes(long leaseBytes, long userBytes) {
        int forUser = FairShares.isLarge(bytesMax, userBytes) ? FOR_LARGE_USERS : FOR_ALL;
        int eighths = FairShares.isLarge(bytesMax, leaseBytes) ? FOR_LARGE_LEASES : forUser;
        return capacityBytes(eighths) - heldBytes();
    }

    void add(long bytes) {
        leased.addAndGet(bytes);
    }

    /// Returns the counter for the bytes of all leases of a user.
    AtomicLong account(String user) {
        AtomicLong known = users.get(user);
        if (known != null) {
            return known;
        }
        if (users.size() >= usersMax) {
            users.values().removeIf(bytes -> bytes.get() == 0);
            usersMax = IDLE_USERS_MAX + 2 * users.size();
        }
        return users.computeIfAbsent(user, _ -> new AtomicLong());
    }
}
