/// Runs a cluster as processes on this machine. This package implements the launcher's commands
/// `up`, `down`, `stop` and `start`. The demo uses it too, and `ctl` uses it to find the members of
/// the local cluster.
@NullMarked
package io.althing.cli.local;

import org.jspecify.annotations.NullMarked;
