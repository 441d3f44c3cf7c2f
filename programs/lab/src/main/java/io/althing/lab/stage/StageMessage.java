package io.althing.lab.stage;

/// A message of a model. The page shows the name of its record, and its fields.
public interface StageMessage {
    /// Begins a round: its sender waits for answers. All that a node sends in one step is one round.
    interface Round extends StageMessage {}

    /// Is sent whether or not there are requests, such as a heartbeat, and is counted apart.
    interface Background extends StageMessage {}

    default String label() {
        return toString();
    }
}
