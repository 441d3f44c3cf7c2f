package io.althing.feature.redis.simulation;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Leaves keys of all types to expire.
final class RedisVisitor implements Visitor {
    private static final List<String> COMMANDS = List.of(
            "set KEY holder nx px 30000",
            "hset KEY:hash a 1 b 2",
            "expire KEY:hash 86400",
            "hsetex KEY:fields ex 60 fields 2 a 1 b 2",
            "hexpire KEY:fields 3600 fields 1 b",
            "setbit KEY:bits 100000 1",
            "expire KEY:bits 60",
            "rpush KEY:list a b",
            "expire KEY:list 60",
            "zadd KEY:set 1 a 2 b",
            "expire KEY:set 3600",
            "publish KEY hello");

    @Override
    public void visit(Visit visit) {
        COMMANDS.forEach(line -> send(visit, line.replace("KEY", visit.name("session"))));
    }

    /// Creates and deletes one key for each row of the table of removals.
    @Override
    public void fillLimitedTables(Visit visit) {
        int rows = Objects.requireNonNull(RedisModule.MACHINE.retentions().get(RedisTables.REMOVALS))
                .rowsMax();
        var names = new TreeMap<Integer, String>();
        for (int i = 0; names.size() < rows; i++) {
            names.putIfAbsent(RedisKey.of(0, Bytes.utf8("k" + i)).bucket() % rows, "k" + i);
        }
        names.values().stream().gather(Gatherers.windowFixed(512)).forEach(some -> {
            send(visit, "mset " + String.join(" 1 ", some) + " 1");
            send(visit, "del " + String.join(" ", some));
        });
    }

    private static void send(Visit visit, String line) {
        var words =
                new RedisWords(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
        visit.write(RedisModule.MACHINE, RedisOperation.Execute.of(0, words, RedisRights.ALL));
    }
}
