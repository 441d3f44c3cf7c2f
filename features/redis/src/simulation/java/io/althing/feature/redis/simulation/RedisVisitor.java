package io.althing.feature.redis.simulation;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Leaves keys of all types to expire.
final class RedisVisitor implements Visitor {
    private static final List<String> COMMANDS = List.of(
            "set KEY holder nx px 30000",
            "hset KEY:hash a 1 b 2",
            "expire KEY:hash 86400",
            "rpush KEY:list a b",
            "expire KEY:list 60",
            "zadd KEY:set 1 a 2 b",
            "expire KEY:set 3600",
            "publish KEY hello");

    @Override
    public void visit(Visit visit) {

        for (String line : COMMANDS) {
            var words = new RedisWords(
                    Stream.of(line.replace("KEY", visit.name("session")).split(" ", -1))
                            .map(Bytes::utf8)
                            .toList());
            visit.write(RedisModule.MACHINE, RedisOperation.Execute.of(0, words, RedisRights.ALL));
        }
    }
}
