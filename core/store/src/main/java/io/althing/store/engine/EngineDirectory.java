package io.althing.store.engine;

/// Where the engine of one member is stored, and where a received snapshot is assembled before it
/// replaces the engine.
public interface EngineDirectory {
    /// Opens the current engine, or creates an empty one if there is none. Also deletes the remains
    /// of an unfinished [Staging].
    Engine open();

    /// Opens the engine that [#open] would open, for reading only. It changes no file, and creates
    /// no engine.
    ///
    /// @throws EngineFailure if there is no engine, or if it is damaged
    default Engine inspect() {
        return open();
    }

    /// Returns whether there is no file with data, as before the first flush.
    default boolean isEmpty() {
        return false;
    }

    /// Starts to receive a copy of another engine. Only one copy can be received at a time. The
    /// current engine does not change before [Staging#promote].
    Staging stage();

    /// Starts a copy like [#stage], but independently of a snapshot that is being received.
    default Staging stageAside() {
        return stage();
    }

    /// Opens the engine after a copy from [#stageAside] was promoted. Unlike [#open], this keeps
    /// the snapshots that are being received or sent.
    default Engine reopen() {
        return open();
    }

    /// Makes the next [Staging#promote] keep the current engine, also after a crash. The caller must
    /// have flushed that engine.
    ///
    /// @param timeMillis names the kept engine, and decides when it is deleted
    void keepWhenReplaced(long timeMillis);

    /// Deletes the engines that were kept with an earlier time.
    void deleteReplacedBefore(long timeMillis);

    /// A copy of an engine whose files are still being received.
    interface Staging extends AutoCloseable {
        /// Writes a part of a file. The parts of each file must be written in order.
        void write(String file, long offset, byte[] bytes);

        /// Opens the complete copy, so that it can be checked. The caller must close the returned
        /// engine before it calls [#promote].
        Engine open();

        /// Replaces the current engine by the copy, atomically and durably. The old engine must be
        /// closed first. Afterwards, [EngineDirectory#open] opens the copy.
        void promote();

        /// Deletes a copy that was not promoted.
        @Override
        void close();
    }
}
