/// The console's lab: simulations that a page controls over a WebSocket. This package has the
/// connection, and the cluster that steps Raft; `stage` and `model` have the other protocols.
@NullMarked
package io.althing.lab;

import org.jspecify.annotations.NullMarked;
