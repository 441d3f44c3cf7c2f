package io.althing.compatibility.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Commands on a few keys, most of them valid, whose replies do not depend on the time or on an
/// order that Redis leaves open.
final class RandomCommands {
    /// A word in capitals stands for one of its values, a word in brackets is optional, and `|`
    /// separates choices.
    private static final List<String> FORMS = List.of("""
            get|strlen|getdel|incr|decr|type|persist|pexpiretime|expiretime S
            set S V [nx|xx|get] [keepttl|get|nx]
            set S V [nx|xx] pxat|exat AT [get]
            set S V ifeq V [get]
            set S V ex|px BAD
            setex|psetex S BAD V
            setnx|getset|append|delifeq S V
            getrange S N N
            getex S [persist]
            getex S pxat|exat AT
            incrby|decrby S I
            incrbyfloat S D
            mget|exists|touch S K [K]
            mset|msetnx S V [S] [V]
            del|unlink K [K]
            rename|renamenx K K
            pexpireat|expireat K AT [nx|xx|gt|lt] [gt|lt|no]
            expire|pexpire K BAD
            pexpiretime|type|persist K
            ttl|pttl missing
            dbsize
            hset|hmset H M V [M] [V]
            hsetnx H M V
            hget|hexists|hstrlen H M
            hmget|hdel H M [M]
            hlen H
            hincrby H M I
            hincrbyfloat H M D
            lpush|rpush|lpushx|rpushx L M [M] [M]
            rpush L M M M
            lpop|rpop L [N]
            llen L
            lindex L N
            lrem L N M
            lset L 0|1|2|-1|-2|100|x|-2147483649|2147483648 M
            lrange|lrange|ltrim L N N
            zadd Z [nx|xx|gt|lt] [ch|incr|gt] F M
            zadd Z F M F M [F] [M]
            zincrby Z F M
            zscore|zrem|zmscore Z M [M]
            zrank|zrevrank Z M [withscore]
            zcard Z
            zrange|zrevrange Z N N [withscores|rev]
            zrangebyscore|zrevrangebyscore Z B B [withscores]
            zrangebyscore|zrevrangebyscore Z B B limit U N
            zrange Z B B byscore [rev] [withscores]
            zcount|zremrangebyscore Z B B
            zremrangebyrank Z N N
            zpopmin|zpopmax Z [N]
            sadd T M [M] [M]
            sadd T M M M
            srem|smismember T M [M]
            sismember T M
            scard T
            smove T T M
            sinterstore|sunionstore|sdiffstore K T [T] [T]
            sintercard N T [T] [limit] [N]
            sintercard 2 T T limit N
            spop|srandmember missing [N]
            spop|srandmember T 0|x [0]
            setrange S O V
            append|strlen S V
            getrange S O O
            msetex N S V [S] [V] [nx|xx] [keepttl|get]
            msetex 1|2 S V S V pxat|exat 4000000000000|0|x [nx|xx]
            set volatile V ex|px TTL
            expire|pexpire volatile TTL [nx|xx]
            set S V [ifeq|xx|get|keepttl|persist] [V] [nx|get]
            getex S ex|px|keepttl BAD
            setbit S O BIT
            setbit S O 1
            getbit S O
            bitcount S [O] [N] [bit|byte|x]
            bitcount S N N bit|byte
            bitpos S BIT [N] [O] [bit|byte]
            bitpos S BIT N N bit|byte
            bitop and|or|xor|not|x K S [S] [S]
            bitfield|bitfield_ro S get W P [get] [W] [P]
            bitfield S overflow wrap|sat|fail|x set|incrby W P I incrby W P I
            bitfield S set|incrby W P I
            pfadd Y [M] [M] [V] [D]
            pfcount|pfmerge Y [Y] [S]
            copy K K [replace] [db] [N]
            copy K K replace
            move K N
            sort|sort_ro L|Z [asc|desc] [alpha] [limit] [N] [N]
            sort|sort_ro L|T|Z [desc] alpha limit N N
            sort L|T|Z [desc] by BY get BY [get] [BY] store K
            sort_ro L|Z [desc] by BY get BY
            hexpireat|hpexpireat H AT [nx|xx|gt|lt] [gt] fields 2 M M
            hpexpireat H AT fields N M [M]
            hexpire|hpexpire H BAD fields 1 M
            hexpiretime|hpexpiretime|hpersist|hgetdel H fields 2 M M
            httl|hpttl|hpersist|hgetdel missing fields N M [M]
            hsetex H [nx|xx] [fnx|fxx] [keepttl] fields 2 M V M V
            hsetex H [fnx|fxx] pxat|exat AT fields 1|1|2 M V
            hgetex H [persist] fields N M [M]
            hgetex H pxat|exat AT fields 2 M M
            hrandfield|zrandmember missing [N] [withvalues|withscores]
            linsert L before|after|x M M
            lpos L M [rank|count|maxlen] [N]
            lpos L M rank N count N [maxlen] [N]
            lmove L L left|right|x left|right
            rpoplpush L L
            lmpop 1|2|N L [L] left|right [count] [N]
            lmpop 2 L L left|right count N
            zmpop 1|2|N Z [Z] min|max [count] [N]
            zmpop 2 Z Z min|max count N
            zadd X 0 M 0 M 0 M
            zrangebylex|zrevrangebylex X R R [limit] [U] [U]
            zlexcount|zremrangebylex X R R
            zrange X R R bylex [rev] [withscores]
            zrangestore K X R R bylex [rev]
            zrangestore K Z N N [rev|withscores]
            zrangestore K Z B B byscore limit U N
            zunion|zinter|zdiff 2 Z Z|T [withscores]
            zunion|zinter 2 Z Z|T weights F F aggregate sum|min|max|x withscores
            zunionstore|zinterstore|zdiffstore K 2|N Z Z|T [withscores]
            zunionstore|zinterstore K 3 Z Z|T Z weights F F F [aggregate] [max]
            zintercard 2|N Z Z|T [limit] [N]
            geoadd E1 [nx|xx] [ch] LON LAT M [LON] [LAT] [M]
            geoadd E1 13.361389|15.087269|12.758489 38.115556|37.502669|38.788135 M
            geodist E1 M M [m|km|mi|ft|x]
            geopos|geohash E1 [M] [M]
            geosearch E1 frommember a|b|c byradius DIST m|km|mi asc|desc [withdist] [withhash] [withcoord]
            geosearch E1 fromlonlat LON LAT bybox DIST DIST km|ft asc [withdist] [count] [N]
            geosearch E1 fromlonlat 14 38 byradius DIST km count 1|2|0 [desc]
            geosearch missing [frommember] [M] [byradius] [DIST] [km] [any] [storedist] [withdist]
            geosearchstore E2 E1 fromlonlat 14 38 byradius DIST km [withdist]
            georadius|georadius_ro E1 LON LAT DIST km|mi asc|desc [withdist] [withhash]
            georadiusbymember|georadiusbymember_ro E1 a|b DIST km asc
            georadius E1 14 38 DIST km store E2
            zrange E1|E2 0 -1 withscores
            memory usage missing [samples] [N]
            echo|ping [V]
            publish V V
            nothing [V] [V]""".split("\n"));

    /// Commands that list elements in any order.
    private static final List<String> LISTINGS = List.of(
            "smembers T",
            "sinter|sunion|sdiff T [T] [T]",
            "spop|srandmember T 100",
            "sscan T 0 match G",
            "hscan H 0 match G [novalues]",
            "zscan X 0 match G [noscores]",
            "hrandfield H 100 [withvalues]",
            "zrandmember Z 100 [withscores]",
            "hgetall|hkeys|hvals H",
            "keys G",
            "keys G");

    /// Only for transactions, in which they do not wait.
    private static final List<String> BLOCKING = List.of(
            "blpop|brpop L [L] D",
            "blmove L L left|right left|right D",
            "brpoplpush L L D",
            "blmpop D 2 L L left|right [count] [N]",
            "bzpopmin|bzpopmax Z [Z] D",
            "bzmpop D 2 Z Z min|max [count] [N]");

    /// Commands for the connection or the server, which neither scripts nor transactions may have.
    private static final List<String> OF_CONNECTION = List.of(
            "select 0|0|0|0|1|15|16|-1|x|2147483648",
            "hello 0|1|4|5|-3|x|9223372036854775807|9223372036854775808 [setname] [V]",
            "hello 2|3 auth|setname|x",
            "client setname|getname|x [V]",
            "config set notify-keyspace-events E",
            "config get notify-keyspace-events|notify-*|NOTIFY-KEYSPACE-EVENTS|none",
            "subscribe|psubscribe|watch|auth|config|client|exec|discard");

    /// The pieces of a pattern. Together they cover the whole grammar, also unfinished classes.
    private static final List<String> GLOB_PIECES =
            List.of("* * * ? ? a b s h 1 2 [ [ ] ] ^ - \\ [a-c] [^a] [c-a] [s-t] [\\]] [] [^] \\* \377".split(" ", -1));

    private static final String INTEGER_BOUNDS =
            " 2147483647 2147483648 -2147483649 9223372036854775807 -9223372036854775808 9223372036854775808";

    /// Each list has ordinary values first, and then the boundaries and odd spellings of its field.
    private static final Map<String, String> VALUES = Map.ofEntries(
            Map.entry("K", "s1 s2 h1 h2 l1 l2 z1 z2 t1 t2 "),
            Map.entry("S", "s1 s2"),
            Map.entry("H", "h1 h2"),
            Map.entry("L", "l1 l2"),
            Map.entry("Z", "z1 z2"),
            Map.entry("T", "t1 t2 t3"),
            // A sorted set whose members all have one score, and estimates of numbers of elements.
            Map.entry("X", "x1"),
            Map.entry("Y", "y1 y2"),
            Map.entry("M", "a b c d a b 1 2 \0\1 \377 "),
            Map.entry("V", "1 2 -7 a 3.5 01 -0 9223372036854775807 -9223372036854775808 \377\r\n "),
            Map.entry("I", "1 -1 5 1000 0 127 128 -129 255 1.5 +1" + INTEGER_BOUNDS),
            Map.entry("N", "0 0 0 1 1 1 1 2 2 2 3 -1 -1 -1 -2 -2 -5 100 x -0 " + INTEGER_BOUNDS),
            // Valkey's reply to a negative offset depends on how it has encoded the sorted set.
            Map.entry("U", "0 0 1 1 2 100 x 2147483648 9223372036854775807"),
            Map.entry("D", "0.1 1 -2.25 1e3 10.5 3.0e-5 0 -0 .5 5. +1 1E2 1e x inf -Infinity nan "),
            Map.entry("F", "0 1 1 2 2 -3 2.5 0.1 1800000000001 1e30 1e-9 inf -inf nan x -0 1e308 1e309 1e-400 0x10 "),
            Map.entry("B", "-inf -inf +inf +inf 0 1 (1 2.5 (2.5 -3 (0 1800000000001 x ( (inf (-inf -0 1e309 nan "),
            Map.entry("R", "- - + + [a (a [b (c [d [ ( [\377 a -a "),
            Map.entry("AT", "4000000000000 4000000000999 5000000000000 5000000000000 1 x 0 -1 9223372036854775807"),
            Map.entry("TTL", "100000 2147483648 9000000000000000 9223372036854775 9223372036854776"),
            Map.entry("BAD", "0 -5 x 9223372036854775807 -9223372036854775808"),
            // Offsets in bits or bytes, also around the ends of our pages.
            Map.entry("O", "0 1 7 8 9 23 2047 2048 4095 16383 16384 16391 40000 -1 x 4294967296"),
            Map.entry("BIT", "0 0 0 1 1 1 2 -1 x"),
            Map.entry("W", "u1 i1 u8 i8 i5 u16 u63 i63 i64 u64 i0 i65 I8 x"),
            Map.entry("P", "0 0 3 8 #1 #2 16380 #2047 -1 # 4294967296 #4294967296"),
            Map.entry("E1", "g1"),
            Map.entry("E2", "g2"),
            Map.entry("LON", "13.361389 15.087269 14 2 -180 179.999 -1.1 180.1 x"),
            Map.entry("LAT", "38.115556 37.502669 38 2 -85.05112878 85 85.06 x"),
            Map.entry("DIST", "0 1 100 200 200 500 5000 200000 -1 x"),
            Map.entry("BY", "# s* h*->a h*-> nosort *"),
            Map.entry("E", "KEA KEA EA KA Egx K$l Eshz KEg$lshzxn En A Q "));

    private static final List<String> SCRIPTS = List.of(
            "return redis.call(unpack(ARGV))",
            "return redis.pcall(unpack(ARGV))",
            "local reply = redis.call(unpack(ARGV)) return {type(reply), reply}",
            "redis.setresp(3) return redis.call(unpack(ARGV))");

    private final SplittableRandom random;

    RandomCommands(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /// Returns a command, a script, or the commands of a transaction.
    List<List<String>> next() {
        return switch (random.nextInt(20)) {
            case 0 -> transaction();
            case 1, 2, 3 ->
                List.of(Stream.concat(Stream.of("eval", oneOf(SCRIPTS), "0"), command().stream())
                        .toList());
            case 4 -> List.of(command(oneOf(OF_CONNECTION)));
            case 5 -> List.of(List.of("multi"), command(oneOf(BLOCKING)), List.of("exec"));
            case 6 -> List.of(command(oneOf(LISTINGS)));
            case 7 ->
                List.of(Stream.concat(Stream.of("eval", oneOf(SCRIPTS), "0"), command(oneOf(LISTINGS)).stream())
                        .toList());
            default -> List.of(command());
        };
    }

    /// Returns whether the order of the elements in the reply to a command or script is left open.
    static boolean isUnordered(List<String> words) {
        return words.stream()
                .anyMatch(word -> word.matches(
                        "smembers|sinter|sunion|sdiff|spop|srandmember|[shz]scan|[hz]rand.*|hgetall|hvals|h?keys"));
    }

    private List<List<String>> transaction() {
        var commands = new ArrayList<List<String>>();
        if (random.nextBoolean()) {
            commands.add(List.of("watch", valueOf("K"), valueOf("K")));
            commands.add(command());
        }
        commands.add(List.of("multi"));
        for (int i = random.nextInt(4); i > 0; i--) {
            commands.add(command());
        }
        commands.add(List.of(random.nextInt(8) == 0 ? "discard" : "exec"));
        return commands;
    }

    private List<String> command() {
        return command(oneOf(FORMS));
    }

    private List<String> command(String form) {
        var words = new ArrayList<String>();
        for (String part : form.split(" ", -1)) {
            if (!part.startsWith("[") || random.nextBoolean()) {
                String chosen = oneOf(List.of(part.replaceAll("[\\[\\]]", "").split("\\|", -1)));
                boolean isOtherKey = List.of("S", "H", "L", "Z", "T").contains(chosen) && random.nextInt(25) == 0;
                words.add(valueOf(isOtherKey ? "K" : chosen));
            }
        }
        // Without their count, these commands would return a random member.
        boolean needsCount =
                form.matches("(spop.srandmember T|hrandfield H|zrandmember Z|hello|memory|georadius|geosearch E1).*");
        if (words.size() > 1 && !needsCount && random.nextInt(40) == 0) {
            words.removeLast();
        }
        return words;
    }

    private String valueOf(String word) {
        if (word.equals("G")) {
            return Stream.generate(() -> oneOf(GLOB_PIECES))
                    .limit(random.nextInt(5))
                    .collect(Collectors.joining());
        }
        return oneOf(List.of(VALUES.getOrDefault(word, word).split(" ", -1)));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
