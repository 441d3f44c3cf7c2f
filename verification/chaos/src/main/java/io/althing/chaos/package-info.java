/// Runs a cluster of real processes under load, injects faults of machines, disks and networks, and
/// checks every response.
///
/// [Chaos] drives a run. A fault plan supplies the faults, and a client load sends requests and
/// records the responses. From time to time the clients pause, and the history since the previous
/// pause is checked. The run ends with an HTML report.
@NullMarked
package io.althing.chaos;

import org.jspecify.annotations.NullMarked;
