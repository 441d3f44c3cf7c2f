package io.althing.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.SubscriberCount;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Every operation and table of the feature `redis`, and each command that writes.
record RedisScenario(Recording log) {
    private static final String COMMANDS = """
            set lock holder nx px 86400000, set lock holder ifeq holder keepttl, setnx a 1
            setex b 86400 x, psetex c 86400000 x
            getset a 2, getex b persist, getdel c, append b y, delifeq b xy, mset b 1 c 2, msetnx d 1, delex d ifeq 1
            incr a, incrby a 5, decr a, decrby a 2, incrbyfloat a 0.1, rename b e, renamenx c f, del e, unlink f
            expire a 86400 nx, pexpire a 96400000 gt, persist a, pexpireat a 4000000000000, expireat a 9000000000
            hset hash f 1 g 2, hmset hash h 3, hsetnx hash i 4, hincrby hash f 2, hincrbyfloat hash g 0.5, hdel hash h
            rpush list a b c d e, lpush list f g, lpushx list h, rpushx list i, lpop list, rpop list, lset list 1 j
            lrem list 1 b, ltrim list 0 4, zadd ranked 1 a 2 b 3 c 4 d 5 e -6.5 f 1800000000001 g, zincrby ranked 0.25 d
            zrem ranked a, zremrangebyscore ranked 2 (3, zremrangebyrank ranked 1 1, zpopmin ranked, zpopmax ranked
            eval redis.call('set',KEYS[1],redis.call('time')[1]..math.random(9)) 1 scripted, publish news hello
            sadd set a b c d e f, srem set a, spop set, spop set 2, sadd more b c x, smove more set x
            sinterstore both set more, sunionstore either set more, sdiffstore only set more
            set redisson_unlock_latch:lock 1 px 86400000
            althing.events KEA, setbit bits 20000 1, setrange bits 1 a, bitfield bits incrby u8 0 1
            bitop not flipped bits
            hsetex fields ex 86400 fields 2 a 1 b 2, hexpireat fields 9000000000 fields 1 b, hgetex fields fields 1 a
            copy fields copied, hpersist copied fields 1 a, hgetdel copied fields 1 b, move copied 4, pfadd visits a b
            pfmerge merged visits, msetex 1 m 1 ex 86400, linsert list after j k, lmove list moved left right
            lmpop 1 list left, sort list alpha store sorted, geoadd places 13.4 38.1 a 15.1 37.5 b
            geosearchstore near places frommember a byradius 900 km storedist, zunionstore all 2 ranked places
            zrangestore some all 0 2, zmpop 1 some min, zremrangebylex some [a [a
            select 1, set other 1, flushdb""";

    /// Stores an expiry that the rise of the feature level converts.
    void atFirstLevel() {
        var set = Stream.of("set", "dated", "1", "exat", "4000000000").map(Bytes::utf8);
        log.write(RedisModule.MACHINE, RedisOperation.Execute.of(3, new RedisWords(set.toList()), RedisRights.ALL));
    }

    void run() {
        var rights = new RedisRights(
                List.of(new RedisRights.Granted(Bytes.utf8("redis/a"), Bytes.utf8("redis/z"), true, true)));
        var watched = new RedisOperation.Watched(2, Bytes.utf8("absent"), 1, false);
        var commands = Stream.of(COMMANDS.split(", |\n"))
                .map(line -> new RedisWords(
                        Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList()))
                .toList();
        var result = log.write(
                RedisModule.MACHINE,
                new RedisOperation.Execute(
                        2,
                        commands,
                        List.of(watched),
                        rights,
                        List.of(new SubscriberCount(Bytes.utf8("n*"), true, 2)),
                        true,
                        7,
                        "10.0.0.7"));
        assertThat(((RedisResult) result.response()).replies())
                .hasSameSizeAs(commands)
                .noneMatch(RedisReply.Failure.class::isInstance);
        // One holder loses the hash, and then the others do.
        long revision = result.revision();
        for (Bytes field : List.of(Bytes.utf8("i"), Bytes.EMPTY)) {
            var release = new RedisOperation.ForceRelease(2, Bytes.utf8("hash"), field, revision);
            revision = log.write(RedisModule.MACHINE, release).revision();
        }
        log.write(RedisModule.MACHINE, new RedisOperation.RemoveExpired());
    }

    /// Needs the team `shop`, and authentication.
    void ofATeam() {
        var key = Bytes.utf8("shop:a");
        var commands = List.of(
                new RedisWords(List.of(Bytes.utf8("set"), key, key)), new RedisWords(List.of(Bytes.utf8("del"), key)));
        var watched = List.of(new RedisOperation.Watched(0, key, 1, true));
        log.write(RedisModule.MACHINE.command(
                Caller.of("root"),
                new RedisOperation.Execute(0, commands, watched, RedisRights.ALL, List.of(), false, 7, "")));
    }
}
