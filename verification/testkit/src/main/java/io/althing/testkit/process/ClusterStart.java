package io.althing.testkit.process;

/// Measures the start of a cluster for the report of `./althing test`, which sets the system property
/// `althing.times`. Without it nothing is logged.
///
/// @param kind `processes` or `in-process members`
public record ClusterStart(String kind, long startNanos) {
    private static final System.Logger LOG = System.getLogger(ClusterStart.class.getName());

    public static ClusterStart ofProcesses() {
        return new ClusterStart("processes", System.nanoTime());
    }

    public static ClusterStart inProcess() {
        return new ClusterStart("in-process members", System.nanoTime());
    }

    /// Reports that all members serve.
    public void end() {
        if (Boolean.getBoolean("althing.times")) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=cluster_started kind=\"{0}\" took_ms={1}",
                    kind,
                    Long.toString((System.nanoTime() - startNanos) / 1_000_000));
        }
    }
}
