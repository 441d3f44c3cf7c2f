/// A cluster of processes on this machine: what the launcher's commands `up`, `down`, `stop` and
/// `start` do. The demo uses it too, and `ctl` finds its members here.
@NullMarked
package io.althing.cli.local;

import org.jspecify.annotations.NullMarked;
