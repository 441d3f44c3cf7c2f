package io.althing.lab.stage;

/// A message between the nodes of a model. By default the page shows the name and the fields of the
/// implementing record.
public interface StageMessage {
    /// A message whose sender waits for answers. The page counts round trips by these messages: all
    /// that a node sends in one step count as one round.
    interface Round extends StageMessage {}

    /// A message that is sent even without client requests, such as a heartbeat. These messages are
    /// counted separately.
    interface Background extends StageMessage {}

    default String label() {
        return toString();
    }
}
