package io.althing.platform;

import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.io.IOException;
import java.util.List;

/// A protocol that members can serve, such as ZooKeeper's or DNS. The server finds it through
/// `META-INF/services/io.althing.platform.ProtocolModule` and needs no change for it.
///
/// The server loads the modules of all protocols at every start, so a module has a constructor
/// without parameters, its settings as constants, and nothing else that takes time or memory. All
/// other classes of a protocol are loaded once [#start] is called, which is for protocols that are
/// on.
public interface ProtocolModule {
    /// Lower-case letters and digits, unique. The name in `--protocols`, the prefix of the module's
    /// flags, its section in the configuration file, and its label in logs and metrics.
    String name();

    /// Whether the protocol is always on, starts before the others, and has flags without a prefix.
    /// Only for etcd's API and the native API.
    default boolean isBuiltIn() {
        return false;
    }

    /// The settings, always the same ones.
    default List<ProtocolSetting<?>> settings() {
        return List.of();
    }

    /// One entry for each setting in [#settings] that opens a port. The main port comes first.
    default List<ProtocolPort> ports() {
        return List.of();
    }

    /// Flags that `althing up` adds, so that examples work on a developer's machine without setup.
    default List<String> localFlags() {
        return List.of();
    }

    /// Starts the protocol over a running member. Clients connect once all protocols have started.
    ///
    /// @throws IOException if the protocol cannot run here; the message has the reason and what to
    ///     do. The member does not start then
    Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException;
}
