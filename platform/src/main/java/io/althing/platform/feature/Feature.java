package io.althing.platform.feature;

import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.lock.LockSource;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.search.NameSource;
import io.althing.platform.secret.StoredDataKey;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.StoreView;
import io.althing.store.module.StateMachineModule;
import java.io.IOException;
import java.util.List;

/// The plug-in interface for one area of the product, such as locks or messages. A feature consists
/// of replicated state and the services that use it. To add a feature, list the implementing class
/// in `META-INF/services/io.althing.platform.feature.Feature`. The server needs no change.
///
/// A feature is always on, so its background work runs regardless of which protocols a member
/// serves. Tools that only open a store instantiate it too, so its constructor must have no
/// parameters and do no work.
public interface Feature {
    /// Returns the feature's unique name: a lower-case letter, followed by lower-case letters and
    /// digits.
    String name();

    /// Returns the state machines that hold the feature's replicated state. Each has its own
    /// keyspace.
    List<StateMachineModule> stateMachines();

    /// Returns the controllers that do the feature's background work. A member starts them after
    /// [#start]. The simulator runs them without calling [#start].
    default List<ControllerSpec> controllers() {
        return List.of();
    }

    /// Declares the names for which this feature checks permissions, so that a permission can be
    /// restricted to the feature. No other feature may declare one of these names. With the default,
    /// operators can grant only permissions that apply to all features.
    default List<FeatureNames> permissionNames() {
        return List.of();
    }

    /// Declares the names that each team gets in this feature. The default gives teams nothing, and
    /// `TeamDeclarationsTest` rejects it for the features of this repository.
    default TeamNames teamNames() {
        return TeamNames.UNDECLARED;
    }

    /// Declares which rows of one of the [#stateMachines] belong to which team.
    default TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.UNDECLARED;
    }

    /// Declares how a restore or a deletion writes the rows of [#teamRows]. The default copies the
    /// rows as they are, which is right if they do not depend on each other or on sessions.
    default TeamRestore teamRestore(StateMachineModule machine) {
        return TeamRestore.of();
    }

    /// Returns the sources through which the console's search finds the names of this feature's
    /// objects.
    default List<NameSource> nameSources() {
        return List.of();
    }

    /// Returns what this feature contributes to the views of who uses what.
    default FeatureUse use() {
        return FeatureUse.NONE;
    }

    /// Returns the sources that explain this feature's changes in the list of recent changes.
    default List<ChangeSource> changeSources(ProtocolContext context) {
        return List.of();
    }

    /// Returns the sources through which the list of all locks finds this feature's locks.
    default List<LockSource> lockSources(ProtocolContext context) {
        return List.of();
    }

    /// Returns the kinds of data that a live migration can copy into this feature.
    default List<MigrationTarget> migrationTargets() {
        return List.of();
    }

    /// Returns what the load of a new cluster's initial data needs from this feature, besides
    /// [#migrationTargets].
    default List<InitialDataWriter> initialDataWriters() {
        return List.of();
    }

    /// Returns the data keys in the first [StoredDataKey#ROWS_MAX] rows that this feature may have
    /// encrypted. They show which master keys the cluster needs, and whether a member has them.
    default List<StoredDataKey> dataKeys(StoreView store) {
        return List.of();
    }

    /// Checks the feature's data in a restored cluster, for `ctl backup drill`. The default checks
    /// all that the feature declares: see [RestoredData#check]. Override it to check more.
    ///
    /// @return one line that says what was found
    /// @throws IOException if the data cannot be used; the message must give the cause
    default String checkRestored(RestoredData data) throws IOException {
        return data.check(this);
    }

    /// Returns the settings that operators can set for this feature. Every call must return the
    /// same settings. Their flags have no prefix, so each name must differ from all other flags of
    /// the server.
    default List<ProtocolSetting<?>> settings() {
        return List.of();
    }

    /// Starts the feature's services on a running member. Features start before all protocols that
    /// can be turned off.
    ///
    /// @param settings the values of [#settings]
    /// @throws IOException if the feature cannot run here. The member then does not start, so the
    ///     message must give the reason and say what to do
    default RunningFeature start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        return new RunningFeature() {};
    }
}
