package io.althing.feature.redis.simulation;

import io.althing.feature.redis.simulation.RedisAction.Kind;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.node.Member;
import io.althing.platform.read.OwnState;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.workload.RequestRecorder;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Simulates clients that compete for two locks, increment a counter, and update a key under
/// `WATCH`.
final class RedisWorkload implements Workload {
    private static final long THINK_NANOS = 150_000_000L;
    private static final int FIRST_CLIENT = 1_001;
    private static final int TTL_MILLIS_MIN = 300;
    private static final int TTL_MILLIS_MAX = 2_500;
    private static final int WATCHED_REVISIONS_MAX = 25;

    private final WorkloadContext context;
    private final RequestRecorder recorder;
    private final RedisCheck check;
    private int lastId;

    RedisWorkload(WorkloadContext context) {
        this.context = context;
        this.recorder = context.recorder();
        this.check = new RedisCheck(context);
    }

    @Override
    public void start() {
        for (int client = FIRST_CLIENT;
                client < FIRST_CLIENT + context.conditions().redisClients();
                client++) {
            next(client, context.scheduler().randomness().of("redis", client));
        }
    }

    @Override
    public boolean leavesOut(String feature) {
        return feature.equals("redis") && context.conditions().redisClients() == 0;
    }

    /// Checks the run, unless it has no Redis clients. The keyspace may then contain requests from
    /// other workloads, which the check does not know.
    @Override
    public long check() {
        return context.conditions().redisClients() == 0 ? 0 : check.check();
    }

    private void next(int client, RandomGenerator random) {
        recorder.after(client, random.nextLong(THINK_NANOS), () -> {
            if (!recorder.isClosed()) {
                recorder.anyMember(random)
                        .ifPresentOrElse(member -> act(client, random, member), () -> next(client, random));
            }
        });
    }

    private void act(int client, RandomGenerator random, SimMember member) {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        String key = switch (kind) {
            case LOCK, RENEW, UNLOCK, TOKEN -> "lock";
            case ENTER, LEAVE -> "reentrant";
            case INCREMENT -> "id";
            case PUT, DELETE, PUT_IF_UNCHANGED -> "watched";
        };
        long number = kind == Kind.PUT_IF_UNCHANGED
                ? Math.max(0, recorder.observedRevision() - random.nextInt(WATCHED_REVISIONS_MAX))
                : random.nextInt(TTL_MILLIS_MIN, TTL_MILLIS_MAX);
        var action = new RedisAction(++lastId, kind, key, "client-" + client, number);
        check.sent(action, recorder.nowNanos());
        member.attempt(() -> read(member.member()));
        recorder.write(client, member, RedisModule.MACHINE.command(action.operation()), List.of(), call -> {
            check.ended(action, call);
            next(client, random);
        });
    }

    /// Reads the key `lock` from a member's state without the log, as the protocol does.
    private void read(Member member) {
        var get = RedisOperation.Execute.of(0, RedisAction.words("get", "lock"), RedisRights.ALL);
        var now = member.time();
        OwnState.read(member, RedisModule.NUMBER, keys -> Optional.ofNullable(RedisModule.read(get, keys, now)))
                .ifPresent(check::read);
    }
}
