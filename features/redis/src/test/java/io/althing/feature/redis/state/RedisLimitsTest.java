package io.althing.feature.redis.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.command.RedisNumbers;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisGlob;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.lua.LuaScript;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.Store;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Requests that would take much time or memory on all members, or tell too much.
class RedisLimitsTest {
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(RedisModule.MACHINE));
    private long index;
    private RedisRights rights = RedisRights.ALL;

    /// Returns the response to a transaction that repeats one command, or why it has none.
    private Object repeat(int count, String... words) {
        var command = new RedisWords(Stream.of(words).map(Bytes::utf8).toList());
        var operation = new RedisOperation.Execute(0, Collections.nCopies(count, command), List.of(), rights);
        CommandResult result = store.apply(1, ++index, 1_000, List.of(RedisModule.MACHINE.command(operation)))
                .getFirst();
        store.publish();
        return result instanceof CommandResult.ModuleResult(var _, var response) ? response : result;
    }

    private RedisReply run(String... words) {
        return ((RedisResult) repeat(1, words)).replies().getFirst();
    }

    private void assertRefused(Object response, String reason) {
        assertThat(response instanceof RedisResult).as("it is executed").isFalse();
        assertThat(response.toString()).contains(reason);
    }

    @Test
    void aPatternThatFailsAtOnceIsChargedForItsLength() {
        var steps = new AtomicLong();
        assertThat(RedisGlob.matches(Bytes.utf8("[" + "x".repeat(320_000)), Bytes.utf8("a"), steps::addAndGet))
                .isFalse();
        assertThat(steps.get()).isGreaterThanOrEqualTo(10_000);
    }

    @Test
    void theRepliesOfATransactionAreLimitedTogether() {
        run("eval", "for i = 1, 500 do redis.call('zadd', 'z', i, ('m'):rep(4000) .. i) end", "0");
        assertThat(repeat(7, "zrange", "z", "0", "-1") instanceof RedisResult).isTrue();
        assertRefused(repeat(9, "zrange", "z", "0", "-1"), "bytes in a reply");
        assertRefused(repeat(3, "eval", "error(('x'):rep(6e6), 0)", "0"), "bytes in a reply");
    }

    @Test
    void aKeyCannotHaveManyElementsWithLongNames() {
        String name = "('n'):rep(4000)";
        for (String command : List.of(
                "'rpush', " + name + ", i",
                "'hset', 'h', " + name + " .. i, 1",
                "'zadd', 'z', 1, " + name + " .. i",
                "'sadd', 's', " + name + " .. i")) {
            String script = "for i = 1, 2200 do redis.call(" + command + ") end";
            assertRefused(repeat(1, "eval", script, "0"), "bytes in the names of a key's elements");
        }
        run("eval", "for i = 1, 2200 do redis.call('rpush', 'l', i) end", "0");
        assertRefused(repeat(1, "rename", "l", "n".repeat(4_000)), "bytes in the names of a key's elements");
    }

    @Test
    void theCursorOfANarrowUserIsNotTheHashOfAnotherName() {
        run("mset", "bank-1", "v", "bank-2", "v", "bank-3", "v");
        rights = new RedisRights(List.of(
                new RedisRights.Granted(Bytes.utf8("redis/keys/shop"), Bytes.utf8("redis/keys/shoq"), true, true)));
        assertThat(run("scan", "0", "count", "1"))
                .isEqualTo(new RedisReply.Array(
                        List.of(new RedisReply.Bulk(Bytes.utf8("0")), new RedisReply.Array(List.of()))));

        run("eval", "for i = 1, 6000 do redis.call('mset', 'shop' .. i, 1, 'shop-' .. i, 1) end", "0");
        var found = new ArrayList<RedisReply>();
        String cursor = "0";
        do {
            var page = ((RedisReply.Array) run("scan", cursor)).elements();
            cursor = ((RedisReply.Bulk) page.getFirst()).value().toString();
            assertThat(Integer.parseInt(cursor) % 4_096).isZero();
            found.addAll(((RedisReply.Array) page.getLast()).elements());
        } while (!cursor.equals("0"));
        assertThat(found).hasSize(12_000).doesNotHaveDuplicates();
    }

    private void fillSet(int size) {
        run("eval", "for i = 1, ARGV[1] do redis.call('sadd', 's', i) end", "0", "" + size);
    }

    @Test
    @Tag("extended")
    void theWorkOfCombiningSetsIsLimited() {
        fillSet(2_000);
        for (String name : List.of("sunion", "sinter")) {
            var words = new ArrayList<>(Collections.nCopies(20_000, "s"));
            words.addFirst(name);
            assertThat(repeat(1, words.toArray(String[]::new))).isNotInstanceOf(RedisResult.class);
        }
        assertRefused(repeat(1, "srandmember", "s", "" + Long.MIN_VALUE), "random members in a reply");
    }

    @Test
    void popsTakeEachMemberOnceWithoutReadingTheWholeSet() {
        fillSet(5_000);
        // Listing the set for each of these pops would take several times the budget.
        var popped = new ArrayList<>(((RedisResult) repeat(1_000, "spop", "s")).replies());
        popped.addAll(((RedisReply.SetOf) run("spop", "s", "20")).elements());
        popped.addAll(((RedisReply.SetOf) run("spop", "s", "9000")).elements());

        assertThat(Set.copyOf(popped)).hasSize(5_000).hasSameSizeAs(popped);
        assertThat(run("exists", "s")).isEqualTo(new RedisReply.Int(0));
    }

    @Test
    void eachMemberOfASetHasTheSameChance() {
        fillSet(100);
        Map<RedisReply, Long> counts = ((RedisResult) repeat(3_000, "srandmember", "s"))
                .replies().stream().collect(Collectors.groupingBy(each -> each, Collectors.counting()));

        assertThat(counts.values()).hasSize(100).allMatch(count -> count > 10 && count < 55);
    }

    @Test
    void aScanOfASetReturnsEachMemberOnceInPagesWhileOthersAreRemoved() {
        fillSet(1_000);
        var found = new ArrayList<RedisReply>();
        String cursor = "0";
        do {
            var page = ((RedisReply.Array) run("sscan", "s", cursor, "count", "200")).elements();
            cursor = ((RedisReply.Bulk) page.getFirst()).value().toString();
            var members = ((RedisReply.Array) page.getLast()).elements();
            assertThat(members).hasSizeLessThan(210);
            found.addAll(members);
            run("srem", "s", ((RedisReply.Bulk) members.getFirst()).value().toString());
        } while (!cursor.equals("0"));
        assertThat(found).hasSize(1_000).doesNotHaveDuplicates();
    }

    @Test
    void anIntegerIsExactlyWhatRedisPrints() {
        for (long each : new long[] {0, 7, -7, Long.MAX_VALUE, Long.MIN_VALUE}) {
            assertThat(RedisNumbers.integerOf(Bytes.utf8(Long.toString(each)))).isEqualTo(each);
        }
        assertThat(List.of("", "-", "-0", "+1", "01", "1 ", "a", "1:", "9223372036854775808", "18446744073709551617"))
                .allMatch(text -> RedisNumbers.integerOf(Bytes.utf8(text)) == null);
    }

    @Test
    void scriptsThatNeverEndShareTheStepsOfTheirEntry() {
        var words = new RedisWords(
                Stream.of("eval", "while true do end", "0").map(Bytes::utf8).toList());
        var command = RedisModule.MACHINE.command(new RedisOperation.Execute(0, List.of(words), List.of(), rights));

        var results = store.apply(1, ++index, 1_000, Collections.nCopies(8, command));

        assertThat(results.getLast()).isEqualTo(new CommandResult.Failed(1, CommandResult.Failure.ENTRY_FULL));
        // The store counts only the steps that it has allowed, so look at what a script runs before it asks.
        var largestCharge = new AtomicLong();
        var host = new LuaScript.Host() {
            @Override
            public RedisReply call(List<Bytes> ignored) {
                throw new AssertionError("the script has no command");
            }

            @Override
            public void step(long count) {
                largestCharge.accumulateAndGet(count, Math::max);
            }

            @Override
            public long randomSeed() {
                return 0;
            }
        };
        LuaScript.compile(Bytes.utf8("for i = 1, 100000 do end")).run(List.of(), List.of(), host);
        assertThat(largestCharge.get()).isLessThan(2_000);
    }
}
