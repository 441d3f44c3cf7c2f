/// The server side of the console's Lab, where users run distributed protocols in a simulation and
/// inject faults. The simulations never touch the member's real data.
///
/// A browser page opens a WebSocket (`LabSocket`) and sends JSON requests (`LabRequest`). Its
/// `LabSession` checks the user's token on each request, and then runs one of two kinds of
/// simulation:
///
/// - A `LabCluster` runs five instances of the production Raft code. The page advances it step by
///   step, and `LabTimeline` reports the events.
/// - A `Stage` runs a small model of a protocol, such as Paxos, from start to end. The models are
///   in the package `model`, and prepared examples are in `scenario`.
///
/// A "move" is an action that the user schedules, such as a crash or a write. Simulations use
/// virtual time and are deterministic: the same seed and the same moves always give the same
/// events. `Lab` limits the number of connected pages and runs only one simulation at a time, so
/// that the Lab cannot overload the member.
@NullMarked
package io.althing.lab;

import org.jspecify.annotations.NullMarked;
