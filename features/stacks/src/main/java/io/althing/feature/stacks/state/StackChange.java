package io.althing.feature.stacks.state;

import io.althing.feature.stacks.state.StackTables.Content;
import io.althing.feature.stacks.state.StackTables.Run;
import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.feature.stacks.state.StackTables.Step;
import io.althing.feature.stacks.state.StackTables.WrappedKey;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of one stack. Most changes are documented at the call with the same name in
/// `stacks.proto`.
public sealed interface StackChange {
    @Limit(of = "chunks of a state, of 512 KiB each", per = Limit.Per.REQUEST)
    int CHUNKS_MAX = 256;

    @Limit(of = "records for a journal, or steps of a run, in one request", per = Limit.Per.REQUEST)
    int BATCH_MAX = 1_000;

    int ID_CHARS_MAX = 100;
    int LINE_CHARS_MAX = 500;
    int DETAIL_CHARS_MAX = 2_000;
    int DEPENDENCIES_MAX = 200;
    int DRIFTED_MAX = 100;
    long EXPIRY_MILLIS_MAX = Duration.ofDays(365).toMillis();

    /// Stores this encryption key for the stack, unless the stack already has a key. The response
    /// contains the key that the stack has afterwards.
    record CreateKey(WrappedKey key) implements StackChange {}

    /// Replaces the stack's stored key by the same key, encrypted with another master key.
    record RewrapKey(WrappedKey key) implements StackChange {}

    record PutChunk(String upload, int index, Sealed data) implements StackChange, Validated {
        @Override
        public void validate() {
            requireId("an upload", upload);
            if (index < 0 || index >= CHUNKS_MAX) {
                throw new IllegalArgumentException("a state has at most " + CHUNKS_MAX + " chunks, which are 128 MiB:"
                        + " split the configuration into several stacks");
            }
        }
    }

    record WriteState(Content content, String lockId, boolean clearsJournal) implements StackChange, Validated {
        @Override
        public void validate() {
            requireShort("the id of a lock", lockId, ID_CHARS_MAX);
            requireShort("a lineage", content.lineage(), ID_CHARS_MAX);
        }
    }

    /// Makes the content of an earlier version the current state.
    ///
    /// @param content a copy of the version `from` in which the serial is the current serial plus
    ///     one
    /// @param ifVersion the number of the version that must still be the current one
    record RestoreState(Content content, long from, long ifVersion) implements StackChange {}

    record DeleteStack() implements StackChange {}

    /// Changes the stack's policy. A setting that is null keeps its current value.
    record SetPolicy(
            @Nullable Long lockExpiryMillis,
            @Nullable Boolean requiresLock,
            @Nullable Boolean allowsPush) implements StackChange, Validated {
        @Override
        public void validate() {
            requireExpiry(lockExpiryMillis == null ? 0 : lockExpiryMillis);
        }
    }

    /// Tries to take the stack's lock. If that is not possible now, the client gets a place in the
    /// queue and must try again.
    ///
    /// @param backsOff whether the client doubles its pause after each attempt, as Terraform does
    /// @param expiryMillis how long the lock lasts without being used, unless the stack's policy
    ///     sets another time; 0 for no limit
    record Lock(
            String id,
            String who,
            String operation,
            String address,
            long lease,
            boolean readsJournal,
            boolean backsOff,
            long expiryMillis)
            implements StackChange, Validated {
        @Override
        public void validate() {
            requireId("a lock", id);
            requireShort("the name of a client", who, LINE_CHARS_MAX);
            requireShort("an operation", operation, ID_CHARS_MAX);
            requireShort("an address", address, ID_CHARS_MAX);
            requireExpiry(expiryMillis);
        }
    }

    record Unlock(String id) implements StackChange, Validated {
        @Override
        public void validate() {
            requireId("a lock", id);
        }
    }

    /// Releases a lock that another client may hold.
    ///
    /// @param id the id of the lock to release; empty to release whichever lock is held
    record ForceUnlock(String id) implements StackChange, Validated {
        @Override
        public void validate() {
            requireShort("the id of a lock", id, ID_CHARS_MAX);
        }
    }

    /// Releases a lock if it has expired.
    ///
    /// @param who the holder's name, for the audit log
    record ExpireLock(String id, String who) implements StackChange {}

    record AppendJournal(String lockId, long batch, List<Sealed> records) implements StackChange, Validated {
        @Override
        public void validate() {
            if (batch < 1 || records.size() > BATCH_MAX) {
                throw new IllegalArgumentException(
                        "a batch must have a number of 1 or more, and at most 1,000 records");
            }
        }
    }

    record DiscardJournal() implements StackChange {}

    record StartRun(String lockId, String runId, String operation, String planDigest, Sealed planText)
            implements StackChange, Validated {
        @Override
        public void validate() {
            requireId("a run", runId);
            requireShort("an operation", operation, ID_CHARS_MAX);
        }
    }

    /// Reports the progress or the end of a run.
    ///
    /// @param status `RUNNING` while the run continues, and its outcome at the end
    record ReportRun(String lockId, List<StepReport> steps, Run.Status status, String summary)
            implements StackChange, Validated {
        @Override
        public void validate() {
            requireShort("a summary", summary, LINE_CHARS_MAX);
            if (steps.size() > BATCH_MAX) {
                throw new IllegalArgumentException("a report has at most 1,000 steps");
            }
        }
    }

    /// The current status of one step of a run.
    ///
    /// @param address the address of the step's resource; may be empty if the step was reported
    ///     before
    record StepReport(
            String id, String address, String action, List<String> dependencies, Step.Status status, String detail)
            implements Validated {
        @Override
        public void validate() {
            requireShort("the id of a step", id, LINE_CHARS_MAX);
            requireShort("an address", address, LINE_CHARS_MAX);
            requireShort("an action", action, ID_CHARS_MAX);
            requireShort("the detail of a step", detail, DETAIL_CHARS_MAX);
            dependencies.forEach(each -> requireShort("the id of a step", each, LINE_CHARS_MAX));
            if (dependencies.size() > DEPENDENCIES_MAX) {
                throw new IllegalArgumentException("a step names at most " + DEPENDENCIES_MAX + " dependencies");
            }
        }
    }

    record SubmitPlan(String digest, long serial, String summary, Sealed text) implements StackChange, Validated {
        @Override
        public void validate() {
            requireId("a plan", digest);
            requireShort("a summary", summary, LINE_CHARS_MAX);
        }
    }

    record ReviewPlan(long number, boolean approves) implements StackChange {}

    record ReportDrift(String agent, int count, List<String> resources, String error, long plan, Sealed text)
            implements StackChange, Validated {
        @Override
        public void validate() {
            requireShort("the name of an agent", agent, LINE_CHARS_MAX);
            requireShort("an error", error, DETAIL_CHARS_MAX);
            resources.forEach(each -> requireShort("an address", each, LINE_CHARS_MAX));
            if (resources.size() > Math.min(count, DRIFTED_MAX)) {
                throw new IllegalArgumentException("a drift report can list at most " + DRIFTED_MAX
                        + " resources, and no more than its own count of them");
            }
        }
    }

    private static void requireId(String owner, String id) {
        if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
            throw new IllegalArgumentException(owner + " needs an id of 1 to " + ID_CHARS_MAX + " characters");
        }
    }

    private static void requireShort(String what, String text, int charsMax) {
        if (text.length() > charsMax) {
            throw new IllegalArgumentException(what + " has at most " + charsMax + " characters");
        }
    }

    private static void requireExpiry(long millis) {
        if (millis != 0 && (millis < 1_000 || millis > EXPIRY_MILLIS_MAX)) {
            throw new IllegalArgumentException("the expiry of locks must be 0, or from one second to one year");
        }
    }
}
