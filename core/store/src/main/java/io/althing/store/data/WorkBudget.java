package io.althing.store.data;

import static io.althing.store.data.Limit.Unit.BYTES;

import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts the work of a command or a read, and ends it with [Exceeded] at a limit. For one thread.
///
/// Keyspaces and codecs charge their work by themselves. A state machine charges what it computes with
/// [#step]. All members must charge the same, so a charge never depends on a cache or on what is
/// published. A charge comes before its work.
///
/// Each command has a small budget of its own, which no other command can use up. It takes the rest
/// from its log entry, where one user gets at most two thirds.
public final class WorkBudget {
    @Limit(of = "steps of one request, such as 10 for each key that it deletes")
    public static final long STEPS_MAX = 10_000_000;

    @Limit(of = "stored data that one request reads to make its changes", unit = BYTES)
    public static final long READ_BYTES_MAX = 128L << 20;

    @Limit(of = "data that one request writes besides its own content", unit = BYTES)
    public static final long WRITTEN_BYTES_MAX = 32L << 20;

    @Limit(of = "keys attached to one lease or session, with the rows of features")
    public static final int LEASE_KEYS_MAX = 200_000;

    @Limit(of = "data of one feature attached to one lease or session", unit = BYTES)
    public static final long LEASE_BYTES_MAX = 64L << 20;

    private static final int LOOKUP_STEPS = 4;
    private static final int LOAD_STEPS = 20;
    private static final int PUT_STEPS = 20;
    private static final int DELETE_STEPS = 10;
    private static final int KEY_BYTES_PER_STEP = 128;

    /// A read stops no other client's writes, so it may do the work of several commands.
    private static final int COMMANDS_PER_READ = 4;

    private static final int STEPS = 0;
    private static final int READ = 1;
    private static final int WRITTEN = 2;
    private static final long[] MAX = {STEPS_MAX, READ_BYTES_MAX, WRITTEN_BYTES_MAX};
    private static final long[] OWN = {5_000, 32 << 10, 16 << 10};
    private static final long[] OWN_PER_REQUEST_BYTE = {1, 4, 2};
    private static final long[] NOTHING = {0, 0, 0};

    /// Counts nothing, so all threads can share it.
    public static final WorkBudget NONE = new WorkBudget();

    /// The limit that was reached.
    public enum Excess {
        STEPS,
        READ_BYTES,
        WRITTEN_BYTES,
        LEASE,
        /// Earlier commands of the log entry have used what this one needs.
        ENTRY
    }

    /// Ends the work. The store takes back the changes of the command: do not catch it.
    public static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Excess excess;

        Exceeded(Excess excess) {
            super("over budget: " + excess, null, false, false);
            this.excess = excess;
        }

        public Excess excess() {
            return excess;
        }
    }

    private final long[] used = new long[MAX.length];
    private final long[] own = new long[MAX.length];
    private final long[] shared = new long[MAX.length];

    /// What was used in [#withoutLimit].
    private final long[] exempt = new long[MAX.length];

    /// What the earlier commands of this entry have used beyond their own budgets.
    private final long[] takenFromEntry = new long[MAX.length];

    private final TreeMap<String, long[]> takenByUsers = new TreeMap<>();
    private long entryBytes;
    private String user = "";

    private boolean isEnforced;
    private @Nullable Excess excess;

    /// Returns the budget of one read.
    public static WorkBudget forRead() {
        return forRead(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /// Returns the budget of one read, with lower limits.
    public static WorkBudget forRead(long stepsMax, long bytesMax) {
        var budget = new WorkBudget();
        budget.begin("", 0);
        Arrays.setAll(budget.own, i -> (COMMANDS_PER_READ - 1) * MAX[i]);
        budget.own[STEPS] = Math.min(budget.own[STEPS], stepsMax - STEPS_MAX);
        budget.own[READ] = Math.min(budget.own[READ], bytesMax - READ_BYTES_MAX);
        return budget;
    }

    /// Charges computation. A step takes about 0.1 µs, such as the comparison of two short texts.
    public void step(long count) {
        charge(STEPS, count);
    }

    /// Charges bytes that are read or copied from the state.
    public void read(long bytes) {
        charge(READ, bytes);
    }

    /// Charges bytes that are written to the state.
    public void write(long bytes) {
        charge(WRITTEN, bytes);
    }

    /// Charges a key that is searched or listed.
    public void lookUp(int keyBytes) {
        step(LOOKUP_STEPS + keyBytes / KEY_BYTES_PER_STEP);
    }

    /// Charges a value, whether or not a cache has it.
    public void load(int valueBytes, boolean isOnDisk) {
        step(isOnDisk ? LOAD_STEPS : 0);
        read(valueBytes);
    }

    /// Charges a key that is put, without its bytes.
    public void put() {
        step(PUT_STEPS);
    }

    /// Charges keys that are deleted.
    public void delete(int count) {
        step((long) DELETE_STEPS * count);
    }

    private void charge(int kind, long amount) {
        if (this == NONE) {
            return;
        }
        long counted = used[kind] - exempt[kind] + amount;
        if (counted > own[kind] + shared[kind] && isEnforced) {
            throw exceeded(counted > own[kind] + MAX[kind] ? Excess.values()[kind] : Excess.ENTRY);
        }
        used[kind] += amount;
    }

    /// Returns the exception that refuses the command. It is refused even if the exception is caught.
    public Exceeded exceeded(Excess reached) {
        excess = reached;
        return new Exceeded(reached);
    }

    /// Returns whether work that can continue in a later entry should stop now: a quarter of the budget
    /// is used. Do the first piece of the work without asking, so that it always makes progress.
    public boolean isSpent() {
        boolean isSpent = excess != null;
        for (int i = 0; i < MAX.length; i++) {
            isSpent |= used[i] > (own[i] + shared[i]) / 4;
        }
        return isSpent;
    }

    /// Returns whether a limit refuses the command now.
    public boolean isEnforced() {
        return isEnforced;
    }

    /// Runs work whose size was limited when it was built up, such as the end of a session, and that must
    /// be possible at any size. The limits apply only if the entry has used twice a command's budget.
    public void withoutLimit(Runnable work) {
        boolean isEntryFull = false;
        for (int i = 0; i < MAX.length; i++) {
            isEntryFull |= takenFromEntry[i] + used[i] >= 2 * MAX[i];
        }
        if (!isEnforced || isEntryFull) {
            work.run();
            return;
        }
        long[] before = used.clone();
        isEnforced = false;
        try {
            work.run();
        } finally {
            isEnforced = true;
            Arrays.setAll(exempt, i -> exempt[i] + used[i] - before[i]);
        }
    }

    /// For the store: begins a log entry.
    public void beginEntry() {
        Arrays.fill(takenFromEntry, 0);
        takenByUsers.clear();
        entryBytes = 0;
    }

    /// For the store: begins a command.
    ///
    /// @param caller the name of its user; empty if it has none
    /// @param requestBytes the size of its requests to state machine modules
    public void begin(String caller, long requestBytes) {
        long[] ofUser = takenByUsers.getOrDefault(caller, NOTHING);
        for (int i = 0; i < MAX.length; i++) {
            used[i] = 0;
            exempt[i] = 0;
            own[i] = OWN[i] + OWN_PER_REQUEST_BYTE[i] * requestBytes;
            shared[i] = Math.max(0, Math.min(MAX[i] - ofUser[i], MAX[i] * 3 / 2 - takenFromEntry[i]));
        }
        user = caller;

        isEnforced = true;
        excess = null;
    }

    /// For the store: the command is the members' own work and is not refused. It ends when it [#isSpent].
    public void lift() {
        isEnforced = false;
        System.arraycopy(MAX, 0, shared, 0, MAX.length);
    }

    /// For the store: returns the limit that the command has reached; null if there is none.
    public @Nullable Excess excess() {
        return excess;
    }

    /// For the store: ends a command.
    public void end() {
        for (int i = 0; i < MAX.length; i++) {
            if (used[i] > own[i]) {
                takenFromEntry[i] += used[i] - own[i];
                takenByUsers.computeIfAbsent(user, _ -> new long[MAX.length])[i] += used[i] - own[i];
            }
        }
        // A step can leave a few bytes behind, such as the record of a deletion.
        entryBytes += used[STEPS] + used[READ] + used[WRITTEN];
    }

    /// For the store: returns an estimate of the memory that the entry holds until it is published.
    public long entryBytes() {
        return entryBytes;
    }
}
