package io.althing.feature.keys.service.migration;

import io.althing.feature.keys.state.migration.MigrationModule;
import io.althing.feature.keys.state.migration.MigrationOperation;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.platform.migration.InitialDataWriter.Position;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import org.jspecify.annotations.Nullable;

/// Keeps the position of the load of initial data in the state machine of migrations.
public final class InitialLoadProgress implements InitialDataWriter.Progress {
    @Override
    public @Nullable Position read(StoreView store) {
        return MigrationModule.initialLoad(store.keys(MigrationModule.MACHINE.number()))
                        instanceof MigrationModule.InitialLoad(var digest, var stepsDone, var steps)
                ? new Position(digest, stepsDone, steps)
                : null;
    }

    @Override
    public Command advance(Position from) {
        return MigrationModule.MACHINE.command(
                new MigrationOperation.AdvanceInitialLoad(from.digest(), from.stepsDone(), from.steps()));
    }
}
