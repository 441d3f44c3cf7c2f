package io.althing.client.stack;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.GetRunRequest;
import io.althing.api.v1.ReadJournalRequest;
import io.althing.api.v1.ReadStateRequest;
import io.althing.api.v1.ReportDriftRequest;
import io.althing.api.v1.RunStep;
import io.althing.api.v1.StackRequest;
import io.althing.api.v1.StackRunPage;
import io.althing.api.v1.StacksGrpc;
import io.althing.api.v1.StateChunk;
import io.althing.api.v1.SubmitPlanRequest;
import io.althing.api.v1.UploadStateRequest;
import io.althing.api.v1.WriteStateRequest;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/// Reads, locks and writes one stack, which is an infrastructure state in Terraform's format.
/// Terraform's backend at `/terraform/state/NAME` uses the same state and lock. See
/// docs/use/terraform.md.
///
/// ```java
/// try (HeldStackLock lock = client.stack("network").lock("apply", Duration.ofMinutes(1))) {
///     lock.write(changed(client.stack("network").read()), false);
/// }
/// ```
///
/// Thread-safe. The methods block, because most of them need several requests. They throw an
/// [io.althing.client.error.AlthingException] if a request fails.
public final class RemoteStack {
    private static final Mapping<io.althing.api.v1.StackDetails, StackDetails> DETAILS = Mapping.of(
                    io.althing.api.v1.StackDetails.class, StackDetails.class)
            .using(StackSummary.MAPPING, StackSummary.Holder.MAPPING);
    private static final Mapping<RunStep, StackRun.Progress> STEP = Mapping.of(RunStep.class, StackRun.Progress.class);
    private static final Mapping<io.althing.api.v1.StackPlan, StackPlan> PLAN =
            Mapping.of(io.althing.api.v1.StackPlan.class, StackPlan.class);
    private static final Mapping<io.althing.api.v1.StackDrift, StackDrift> DRIFT =
            Mapping.of(io.althing.api.v1.StackDrift.class, StackDrift.class);

    private static final int CHUNK_BYTES = 512 << 10;
    private static final int DRIFTED_MAX = 100;
    private static final int LINE_CHARS_MAX = 500;
    private static final int ERROR_CHARS_MAX = 2_000;

    /// The timeout for writing a large state. It is long because the member reads the whole state
    /// before accepting it.
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    private final Rpc rpc;
    private final Leases leases;
    private final String name;

    public RemoteStack(Rpc rpc, Leases leases, String name) {
        this.rpc = rpc;
        this.leases = leases;
        this.name = name;
    }

    public String name() {
        return name;
    }

    /// Returns the stack with its history.
    ///
    /// @throws NotFoundException if it was never locked or written
    public StackDetails describe() {
        return DETAILS.apply(get(StacksGrpc.getDescribeMethod(), request(0)));
    }

    /// Returns the current state with its sensitive values; empty if there is none.
    public Optional<byte[]> read() {
        for (int attempt = 1; ; attempt++) {
            try {
                return read(0);
            } catch (NotFoundException e) {
                // The lock's holder wrote a new state while this one was being read in chunks, so read it again.
                if (attempt == 3) {
                    throw e;
                }
            }
        }
    }

    /// Returns a version of the state.
    ///
    /// @param version the version's number; 0 for the current version
    /// @throws NotFoundException if the history does not contain that version
    public Optional<byte[]> read(long version) {
        var request = ReadStateRequest.newBuilder().setName(name).setVersion(version);
        StateChunk first = get(StacksGrpc.getReadMethod(), request.build());
        ByteString data = first.getData();
        request.setVersion(first.getVersion().getNumber());
        for (int i = 1; i < first.getVersion().getChunks(); i++) {
            data = data.concat(
                    get(StacksGrpc.getReadMethod(), request.setChunk(i).build()).getData());
        }
        return first.hasVersion() ? Optional.of(data.toByteArray()) : Optional.empty();
    }

    /// Returns the records that an apply has appended since the journal was last emptied, in order.
    /// Hold the lock to be sure that no more follow.
    public List<byte[]> journal() {
        List<byte[]> records = new ArrayList<>();
        var request = ReadJournalRequest.newBuilder().setName(name);
        do {
            get(
                            StacksGrpc.getReadJournalMethod(),
                            request.setOffset(records.size()).build())
                    .getRecordsList()
                    .forEach(record -> records.add(record.toByteArray()));
        } while (records.size() > request.getOffset());
        return records;
    }

    /// Acquires the stack's lock. Waiting clients get it in order of arrival. If this process dies,
    /// the lock is released within 10 s. The caller must merge the [#journal] into each state that
    /// it writes.
    ///
    /// @param operation the purpose that other clients see, such as `apply`
    /// @param wait how long to wait for the lock; zero to try only once
    /// @throws RefusedException with the reason `STATE_LOCKED` on timeout; the message names the
    ///     holder
    public HeldStackLock lock(String operation, Duration wait) {
        return HeldStackLock.acquire(this, leases, operation, wait, true);
    }

    /// Acquires the lock, writes a state of up to 128 MiB, and releases the lock. Returns the new
    /// version's number.
    ///
    /// @param wait how long to wait for the lock
    /// @throws RefusedException for the same reasons as [#lock] and [HeldStackLock#write], or with
    ///     the reason `APPLY_INTERRUPTED` if the journal is not empty
    public long push(byte[] state, Duration wait) {
        try (HeldStackLock lock = HeldStackLock.acquire(this, leases, "push", wait, false)) {
            return lock.write(state, false);
        }
    }

    long write(byte[] state, String lockId, boolean clearsJournal) {
        var chunk = UploadStateRequest.newBuilder()
                .setName(name)
                .setUpload(UUID.randomUUID().toString());
        int chunks = 0;
        for (int from = 0; from < state.length; from += CHUNK_BYTES) {
            chunk.setData(ByteString.copyFrom(state, from, Math.min(CHUNK_BYTES, state.length - from)));
            change(StacksGrpc.getUploadMethod(), chunk.setChunk(chunks++).build());
        }
        var write = WriteStateRequest.newBuilder()
                .setName(name)
                .setUpload(chunk.getUpload())
                .setChunks(chunks)
                .setLockId(lockId)
                .setClearsJournal(clearsJournal);
        return (chunks > 1 ? rpc.waiting(WRITE_TIMEOUT) : rpc)
                .idempotent(StacksGrpc.getWriteMethod(), write.build(), Function.identity())
                .awaitUninterruptibly()
                .getNumber();
    }

    /// Returns the steps of a run, ordered by id.
    ///
    /// @param run the run's number; 0 for the latest run
    public List<StackRun.Progress> steps(long run) {
        List<StackRun.Progress> steps = new ArrayList<>();
        var request = GetRunRequest.newBuilder().setName(name).setNumber(run);
        do {
            StackRunPage page = get(StacksGrpc.getGetRunMethod(), request.build());
            page.getStepsList().forEach(step -> steps.add(STEP.apply(step)));
            request.setNumber(page.getRun().getNumber()).setPage(page.getNextPage());
        } while (!request.getPage().isEmpty());
        return steps;
    }

    /// Submits a plan for approval. If a plan with the same digest is still open or was rejected,
    /// returns that plan instead.
    ///
    /// @param digest identifies the plan; it must be equal for the same actions on the same state
    /// @param serial the serial of the state on which the plan is based; 0 if there is no state
    /// @param text the plan's text without sensitive values; it is truncated to 500 KiB
    /// @throws RefusedException with the reason `OLD_SERIAL` if the state has changed
    public StackPlan submitPlan(String digest, long serial, String summary, String text) {
        var request = SubmitPlanRequest.newBuilder()
                .setName(name)
                .setDigest(digest)
                .setSerial(serial)
                .setSummary(StackFields.cut(summary, LINE_CHARS_MAX))
                .setText(StackFields.planText(text));
        return plan(change(StacksGrpc.getSubmitPlanMethod(), request.build()).getNumber());
    }

    /// Returns a plan with its text.
    ///
    /// @throws NotFoundException if it is not one of the last 20
    public StackPlan plan(long number) {
        return PLAN.apply(get(StacksGrpc.getGetPlanMethod(), request(number)));
    }

    /// Stores the result of a drift check.
    ///
    /// @param resources the addresses of all resources that differ; empty if there is no drift
    /// @param text the differences without sensitive values; the text is truncated to 500 KiB
    /// @param plan the number of the plan that needs approval; 0 for none
    public void reportDrift(String agent, List<String> resources, String text, long plan) {
        var drift = io.althing.api.v1.StackDrift.newBuilder()
                .setAgent(agent)
                .setCount(resources.size())
                .setText(StackFields.planText(text))
                .setPlan(plan);
        resources.stream()
                .limit(DRIFTED_MAX)
                .forEach(each -> drift.addResources(StackFields.cut(each, LINE_CHARS_MAX)));
        report(drift);
    }

    /// Records that a drift check has failed.
    ///
    /// @param error the error message, which must not be empty or contain sensitive values
    public void reportFailedCheck(String agent, String error) {
        report(io.althing.api.v1.StackDrift.newBuilder()
                .setAgent(agent)
                .setError(StackFields.cut(error, ERROR_CHARS_MAX)));
    }

    private void report(io.althing.api.v1.StackDrift.Builder drift) {
        change(
                StacksGrpc.getReportDriftMethod(),
                ReportDriftRequest.newBuilder().setName(name).setDrift(drift).build());
    }

    /// Returns the result of the last check for drift.
    ///
    /// @throws NotFoundException if no agent has checked the stack
    public StackDrift drift() {
        return DRIFT.apply(get(StacksGrpc.getGetDriftMethod(), request(0)));
    }

    private StackRequest request(long number) {
        return StackRequest.newBuilder().setName(name).setNumber(number).build();
    }

    private <Q, A> A get(MethodDescriptor<Q, A> method, Q request) {
        return rpc.read(method, request, Function.<A>identity()).await();
    }

    /// Sends a change and waits for the response. Interrupts do not end the wait, so that an apply
    /// that is asked to stop still records what it did.
    <Q, A> A change(MethodDescriptor<Q, A> method, Q request) {
        return rpc.idempotent(method, request, Function.<A>identity()).awaitUninterruptibly();
    }

    Rpc rpc() {
        return rpc;
    }
}
