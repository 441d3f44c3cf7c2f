package io.althing.agent.node.api;

/// Logs the failures of a repeated task without flooding the log. A failure is logged only if its
/// reason differs from the previous one, and the first success after a failure is logged too. Not
/// thread-safe.
public final class RepeatedFailure {
    private static final System.Logger LOG = System.getLogger(RepeatedFailure.class.getName());

    private final String work;
    private String lastReason = "";

    /// @param work the name of the task in the log, such as `watch pods`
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
