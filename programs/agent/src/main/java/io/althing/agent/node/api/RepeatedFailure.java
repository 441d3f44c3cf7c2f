package io.althing.agent.node.api;

/// Logs a failure of work that is repeated when its reason changes, and logs the next success.
/// For one thread.
public final class RepeatedFailure {
    private static final System.Logger LOG = System.getLogger(RepeatedFailure.class.getName());

    private final String work;
    private String lastReason = "";

    /// @param work such as `watch pods`
    public RepeatedFailure(String work) {
        this.work = work;
    }

    public void failed(Exception failure) {
        String reason = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        if (!reason.equals(lastReason) && !Thread.currentThread().isInterrupted()) {
            LOG.log(System.Logger.Level.WARNING, "event=node_work_failed work=\"{0}\" reason=\"{1}\"", work, reason);
        }
        lastReason = reason;
    }

    public void succeeded() {
        if (!lastReason.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "event=node_work_resumed work=\"{0}\"", work);
        }
        lastReason = "";
    }
}
