package io.althing.platform.feature;

import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.module.StateMachineModule;
import java.io.IOException;
import java.util.List;

/// One area of the product, such as locks or messages: its replicated state and the services over it.
/// The server finds it through `META-INF/services/io.althing.platform.feature.Feature` and needs no
/// change for it.
///
/// A feature is always on, so its background work runs whichever protocols a member serves. Tools
/// that only open a store load it too: its constructor has no parameters and does no work.
public interface Feature {
    /// Returns lower-case letters and digits that no other feature has.
    String name();

    /// Returns the state machines, each with a keyspace of its own.
    List<StateMachineModule> stateMachines();

    /// Returns the background work. A member runs it after [#start], and the simulator without it.
    default List<ControllerSpec> controllers() {
        return List.of();
    }

    /// Returns the kinds of names that the console's search finds.
    default List<NameSource> nameSources() {
        return List.of();
    }

    /// Returns the settings, always the same ones. Their flags have no prefix, so each name must
    /// differ from all other flags of the server.
    default List<ProtocolSetting<?>> settings() {
        return List.of();
    }

    /// Starts the services over a running member, before any protocol that can be turned off.
    ///
    /// @param settings has the values of [#settings]
    /// @throws IOException if the feature cannot run here; the message has the reason and what to
    ///     do. The member does not start then
    default RunningFeature start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        return new RunningFeature() {};
    }
}
