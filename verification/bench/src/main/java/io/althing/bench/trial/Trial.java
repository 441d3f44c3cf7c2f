package io.althing.bench.trial;

import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A benchmark scenario that runs once on a new cluster, such as a failover. A plain load of
/// repeated requests is not a trial.
public interface Trial {
    /// Returns the trial's name on the command line.
    String label();

    /// Returns a short description of the trial at this scale, for the report.
    String title(Scale scale);

    /// Returns the APIs that this trial can use. Systems with another API are skipped.
    default Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ETCD, SystemApi.ALTHING);
    }

    /// Returns the smallest number of members that the trial needs.
    default int membersMin() {
        return 1;
    }

    /// Runs the trial.
    ///
    /// @param benchCluster a new cluster that already serves requests
    /// @return the measurements; every run must return the same names in the same order
    List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException;
}
