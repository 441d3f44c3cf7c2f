package io.althing.server.initial;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.environment.Environment;
import io.althing.node.environment.SerialScheduler;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.platform.migration.InitialDataWriter.Position;
import io.althing.platform.read.OwnState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Writes the steps of an [InitialPlan] to the log.
///
/// Each round reads the stored position, and proposes the next step in one batch with the advance
/// of that position. The cluster refuses the batch if the position has changed meanwhile. So all
/// members can load at the same time, a start continues after a crash, and a slow member can never
/// overwrite what clients have changed after the load.
final class InitialLoader {
    private static final System.Logger LOG = System.getLogger(InitialLoader.class.getName());
    private static final long RETRY_NANOS = 100_000_000L;
    private static final int RETRIES_BETWEEN_WARNINGS = 100;

    private final InitialDataWriter.Progress progress = InitialPlan.writer(InitialDataWriter.Progress.class);
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Member member;
    private final Environment environment;
    private final SerialScheduler scheduler;
    private final Path pending;

    /// Null if the member has lost the flag since its first start, and after the load.
    private @Nullable InitialPlan plan;

    private int retries;

    private InitialLoader(Member member, Environment environment, @Nullable InitialPlan plan, Path pending) {
        this.member = member;
        this.environment = environment;
        this.scheduler = environment.background();
        this.plan = plan;
        this.pending = pending;
    }

    /// Starts the load, and returns a future that completes when clients may be served.
    ///
    /// @param pending the file that is deleted at the end
    static CompletableFuture<Void> start(
            Member member, Environment environment, @Nullable InitialPlan plan, Path pending) {
        var loader = new InitialLoader(member, environment, plan, pending);
        loader.nextRound();
        return loader.done;
    }

    private void nextRound() {
        member.awaitLinearizable(outcome -> scheduler.execute(() -> {
            try {
                if (outcome instanceof Outcome.Unavailable<?> unavailable) {
                    throw RequestErrors.of(unavailable);
                }
                continueLoad();
            } catch (RequestException e) {
                retry(String.valueOf(e.getMessage()));
            }
        }));
    }

    private @Nullable Position position() {
        return OwnState.read(() -> progress.read(member.store()));
    }

    private void continueLoad() {
        Position stored = position();
        InitialPlan own = plan;
        if (stored != null && stored.isComplete()) {
            logResult(stored);
            finish();
        } else if (stored != null && own != null && isOf(own, stored)) {
            propose(own, stored);
        } else if (stored != null) {
            awaitOtherFiles();
        } else if (own == null) {
            finish();
        } else if (own.steps().isEmpty()) {
            // Many projects ship a dump with only the tables, so this is no error. The load stays due.
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=init_empty note=\"the files of --init have no data, so nothing was loaded: check whether a"
                            + " dump is cut off. The next start reads the files again\"");
            done.complete(null);
        } else if (member.store().membership().featureLevel() < FeatureLevel.THIRD) {
            retry("start all initial members, with a version and a --feature-level-max that have the level "
                    + FeatureLevel.THIRD);
        } else if (!OwnState.read(() -> own.collidesWith(member.store()))) {
            propose(own, new Position(own.digest(), 0, own.steps().size()));
        } else if (position() != null) {
            // Another member has just written the first step.
            nextRound();
        } else {
            // Members without the flag have served clients.
            InitialStart.logSkipped();
            finish();
        }
    }

    private static boolean isOf(InitialPlan plan, Position position) {
        return position.digest().equals(plan.digest())
                && position.steps() == plan.steps().size();
    }

    /// Another member may have the files with which the load has begun. A single member has none.
    private void awaitOtherFiles() {
        String reason = "the load of the initial data has begun with other files than those of --init, and is not"
                + " complete: give the same files again, or delete the data directories to start anew";
        if (member.members().size() == 1) {
            environment.fatalErrorHandler().rejectedByPeers(reason);
        } else {
            retry(reason);
        }
    }

    private void propose(InitialPlan own, Position from) {
        var batch =
                new Command.Batch(List.of(progress.advance(from), own.steps().get(from.stepsDone())));
        member.write(
                batch.onBehalfOf(Caller.of(User.ROOT)), outcome -> scheduler.execute(() -> proposed(from, outcome)));
    }

    private void proposed(Position from, Outcome<CommandResult> outcome) {
        try {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(var result) -> {
                    // The step is refused if another member was faster.
                    if (Objects.requireNonNullElse(position(), from).equals(from)) {
                        InitialPlan.accepted(result);
                    }
                }
                case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
            }
            retries = 0;
            nextRound();
        } catch (RequestException e) {
            retry(String.valueOf(e.getMessage()));
        }
    }

    private void retry(String reason) {
        if (++retries % RETRIES_BETWEEN_WARNINGS == 0) {
            LOG.log(System.Logger.Level.WARNING, "event=init_waiting note=\"no client is served yet: {0}\"", reason);
        }
        scheduler.schedule(RETRY_NANOS, this::nextRound);
    }

    private void logResult(Position stored) {
        if (plan instanceof InitialPlan own && isOf(own, stored)) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=init_loaded items={0} topics={1}",
                    Integer.toString(own.data().items().size()),
                    Integer.toString(own.data().topics().size()));
        } else if (plan != null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=init_differs note=\"the cluster has loaded other files than those of this member, which"
                            + " are ignored: give all members the same files\"");
        }
    }

    private void finish() {
        plan = null;
        try {
            Files.deleteIfExists(pending);
        } catch (IOException e) {
            // The stored position keeps the next start from loading again.
            LOG.log(System.Logger.Level.WARNING, "event=init_pending_kept reason=\"{0}\"", FileErrors.explain(e));
        }
        done.complete(null);
    }
}
