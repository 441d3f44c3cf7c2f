package io.althing.feature.kubernetes.controller.all;

import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import java.util.ArrayList;
import java.util.List;

/// The reconcilers that the leader runs.
final class Reconcilers {
    private Reconcilers() {}

    static List<ReconcilerSpec> all() {
        List<ReconcilerSpec> all = new ArrayList<>();
        return all;
    }
}
