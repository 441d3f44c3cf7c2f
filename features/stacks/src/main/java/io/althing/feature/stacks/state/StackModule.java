package io.althing.feature.stacks.state;

import static io.althing.feature.stacks.state.StackTables.CHUNKS;
import static io.althing.feature.stacks.state.StackTables.DEADLINES;
import static io.althing.feature.stacks.state.StackTables.LOCKS;
import static io.althing.feature.stacks.state.StackTables.RUNS;
import static io.althing.feature.stacks.state.StackTables.UPLOADS;
import static io.althing.feature.stacks.state.StackTables.VERSIONS;
import static io.althing.feature.stacks.state.StackTables.WAITERS;

import io.althing.feature.stacks.state.StackOperation.Request;
import io.althing.feature.stacks.state.StackTables.Holder;
import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of stacks. It stores the states that Terraform and `ctl stack` write, with
/// their locks and history.
public final class StackModule extends TypedStateMachine<StackOperation> {
    public static final int NUMBER = 11;
    public static final StackModule MACHINE = new StackModule();

    private static final int REMOVED_TOGETHER_MAX = 100;

    private StackModule() {
        super(NUMBER, "stacks", StackOperation.class, StackTables.ALL);
    }

    @Override
    protected ModuleResponse execute(StackOperation operation, Workspace keys) {
        if (operation instanceof Request(var name, var user, var change)) {
            return execute(name, user, change, keys);
        }
        Timer.runDue(DEADLINES, keys, REMOVED_TOGETHER_MAX, deadline -> {
            var part = deadline.part();
            if (deadline.isWaiter()) {
                WAITERS.delete(keys, part);
            } else {
                UPLOADS.delete(keys, part);
                CHUNKS.where(part.name(), part.id()).delete(keys, StackChange.CHUNKS_MAX);
            }
        });
        Timer.runDue(
                StackTables.KEY_TIMERS,
                keys,
                REMOVED_TOGETHER_MAX,
                timer -> new StackKeyWriter(keys, timer.name()).deleteIfUnused());
        return StackResult.DONE;
    }

    private static StackResult execute(String name, String user, StackChange change, Workspace keys) {
        if (isProgressOfApply(change) && LOCKS.contains(keys, name)) {
            // An apply that is running has created resources, which would be lost if it could not record them.
            keys.useQuotaReserve();
        }
        var dataKey = new StackKeyWriter(keys, name);
        dataKey.requireKeyOf(change);
        var locks = new StateLockWriter(keys, name, user);
        var versions = new StateVersionWriter(keys, name, user);
        var runs = new StackRunWriter(keys, name, user);
        return switch (change) {
            case StackChange.CreateKey(var key) -> new StackResult.Key(dataKey.create(key));
            case StackChange.RewrapKey(var key) -> done(() -> dataKey.rewrap(key));
            case StackChange.PutChunk chunk -> versions.putChunk(chunk);
            case StackChange.WriteState write -> versions.write(write);
            case StackChange.RestoreState restore -> versions.restore(restore);
            case StackChange.DeleteStack _ -> done(versions::deleteStack);
            case StackChange.SetPolicy policy -> done(() -> versions.setPolicy(policy));
            case StackChange.Lock lock -> locks.lock(lock);
            case StackChange.Unlock(var id) -> done(() -> locks.unlock(id));
            case StackChange.ForceUnlock(var id) -> done(() -> locks.forceUnlock(id));
            case StackChange.ExpireLock expire -> done(() -> locks.expire(expire.id()));
            case StackChange.AppendJournal append -> versions.append(append);
            case StackChange.DiscardJournal _ -> done(versions::discardJournal);
            case StackChange.StartRun start -> new StackResult.Changed(runs.start(start));
            case StackChange.ReportRun report -> new StackResult.Changed(runs.report(report));
            case StackChange.SubmitPlan submit -> new StackResult.Changed(runs.submit(submit));
            case StackChange.ReviewPlan review -> new StackResult.Changed(runs.review(review));
            case StackChange.ReportDrift report -> done(() -> runs.reportDrift(report));
        };
    }

    private static boolean isProgressOfApply(StackChange change) {
        return change instanceof StackChange.CreateKey
                || change instanceof StackChange.PutChunk
                || change instanceof StackChange.WriteState
                || change instanceof StackChange.AppendJournal
                || change instanceof StackChange.ReportRun;
    }

    private static StackResult done(Runnable change) {
        change.run();
        return StackResult.DONE;
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        for (String name : LOCKS.attachedTo(keys, lease)) {
            new StateLockWriter(keys, name, "")
                    .release(Objects.requireNonNull(LOCKS.get(keys, name)), StackTables.Event.Kind.LEASE_ENDED);
        }
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return Stream.concat(
                        LOCKS.attachedTo(keys, lease).stream(),
                        WAITERS.attachedTo(keys, lease).stream().map(StackTables.Part::name))
                .map(StackNames::stateKey)
                .toList();
    }

    @Override
    protected List<RangePermission> permissionsOf(StackOperation operation, KeyspaceView keys) {
        if (!(operation instanceof Request(var name, var user, var change))) {
            return ONLY_CONTROLLERS;
        }
        return switch (change) {
            case StackChange.RewrapKey _, StackChange.ExpireLock _ -> ONLY_CONTROLLERS;
            case StackChange.ForceUnlock(var id)
            when LOCKS.get(keys, name) instanceof Holder holder
                    && holder.client().id().equals(id)
                    && holder.client().user().equals(user) -> writing(StackNames.stateKey(name));
            case StackChange.ForceUnlock _,
                    StackChange.RestoreState _,
                    StackChange.DeleteStack _,
                    StackChange.SetPolicy _,
                    StackChange.DiscardJournal _ -> writing(StackNames.adminKey(name));
            case StackChange.ReviewPlan _ -> writing(StackNames.approveKey(name));
            case StackChange.CreateKey _,
                    StackChange.PutChunk _,
                    StackChange.WriteState _,
                    StackChange.Lock _,
                    StackChange.Unlock _,
                    StackChange.AppendJournal _,
                    StackChange.StartRun _,
                    StackChange.ReportRun _,
                    StackChange.SubmitPlan _,
                    StackChange.ReportDrift _ -> writing(StackNames.stateKey(name));
        };
    }

    private static List<RangePermission> writing(Bytes key) {
        return RangePermission.writing(List.of(key));
    }

    @Override
    protected boolean takesSpace(StackOperation operation) {
        return operation instanceof Request(var _, var _, var change)
                && !(change instanceof StackChange.Unlock
                        || change instanceof StackChange.ForceUnlock
                        || change instanceof StackChange.ExpireLock
                        || change instanceof StackChange.DeleteStack
                        || change instanceof StackChange.DiscardJournal);
    }

    @Override
    protected @Nullable AuditAction auditOf(StackOperation operation) {
        if (!(operation instanceof Request(var name, var _, var change))) {
            return null;
        }
        return switch (change) {
            case StackChange.ForceUnlock(var id) ->
                new AuditAction("state.unlock", name, id.isEmpty() ? "any lock" : "lock " + id);
            case StackChange.ExpireLock(var id, var who) ->
                new AuditAction("state.expire", name, "lock " + id + " of " + who);
            case StackChange.RestoreState restore ->
                new AuditAction("state.restore", name, "version " + restore.from());
            case StackChange.DeleteStack _ -> new AuditAction("state.delete", name, "");
            case StackChange.DiscardJournal _ -> new AuditAction("state.discard-journal", name, "");
            case StackChange.SetPolicy(var expiry, var requiresLock, var allowsPush) ->
                new AuditAction(
                        "state.policy",
                        name,
                        ((expiry == null ? "" : "lock-expiry=" + expiry + "ms ")
                                        + (requiresLock == null ? "" : "require-lock=" + requiresLock + " ")
                                        + (allowsPush == null ? "" : "allow-push=" + allowsPush))
                                .strip());
            case StackChange.ReviewPlan(var number, var approves) ->
                new AuditAction(approves ? "state.approve" : "state.reject", name, "plan " + number);
            default -> null;
        };
    }

    @Override
    protected void check(KeyspaceView keys) {
        long chunks = 0;
        for (var row : VERSIONS.all().rows(keys, Integer.MAX_VALUE)) {
            var content = row.value().content();
            if (CHUNKS.where(row.key().name(), content.upload()).count(keys) != content.chunks()) {
                throw new IllegalStateException(row + " lacks chunks");
            }
            chunks += content.chunks();
        }
        chunks +=
                UPLOADS.all().scan(keys).mapToLong(row -> row.value().chunks()).sum();
        if (chunks != CHUNKS.all().count(keys)) {
            throw new IllegalStateException("a chunk belongs to no version or upload, or to both");
        }
        for (var row : RUNS.all().rows(keys, Integer.MAX_VALUE)) {
            Holder holder = LOCKS.get(keys, row.key().name());
            if (row.value().status() == StackTables.Run.Status.RUNNING
                    && (holder == null || holder.run() != row.key().number())) {
                throw new IllegalStateException(row + " is running without its lock");
            }
        }
    }
}
