package io.althing.platform.migration;

import io.althing.store.StoreView;
import io.althing.store.command.Command;
import org.jspecify.annotations.Nullable;

/// The commands that the loader of `serve --init` needs from features, and that no
/// [MigrationTarget] offers. One feature implements [Progress], which stores how far the load has
/// come. Another implements [Topics], which creates topics. Stateless.
public sealed interface InitialDataWriter {
    /// How far the load has come.
    ///
    /// @param digest identifies the data
    record Position(String digest, int stepsDone, int steps) {
        public boolean isComplete() {
            return stepsDone == steps;
        }
    }

    /// Stores the position of the load.
    non-sealed interface Progress extends InitialDataWriter {
        /// Returns the stored position, or null if no load has begun.
        @Nullable
        Position read(StoreView store);

        /// Returns a command that counts one step. It is refused unless the load is at this
        /// position, so a batch that contains it takes effect at most once.
        Command advance(Position from);
    }

    /// Creates topics.
    non-sealed interface Topics extends InitialDataWriter {
        boolean exists(StoreView store, String name);

        /// Returns the command that creates a topic.
        ///
        /// @param type the name of a type of topic in upper case, such as `ORDERED`
        /// @throws IllegalArgumentException if the topic is not valid
        Command create(String name, String type, int queues);
    }
}
