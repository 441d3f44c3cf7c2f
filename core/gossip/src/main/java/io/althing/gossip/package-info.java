/// The gossip protocol with which agents detect failed machines: SWIM (Das, Gupta, Motivala, 2002)
/// with the Lifeguard extensions (Dadgar, Phillips, Currey, 2018).
///
/// **Data.** Each agent keeps a table of all agents with their status and their *incarnation*, a
/// counter that only the agent itself raises. A higher incarnation overrides older information.
///
/// **Flow.** Each agent pings another one at regular intervals. If there is no answer, even through
/// other agents, the target becomes a *suspect*. A suspect that is alive refutes the suspicion by
/// raising its incarnation. Otherwise it is declared failed after a timeout. Status updates spread
/// by riding on the packets of the protocol. The failure is written to the registry only when a
/// majority of the failed agent's *witnesses* agree; see [FailureVotes].
///
/// **Structure.** [Gossip] is a pure state machine: it takes one input and returns a list of
/// effects. It uses no threads, clocks or sockets. Time is an argument and the random generator is
/// injected, so thousands of agents can run in one simulation.
@NullMarked
package io.althing.gossip;

import org.jspecify.annotations.NullMarked;
