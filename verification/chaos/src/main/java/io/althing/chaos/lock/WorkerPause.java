package io.althing.chaos.lock;

/// Pauses all workers, and reports when all of them are idle.
final class WorkerPause {
    private final Runnable onResting;
    private int working;
    private boolean isResting;
    private boolean isOver;

    /// Creates the pause control.
    ///
    /// @param onResting called when a pause was requested and no worker is active
    WorkerPause(Runnable onResting) {
        this.onResting = onResting;
    }

    /// Blocks while a pause lasts. Returns true if the worker may work, and it must then call
    /// [#leave] afterwards. Returns false after [#endAll].
    synchronized boolean enter() throws InterruptedException {
        while (isResting && !isOver) {
            wait();
        }
        working += isOver ? 0 : 1;
        return !isOver;
    }

    synchronized void leave() {
        working--;
        reportIfIdle();
    }

    synchronized boolean isWanted() {
        return isResting || isOver;
    }

    synchronized void begin() {
        isResting = true;
        reportIfIdle();
    }

    synchronized void end() {
        isResting = false;
        notifyAll();
    }

    /// Tells all workers to exit.
    synchronized void endAll() {
        isOver = true;
        notifyAll();
    }

    private void reportIfIdle() {
        if (isResting && working == 0) {
            onResting.run();
        }
    }
}
