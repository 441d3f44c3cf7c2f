package io.althing.simulation.script;

import java.util.random.RandomGenerator;

/// The conditions of one run, generated from its seed.
///
/// @param clients how many clients read and write keys
/// @param lockers how many clients hold locks and change the resources that the locks protect
/// @param watchers how many clients watch keys
/// @param safetyNanos the duration of the phase with faults
/// @param thinkMillis the mean time between two requests of a client
/// @param valueBytes the approximate size of values
/// @param electionMillis the election timeout, which is ten heartbeat intervals
/// @param clockDrift the largest fraction by which a clock runs fast or slow
/// @param replyLoss the fraction of responses to writes that are lost on their way to the client
/// @param chanceShare the probability that a rare branch is enabled in this run, and also the
///     probability that an enabled branch is taken
/// @param controllers whether members run the controllers of features. This is true for every
///     generated script. A script for a bug in the core turns it off, so that a new controller does
///     not change the timing of its events.
/// @param claimants how many clients use coordination requests
/// @param zooKeeperClients how many clients have ZooKeeper sessions
/// @param registryClients how many clients own service instances
/// @param configClients how many clients change and read configuration
/// @param transactionClients how many applications run transactions
/// @param messagingClients how many clients send messages
/// @param consulClients how many clients have Consul sessions
/// @param limitedClients how many clients exceed their limits. Generated scripts have none, because
///     these clients enable authentication, which rejects all other clients.
/// @param kubernetesClients how many clients use the Kubernetes API
/// @param kubernetesNodes how many nodes run pods for Kubernetes' controllers; they replace the
///     `kubernetesClients`
/// @param redisClients how many clients use Redis' locks and counters
/// @param taskHosts how many machines have a node and a driver with actors
/// @param stackClients how many clients apply one stack
/// @param warmUpMillis how long a member warms up after each start; 0 for no warm-up
/// @param diskBytes the size of each member's disk, which a foreign file then fills; 0 for disks
///     without a limit, as in all generated scripts
/// @param withoutPromiseCheck whether members do without the reports by which they notice old copies
///     of their disks. Older scripts and low seeds do, because the reports would shift their events
public record SimConditions(
        int members,
        int clients,
        int lockers,
        int watchers,
        int keys,
        int thinkMillis,
        int valueBytes,
        long safetyNanos,
        LinkConditions link,
        int electionMillis,
        double clockDrift,
        long diskNanos,
        long flushEntries,
        long catchUpEntries,
        int segmentBytes,
        double replyLoss,
        double chanceShare,
        boolean controllers,
        int claimants,
        int zooKeeperClients,
        int registryClients,
        int configClients,
        int transactionClients,
        int messagingClients,
        int consulClients,
        int limitedClients,
        int kubernetesClients,
        int kubernetesNodes,
        int redisClients,
        int taskHosts,
        int stackClients,
        int warmUpMillis,
        long diskBytes,
        boolean withoutPromiseCheck) {
    private static final long MILLI = 1_000_000;

    /// Generates random conditions.
    ///
    /// @param isLate whether the run may include the workloads for Kubernetes, Redis, tasks and
    ///     stacks
    /// @param mayWarmUp whether the members of the run may have a warm-up
    /// @param checksPromises whether the members of the run notice old copies of their disks
    static SimConditions draw(RandomGenerator random, boolean isLate, boolean mayWarmUp, boolean checksPromises) {
        LinkConditions link = new LinkConditions(
                random.nextLong(50_000, 5 * MILLI),
                random.nextLong(50_000, 20 * MILLI),
                some(random, 0.2),
                some(random, 0.2),
                some(random, 0.3),
                some(random, 0.02));
        return new SimConditions(
                new int[] {1, 3, 3, 3, 3, 5, 5, 7}[random.nextInt(8)],
                random.nextInt(3, 9),
                random.nextInt(0, 6),
                random.nextInt(0, 4),
                random.nextInt(2, 8),
                new int[] {10, 40, 40, 300}[random.nextInt(4)],
                random.nextInt(4) == 0 ? random.nextInt(200, 3_000) : 0,
                random.nextLong(8_000, 20_000) * MILLI,
                link,
                new int[] {1000, 1000, 400, 150}[random.nextInt(4)],
                some(random, 0.1),
                random.nextInt(4) == 0 ? random.nextLong(50 * MILLI) + 1 : random.nextLong(2 * MILLI) + 1,
                random.nextLong(5, 60),
                random.nextLong(0, 12),
                random.nextInt(2_000, 40_000),
                some(random, 0.2),
                new double[] {0, 0, 0.25, 0.5}[random.nextInt(4)],
                true,
                new int[] {0, 0, 3, 6}[random.nextInt(4)],
                new int[] {0, 0, 2, 4}[random.nextInt(4)],
                new int[] {0, 0, 2, 5}[random.nextInt(4)],
                new int[] {0, 0, 2, 3}[random.nextInt(4)],
                random.nextInt(6) == 0 ? 2 : 0,
                random.nextInt(6) == 0 ? 2 : 0,
                random.nextInt(5) == 0 ? 3 : 0,
                0,
                isLate && random.nextInt(8) == 0 ? 3 : 0,
                isLate && random.nextInt(10) == 5 ? 3 : 0,
                isLate && random.nextInt(5) == 0 ? 3 : 0,
                isLate && random.nextInt(6) == 0 ? 3 : 0,
                isLate && random.nextInt(6) == 0 ? 3 : 0,
                mayWarmUp && random.nextInt(4) > 0 ? random.nextInt(1_000, 5_000) : 0,
                0,
                !checksPromises);
    }

    private static double some(RandomGenerator random, double max) {
        return random.nextBoolean() ? 0 : random.nextDouble() * max;
    }
}
