package io.althing.store.data;

import static io.althing.store.data.Limit.Unit.BYTES;

import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the work of one command or one read, and aborts it with [Exceeded] when it reaches a
/// limit. This keeps one request from blocking the apply thread. Not thread-safe.
///
/// Keyspaces and codecs charge their work automatically. A state machine charges its own
/// computation with [#step]. Always charge before doing the work. All members must charge the same
/// amounts, so a charge must never depend on a cache or on which state is published.
///
/// Each command has a small private budget, which no other command can use up. Beyond that, it
/// draws on a budget that all commands of the log entry share. One user can take at most two thirds
/// of the shared budget.
public final class WorkBudget {
    @Limit(of = "steps of one request, such as 10 for each key that it deletes", per = Limit.Per.REQUEST)
    public static final long STEPS_MAX = 10_000_000;

    @Limit(of = "stored data that one request reads to make its changes", per = Limit.Per.REQUEST, unit = BYTES)
    public static final long READ_BYTES_MAX = 128L << 20;

    @Limit(of = "data that one request writes besides its own content", per = Limit.Per.REQUEST, unit = BYTES)
    public static final long WRITTEN_BYTES_MAX = 32L << 20;

    @Limit(of = "keys attached to one lease or session, with the rows of features", per = Limit.Per.OWNER)
    public static final int LEASE_KEYS_MAX = 200_000;

    @Limit(of = "data of one feature attached to one lease or session", per = Limit.Per.OWNER, unit = BYTES)
    public static final long LEASE_BYTES_MAX = 64L << 20;

    @Limit(
            of = "steps of the pipelined requests of one connection in one log entry",
            per = Limit.Per.CONNECTION,
            beyond = "the further ones wait for a later entry")
    public static final long PIPELINE_STEPS_MAX = 1_000_000;

    private static final int LOOKUP_STEPS = 4;
    private static final int LOAD_STEPS = 20;
    private static final int PUT_STEPS = 20;
    private static final int DELETE_STEPS = 10;
    private static final int KEY_BYTES_PER_STEP = 128;

    /// For a longer key, encoding and decoding it takes more time than finding it.
    private static final int LONG_KEY_BYTES = 4 << 10;

    private static final int ENCODED_BYTES_PER_STEP = 32;

    /// The budget of a read, as a multiple of a command's budget. A read may do more work because
    /// it does not block the writes of other clients.
    private static final int COMMANDS_PER_READ = 4;

    /// A command without limits that has used this many budgets counts as an endless loop, so its
    /// charges are no longer reported as progress.
    private static final int RUNAWAY_BUDGETS = 10;

    private static final int STEPS = 0;
    private static final int READ = 1;
    private static final int WRITTEN = 2;
    private static final long[] MAX = {STEPS_MAX, READ_BYTES_MAX, WRITTEN_BYTES_MAX};
    private static final long[] OWN = {5_000, 32 << 10, 16 << 10};
    private static final long[] OWN_PER_REQUEST_BYTE = {1, 4, 2};
    private static final long[] NOTHING = {0, 0, 0};

    /// A budget that counts nothing and has no limit. All threads can share it.
    public static final WorkBudget NONE = new WorkBudget();

    /// Like [#NONE], but for reads of the published state: each charge is a step of the
    /// [MeasuredWork].
    public static final WorkBudget UNLIMITED_READ = new WorkBudget();

    /// The limit that was reached.
    public enum Excess {
        STEPS,
        READ_BYTES,
        WRITTEN_BYTES,
        LEASE,
        /// Earlier commands of the same log entry have used up the shared budget that this command
        /// needs.
        ENTRY
    }

    /// Thrown to abort work that has exceeded its budget. Do not catch it: the store does, and
    /// rolls back the changes of the command.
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

    /// The amounts that were charged inside [#withoutLimit], which do not count against the limits.
    private final long[] exempt = new long[MAX.length];

    /// What the earlier commands of this entry have used beyond their own budgets.
    private final long[] takenFromEntry = new long[MAX.length];

    private final TreeMap<String, long[]> takenByUsers = new TreeMap<>();
    private long entryBytes;
    private long entrySteps;
    private String user = "";

    private boolean isEnforced;
    private @Nullable Excess excess;

    private boolean isRead;

    /// Whether the current command is charged exactly as version 1.0 charged it.
    private boolean isOfFirstLevel;

    private Runnable onProgress = () -> {};

    /// Returns the budget of one read. Each charge is also a step of the [MeasuredWork].
    public static WorkBudget forRead() {
        return forRead(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /// Returns the budget of one read, limited to at most `stepsMax` steps and `bytesMax` bytes
    /// read.
    public static WorkBudget forRead(long stepsMax, long bytesMax) {
        var budget = new WorkBudget();
        budget.begin("", 0, false);
        budget.isRead = true;
        Arrays.setAll(budget.own, i -> (COMMANDS_PER_READ - 1) * MAX[i]);
        budget.own[STEPS] = Math.min(budget.own[STEPS], stepsMax - STEPS_MAX);
        budget.own[READ] = Math.min(budget.own[READ], bytesMax - READ_BYTES_MAX);
        return budget;
    }

    /// Charges computation. A step takes about 0.1 µs, such as the comparison of two short texts.
    public void step(long count) {
        charge(STEPS, count);
    }

    /// Charges computation that version 1.0 did not charge. It is free at feature level 1, where
    /// all members must charge what that version does. It is also free for reads, which block no
    /// writer and are limited by their measured time.
    public void stepSinceLevel2(long count) {
        charge(STEPS, isOfFirstLevel || isRead ? 0 : count);
    }

    /// Returns whether this is the budget of a command at feature level 1.
    public boolean isOfFirstLevel() {
        return isOfFirstLevel;
    }

    /// Reports that the command advances with bounded work that was charged earlier.
    public void reportProgress() {
        onProgress.run();
    }

    /// Charges bytes that are read or copied from the state.
    public void read(long bytes) {
        charge(READ, bytes);
    }

    /// Charges bytes that are written to the state.
    public void write(long bytes) {
        charge(WRITTEN, bytes);
    }

    /// Charges for looking up or listing one key.
    public void lookUp(int keyBytes) {
        step(LOOKUP_STEPS + keyBytes / KEY_BYTES_PER_STEP);
        if (keyBytes > LONG_KEY_BYTES) {
            stepSinceLevel2(keyBytes / ENCODED_BYTES_PER_STEP);
        }
    }

    /// Charges for loading one value. The charge is the same whether or not the value is cached.
    public void load(int valueBytes, boolean isOnDisk) {
        step(isOnDisk ? LOAD_STEPS : 0);
        read(valueBytes);
    }

    /// Charges for putting one key. The written bytes must be charged separately.
    public void put() {
        step(PUT_STEPS);
    }

    /// Charges for deleting `count` keys.
    public void delete(int count) {
        step((long) DELETE_STEPS * count);
    }

    private void charge(int kind, long amount) {
        if (this == NONE) {
            return;
        }
        if (this == UNLIMITED_READ) {
            MeasuredWork.reportRead();
            return;
        }
        long counted = used[kind] - exempt[kind] + amount;
        if (counted > own[kind] + shared[kind] && isEnforced) {
            throw exceeded(counted > own[kind] + MAX[kind] ? Excess.values()[kind] : Excess.ENTRY);
        }
        used[kind] += amount;
        if (amount > 0 && used[kind] < RUNAWAY_BUDGETS * MAX[kind]) {
            onProgress.run();
        }
        if (isRead && isEnforced) {
            MeasuredWork.reportRead();
        }
    }

    /// Marks the command as over budget, and returns the exception to throw. The command is refused
    /// even if some code catches the exception.
    public Exceeded exceeded(Excess reached) {
        excess = reached;
        return new Exceeded(reached);
    }

    /// Returns true once a quarter of the budget is used. Work that can continue in a later log
    /// entry should stop then. Do the first piece of such work without calling this method, so that
    /// the work always makes progress.
    public boolean isSpent() {
        boolean isSpent = excess != null;
        for (int i = 0; i < MAX.length; i++) {
            isSpent |= used[i] > (own[i] + shared[i]) / 4;
        }
        return isSpent;
    }

    /// Returns the steps that have been charged to the current command.
    public long usedSteps() {
        return used[STEPS];
    }

    /// Returns whether exceeding a limit would now refuse the command.
    public boolean isEnforced() {
        return isEnforced;
    }

    /// Runs work with the limits suspended. Use it for work that must succeed and whose size was
    /// already limited when its data was created, such as ending a session. The limits stay in
    /// force if the log entry has already used twice the budget of one command.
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

    /// Runs a read without counting it at all. Use this to fill a cache, because what a command is
    /// charged must not depend on what is cached.
    public <T> T withoutCharge(Supplier<T> read) {
        long[] before = used.clone();
        boolean wasEnforced = isEnforced;
        isEnforced = false;
        try {
            return read.get();
        } finally {
            isEnforced = wasEnforced;
            System.arraycopy(before, 0, used, 0, used.length);
        }
    }

    /// Resets the shared budget at the start of a log entry. Only the store calls this.
    ///
    /// @param progressListener is called whenever a command of the entry makes progress
    public void beginEntry(Runnable progressListener) {
        onProgress = progressListener;
        Arrays.fill(takenFromEntry, 0);
        takenByUsers.clear();
        entryBytes = 0;
        entrySteps = 0;
    }

    /// Sets up the budget at the start of a command. Only the store calls this.
    ///
    /// @param caller the name of the command's user; empty if it has none
    /// @param requestBytes the size of the command's requests to state machine modules
    /// @param isFirstLevel whether the cluster has feature level 1
    public void begin(String caller, long requestBytes, boolean isFirstLevel) {
        isOfFirstLevel = isFirstLevel;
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

    /// Removes the limits for a command that the members themselves have proposed, which must not
    /// be refused. Such a command stops by itself once [#isSpent] is true. Only the store calls
    /// this.
    public void lift() {
        isEnforced = false;
        System.arraycopy(MAX, 0, shared, 0, MAX.length);
    }

    /// Returns the limit that the current command has exceeded, or null if there is none. Only the
    /// store calls this.
    public @Nullable Excess excess() {
        return excess;
    }

    /// Ends a command, and deducts its usage from the shared budget of the log entry. Only the
    /// store calls this.
    public void end() {
        for (int i = 0; i < MAX.length; i++) {
            entrySteps += used[i] * STEPS_MAX / MAX[i];
            if (used[i] > own[i]) {
                takenFromEntry[i] += used[i] - own[i];
                takenByUsers.computeIfAbsent(user, _ -> new long[MAX.length])[i] += used[i] - own[i];
            }
        }
        // Steps count as bytes too, because a step can allocate a few bytes, such as the record of a deletion.
        entryBytes += used[STEPS] + used[READ] + used[WRITTEN];
    }

    /// Returns the steps that the commands of the current log entry have taken from its shared
    /// budget. Only the store calls this.
    public long sharedSteps() {
        return takenFromEntry[STEPS];
    }

    /// Returns all charges of the current log entry in steps. Bytes count as the steps that are the
    /// same share of the budget. Only the store calls this.
    public long entrySteps() {
        return entrySteps;
    }

    /// Estimates how many bytes of memory the current log entry occupies until it is published.
    /// Only the store calls this.
    public long entryBytes() {
        return entryBytes;
    }
}
