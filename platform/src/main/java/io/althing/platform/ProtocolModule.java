package io.althing.platform;

import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The plug-in interface for a protocol that members can serve, such as ZooKeeper's or DNS. To add
/// a protocol, list the implementing class in
/// `META-INF/services/io.althing.platform.ProtocolModule`. The server needs no change.
///
/// The server instantiates the modules of all protocols at every start, even those that are turned
/// off. So keep a module cheap: give it a constructor without parameters, and declare its settings
/// as constants. Load the protocol's other classes only in [#start], which is called only if the
/// protocol is turned on.
public interface ProtocolModule {
    /// Returns the protocol's unique name: a lower-case letter, followed by lower-case letters and
    /// digits. The name is used in `--protocols`, as the prefix of the module's flags, as its
    /// section in the configuration file, and as its label in logs and metrics.
    String name();

    /// Returns whether the protocol is built in. A built-in protocol is always on, starts before
    /// the others, and has flags without a prefix. Only etcd's API and the native API are built in.
    default boolean isBuiltIn() {
        return false;
    }

    /// Returns the settings that operators can set for this protocol. Every call must return the
    /// same settings.
    default List<ProtocolSetting<?>> settings() {
        return List.of();
    }

    /// Maps each of the [#settings] that has no effect by itself to the setting that it needs. The
    /// server refuses to start if only the first one differs from its default.
    default Map<ProtocolSetting<?>, ProtocolSetting<?>> prerequisites() {
        return Map.of();
    }

    /// Returns one entry for each setting in [#settings] that opens a port. The main port comes
    /// first.
    default List<ProtocolPort> ports() {
        return List.of();
    }

    /// Declares how the clients of a team use this protocol, and the names that they need besides
    /// those of the features. `TeamDeclarationsTest` rejects the default for the protocols of this
    /// repository.
    default TeamNames teamNames() {
        return TeamNames.UNDECLARED;
    }

    /// Returns the flags that `althing up` adds for this protocol, so that examples work on a
    /// developer's machine without setup.
    default List<String> localFlags() {
        return List.of();
    }

    /// Starts the protocol on a running member. Clients can connect only after all protocols have
    /// started.
    ///
    /// @throws IOException if the protocol cannot run here. The member then does not start, so the
    ///     message must give the reason and say what to do
    Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException;
}
