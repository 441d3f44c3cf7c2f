package io.althing.node.standby;

import io.althing.store.Store;
import io.althing.store.StoreLoader;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.StandbyState;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import io.althing.store.engine.EngineFailure;
import io.althing.store.module.StateMachineModules;
import io.althing.store.site.ReceivedCopy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds a standby's new store from a full copy of the primary's store. It extracts the files,
/// checks their state hash, and replaces the primary's members by those of the standby. Every
/// member does this after the log entry that completes the copy, and with the same result. Used on
/// the apply thread only.
public final class CopyInstaller {

    static final String UNUSABLE = "the full copy cannot be used: ";

    private static final System.Logger LOG = System.getLogger(CopyInstaller.class.getName());

    private CopyInstaller() {}

    /// Extracts and checks the complete copy in `store`, all of whose changes must be published.
    ///
    /// @return the engine that replaces that of `store`; null if the copy cannot be used. `store`
    ///     then keeps its data, and has recorded the problem
    public static EngineDirectory.@Nullable Staging prepare(
            Store store, EngineDirectory engines, StateMachineModules modules) {
        StandbyState standby = store.sites().standby();
        FullCopy copy = Objects.requireNonNull(standby.copy());
        EngineDirectory.Staging staging = engines.stageAside();
        try {
            ReceivedCopy.extract(store.engine(), copy, staging);
            try (Engine engine = staging.open()) {
                adopt(engine, store, copy, modules);
            }
        } catch (IllegalArgumentException | EngineFailure e) {
            if (e instanceof EngineFailure failure && !failure.isDamage()) {
                throw e;
            }
            staging.close();
            LOG.log(System.Logger.Level.ERROR, "event=standby_copy_refused why=\"{0}\"", e.getMessage());
            // Only the log gets the text of a damage, because it names files, which differ between members.
            store.standby().dropCopy(UNUSABLE + (e instanceof EngineFailure ? "it is damaged" : e.getMessage()));
            store.publish();
            return null;
        }
        if (standby.primary() != null) {
            store.engine().flush();
            engines.keepWhenReplaced(store.applied().timeMillis());
        }
        LOG.log(
                System.Logger.Level.INFO,
                "event=standby_copy_installed cluster={0} index={1}",
                OwnCluster.hex(copy.clusterId()),
                Long.toString(copy.index()));
        return staging;
    }

    private static void adopt(Engine engine, Store old, FullCopy copy, StateMachineModules modules) {
        int level = StoreLoader.featureLevel(engine);
        if (level > old.membership().featureLevel()) {
            throw new IllegalArgumentException("it needs feature level " + level
                    + ": start all members of the standby, with the primary's version");
        }
        Store copied = Store.open(engine, modules);
        LogState primary = copied.logState();
        if (primary.index() != copy.index()
                || primary.stateHash() != copy.stateHash()
                || copied.sites().isStandby()) {
            throw new IllegalArgumentException("it does not hold the state that its source has announced");
        }
        var progress = new StandbyState.Progress(copied.revision(), Math.max(1, primary.timeMillis()), 0, copy.index());
        StandbyState next =
                old.sites().standby().following(copy.clusterId(), primary, progress, StandbyState.Need.ENTRIES);
        ReceivedCopy.adopt(engine, old.logState(), old.applied().configuration(), next);
    }
}
