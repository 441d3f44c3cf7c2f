package io.althing.feature.keys.state.migration;

import io.althing.feature.keys.state.migration.MigrationRecord.Owner;
import io.althing.feature.keys.state.migration.MigrationRecord.Request;
import io.althing.feature.keys.state.migration.MigrationRecord.State;
import io.althing.feature.keys.state.migration.MigrationRecord.Subject;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Row;
import io.althing.platform.state.StandInLeases;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import io.althing.store.module.WriteGuard;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of live migrations. It decides which side may be written: the names of a
/// migration are read-only here in every phase but `SWITCHED`, and only the follower with the
/// current fence can copy into them.
public final class MigrationModule extends TypedStateMachine<MigrationOperation> implements WriteGuard {
    /// The reason for refusing to finish a migration early.
    public static final String NOT_SWITCHED =
            "the migration has not switched: run `ctl migrate switch`, or give it up with --force";

    @Limit(of = "live migrations at the same time", per = Limit.Per.CLUSTER, unshared = "only root can add them")
    private static final int MIGRATIONS_MAX = 16;

    /// A rollback must raise the source's revision by the headroom, with one write for each step.
    /// So the headroom begins small. It doubles with each jump, so that jumps become rare.
    private static final long HEADROOM_MIN = 250;

    /// A busy source needs seconds for so many writes. At 500 writes a second in the source, the
    /// revision jumps every eight seconds.
    private static final long HEADROOM_MAX = 4_000;

    private static final Duration LEASE_TTL = Duration.ofDays(36_500);
    private static final Retention UNTIL_FINISHED = Retention.limitedTo(
                    MIGRATIONS_MAX, "The operator finishes the migration.")
            .harmlessBecause("A further migration is refused.");

    public static final Table<String, MigrationRecord> MIGRATIONS =
            Table.of(1, "migrations", String.class, MigrationRecord.class).retention(UNTIL_FINISHED);

    /// The migrations whose names are read-only now. Every write in the cluster reads these rows,
    /// so they are separate from the larger records.
    private static final Table<String, Subject> READ_ONLY =
            Table.of(2, "read_only", String.class, Subject.class).retention(UNTIL_FINISHED);

    /// The load of the initial data, in a single row with the empty key.
    private static final Table<String, InitialLoad> INITIAL_LOAD = Table.of(
                    3, "initial_load", String.class, InitialLoad.class)
            .since(FeatureLevel.THIRD)
            .retention(Retention.limitedTo(1, "The row stays, so that the data is never loaded again.")
                    .harmlessBecause("A cluster has only one load."));

    public static final MigrationModule MACHINE = new MigrationModule();

    /// The migration after a request.
    public record Changed(MigrationRecord migration) implements ModuleResponse {}

    /// How far the load of the initial data has come.
    public record InitialLoad(String digest, int stepsDone, int steps) implements ModuleResponse {}

    private MigrationModule() {
        super(20, "migrations", MigrationOperation.class, List.of(MIGRATIONS, READ_ONLY, INITIAL_LOAD));
    }

    /// Returns a migration, or refuses the request if there is none with this name.
    public static MigrationRecord existing(KeyspaceView keys, String name) {
        if (MIGRATIONS.get(keys, name) instanceof MigrationRecord found) {
            return found;
        }
        throw Refusal.Kind.NOT_FOUND.because("there is no such migration: `ctl migrate status` lists them");
    }

    @Override
    public List<KeyRange> readOnlyNames(int keyspace, KeyspaceView keys) {
        return READ_ONLY.all().values(keys, MIGRATIONS_MAX).stream()
                .filter(subject -> subject.keyspace() == keyspace)
                .flatMap(subject -> subject.names().stream())
                .map(MigrationRecord.Names::range)
                .toList();
    }

    @Override
    protected ModuleResponse execute(MigrationOperation operation, Workspace keys) {
        if (operation instanceof MigrationOperation.AdvanceInitialLoad advance) {
            return advance(advance, keys);
        }
        String name = operation.name();
        MigrationRecord before = operation instanceof MigrationOperation.BeginMigration begin
                ? begin(begin, keys)
                : existing(keys, name);
        MigrationRecord after = switch (operation) {
            case MigrationOperation.BeginMigration _, MigrationOperation.AdvanceInitialLoad _ -> before;
            case MigrationOperation.ClaimMigration claim -> claim(claim, before);
            case MigrationOperation.AdmitCopy admit -> admit(admit, before, keys);
            case MigrationOperation.AdmitVersionedCopy admit -> {
                MigrationRecord admitted = admit(admit.plain(), before, keys);
                admit.versions().forEach(each -> keys.presetClientVersion(each.key(), each.version()));
                yield admitted;
            }
            case MigrationOperation.ReserveRevisions reserve -> {
                requireFence(reserve.fence(), before);
                keys.raiseRevision(Math.max(keys.revision(), reserve.sourceRevision()) + reserve.count());
                yield before;
            }
            case MigrationOperation.ReportMigration report -> report(report, before, keys);
            case MigrationOperation.MoveMigration move -> move(move, before, keys);
            case MigrationOperation.RecordMigrationComparison(var _, var differences) ->
                new MigrationRecord(
                        before.subject(),
                        before.lease(),
                        before.owner(),
                        before.state(),
                        before.request(),
                        differences);
            case MigrationOperation.FinishMigration(var _, var isForced) -> {
                require(isForced || before.state().phase() == MigrationPhase.SWITCHED, NOT_SWITCHED);
                MIGRATIONS.delete(keys, name);
                READ_ONLY.delete(keys, name);
                keys.endLease(before.lease());
                yield before;
            }
        };
        if (!(operation instanceof MigrationOperation.FinishMigration)) {
            store(name, after, keys);
        }
        return new Changed(after);
    }

    /// Returns the load of the initial data, or null if none has begun.
    public static @Nullable InitialLoad initialLoad(KeyspaceView keys) {
        return INITIAL_LOAD.get(keys, "");
    }

    private static InitialLoad advance(MigrationOperation.AdvanceInitialLoad advance, Workspace keys) {
        var expected = new InitialLoad(advance.name(), advance.stepsDone(), advance.steps());
        if (!(initialLoad(keys) instanceof InitialLoad stored ? stored.equals(expected) : advance.stepsDone() == 0)) {
            throw Refusal.Kind.ABORTED.because("the load of the initial data is at another step: read it again");
        }
        var after = new InitialLoad(advance.name(), advance.stepsDone() + 1, advance.steps());
        INITIAL_LOAD.put(keys, "", after);
        return after;
    }

    private static void store(String name, MigrationRecord migration, Workspace keys) {
        if (!migration.equals(MIGRATIONS.get(keys, name))) {
            MIGRATIONS.put(keys, name, migration);
        }
        if (migration.state().phase() == MigrationPhase.SWITCHED) {
            READ_ONLY.delete(keys, name);
        } else if (!READ_ONLY.contains(keys, name)) {
            READ_ONLY.put(keys, name, migration.subject());
        }
        if (!keys.hasLease(migration.lease())) {
            keys.grantLease(migration.lease(), LEASE_TTL);
        }
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(message);
        }
    }

    private static MigrationRecord begin(MigrationOperation.BeginMigration begin, Workspace keys) {
        if (MIGRATIONS.contains(keys, begin.name())) {
            throw Refusal.Kind.ALREADY_EXISTS.because("there is a migration with this name: choose another name");
        }
        List<Row<String, MigrationRecord>> others = MIGRATIONS.all().rows(keys, MIGRATIONS_MAX);
        require(
                others.size() < MIGRATIONS_MAX,
                "there are " + MIGRATIONS_MAX + " migrations already: finish one first");
        for (var other : others) {
            Subject theirs = other.value().subject();
            keys.budget()
                    .step((long) theirs.names().size() * begin.subject().names().size());
            require(
                    theirs.keyspace() != begin.subject().keyspace()
                            || theirs.names().stream()
                                    .noneMatch(one -> begin.subject().names().stream()
                                            .anyMatch(two -> one.range().overlaps(two.range()))),
                    "the migration " + other.key()
                            + " copies some of these names: choose another prefix, or finish it");
        }
        return new MigrationRecord(
                begin.subject(),
                StandInLeases.leaseAt(keys.nextRevision()),
                // The source may still have the fence of an earlier migration with this name.
                new Owner(keys.nextRevision(), "", begin.source(), HEADROOM_MIN),
                new State(MigrationPhase.COPYING, 0, Bytes.EMPTY, keys.dateMillis()),
                Request.NONE,
                Bytes.EMPTY);
    }

    private static MigrationRecord claim(MigrationOperation.ClaimMigration claim, MigrationRecord before) {
        Owner owner = before.owner();
        if (!claim.isTakeover() && !owner.follower().equals(claim.follower())) {
            throw Refusal.Kind.ABORTED.because("the follower " + owner.follower() + " has taken over");
        }
        return before.with(new Owner(owner.fence() + 1, claim.follower(), claim.source(), owner.headroom()));
    }

    private static void requireFence(long fence, MigrationRecord migration) {
        if (fence != migration.owner().fence()) {
            throw Refusal.Kind.ABORTED.because("the fence is old: claim the migration again");
        }
    }

    private static MigrationRecord admit(MigrationOperation.AdmitCopy admit, MigrationRecord before, Workspace keys) {
        requireFence(admit.fence(), before);
        MigrationPhase phase = before.state().phase();
        require(
                admit.isRelease() || phase != MigrationPhase.SWITCHED && phase != MigrationPhase.ROLLING_BACK,
                "the migration has switched, so the source may no longer change the cluster's items");
        if (admit.sourceRevision() < keys.revision()) {
            return before;
        }
        Owner owner = before.owner();
        keys.raiseRevision(admit.sourceRevision() + owner.headroom());
        return before.with(new Owner(
                owner.fence(), owner.follower(), owner.source(), Math.min(2 * owner.headroom(), HEADROOM_MAX)));
    }

    private static MigrationRecord report(
            MigrationOperation.ReportMigration report, MigrationRecord before, Workspace keys) {
        requireFence(report.fence(), before);
        MigrationPhase from = before.state().phase();
        MigrationPhase to = report.phase();
        MigrationMove move = before.request().at(keys.timeMillis());
        boolean isForward = from != MigrationPhase.SWITCHED && from != MigrationPhase.ROLLING_BACK;
        boolean isSwitch = from == MigrationPhase.SWITCHING && to == MigrationPhase.SWITCHED;
        boolean isRollback = from == MigrationPhase.ROLLING_BACK && to == MigrationPhase.FOLLOWING;
        boolean isAllowed = switch (to) {
            case COPYING -> isForward;
            case FOLLOWING -> isForward || isRollback && move == MigrationMove.ROLLBACK;
            case SWITCHING -> (from == MigrationPhase.FOLLOWING || from == to) && move == MigrationMove.SWITCH;
            case SWITCHED -> !isForward || isSwitch && move == MigrationMove.SWITCH;
            case ROLLING_BACK -> !isForward && move == MigrationMove.ROLLBACK;
        };
        require(isAllowed, "the phase cannot change from " + from + " to " + to + ": the request may have expired");
        return before.with(
                new State(to, before.state().switches() + (isSwitch ? 1 : 0), report.progress(), keys.dateMillis()),
                isSwitch || isRollback || report.isRefusal() ? Request.NONE : before.request());
    }

    private static MigrationRecord move(MigrationOperation.MoveMigration move, MigrationRecord before, Workspace keys) {
        State state = before.state();
        MigrationPhase phase = state.phase();
        if (move.move() == MigrationMove.STAY) {
            // The source becomes writable only after a rollback has ended, so the names can be opened here again.
            var opened = new State(MigrationPhase.SWITCHED, state.switches(), state.progress(), state.reportMillis());
            return before.with(phase == MigrationPhase.ROLLING_BACK ? opened : state, Request.NONE);
        }
        boolean isHere = phase == MigrationPhase.SWITCHED || phase == MigrationPhase.ROLLING_BACK;
        require(
                isHere == (move.move() == MigrationMove.ROLLBACK),
                isHere
                        ? "the migration has switched already"
                        : "the migration has not switched, so clients still write to the source");
        return before.with(state, new Request(move.move(), keys.timeAfter(move.timeoutMillis()), move.idleMillis()));
    }

    @Override
    protected List<RangePermission> permissionsOf(MigrationOperation operation, KeyspaceView keys) {
        return ONLY_CONTROLLERS;
    }

    @Override
    protected boolean isOfController(MigrationOperation operation, KeyspaceView keys) {
        return false;
    }

    /// A full cluster must still be able to roll back and to finish.
    @Override
    protected boolean takesSpace(MigrationOperation operation) {
        return operation instanceof MigrationOperation.BeginMigration;
    }

    @Override
    protected @Nullable AuditAction auditOf(MigrationOperation operation) {
        return switch (operation) {
            case MigrationOperation.BeginMigration begin ->
                new AuditAction("migration.begin", begin.name(), begin.source());
            case MigrationOperation.MoveMigration move ->
                new AuditAction(
                        "migration.move",
                        move.name(),
                        AsciiCase.lower(move.move().name()));
            case MigrationOperation.FinishMigration finish -> new AuditAction("migration.finish", finish.name(), "");
            default -> null;
        };
    }
}
