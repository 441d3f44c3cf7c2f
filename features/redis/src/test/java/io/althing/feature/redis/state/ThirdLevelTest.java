package io.althing.feature.redis.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What feature level 3 adds: expiries of fields, bitmaps and notifications. Below that level, the
/// state machine must behave as the last release does.
class ThirdLevelTest {
    private static final long START_MILLIS = 1_800_000_000_000L;

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(RedisModule.MACHINE));
    private EntryTime time = EntryTime.of(START_MILLIS);

    private Object apply(Command command) {
        var results = store.apply(1, store.applied().index() + 1, time, List.of(command), ApplySupervisor.STRICT);
        store.publish();
        return results.getFirst() instanceof CommandResult.ModuleResult(var _, var response) ? response : results;
    }

    private String call(String... words) {
        var command = new RedisWords(Stream.of(words).map(Bytes::utf8).toList());
        Object result = apply(RedisModule.MACHINE.command(RedisOperation.Execute.of(0, command, RedisRights.ALL)));
        return String.valueOf(
                result instanceof RedisResult executed ? executed.replies().getFirst() : result);
    }

    private String run(String line) {
        return call(line.split(" ", -1));
    }

    private KeyspaceView keys() {
        return store.keys(RedisModule.NUMBER);
    }

    private void raise(int level) {
        apply(new Command.RaiseFeatureLevel(level));
        time = new EntryTime(START_MILLIS + 1, 0, 0, 1);
    }

    /// Advances the date and the steady time, and runs the controller until it has no work.
    private void pass(long dateMillis, long steadyMillis) {
        time = new EntryTime(START_MILLIS + dateMillis, 0, 0, 1 + steadyMillis);
        run("ping");
        time = new EntryTime(START_MILLIS + dateMillis, 0, 0, 1);
        while (Expiries.nextMillis(keys()) <= keys().time().millis()) {
            apply(RedisModule.MACHINE.command(new RedisOperation.RemoveExpired()));
        }
        RedisModule.MACHINE.checkInvariants(keys());
    }

    private List<String> fields() {
        return RedisTables.FIELDS.all().keys(keys(), 100).stream()
                .map(field -> field.name().toString())
                .toList();
    }

    @Test
    void aScriptFindsNoNewCommandOrOptionBeforeTheLevelHasRisen() {
        raise(FeatureLevel.SECOND);
        for (RedisCommand command : RedisCommands.all()) {
            if (command.featureLevel() == FeatureLevel.THIRD) {
                assertThat(call("eval", "return redis.pcall(ARGV[1]).err", "0", command.name()))
                        .isEqualTo("Bulk[value=ERR Unknown Redis command called from script]");
            }
        }
        assertThat(List.of(run("zrange z - + bylex"), run("hscan h 0 novalues")))
                .allMatch(reply -> reply.contains("syntax error"));
        assertThat(run("setbit b 1 1")).contains("needs feature level 3");

        raise(FeatureLevel.THIRD);
        assertThat(call("eval", "return redis.call('XADD', 's')", "0")).contains("called from script: 'XADD'");
    }

    @Test
    void theControllerRemovesFieldsByTheirOwnClocksAndAnnouncesIt() {
        raise(FeatureLevel.THIRD);
        run("althing.events Ex");
        run("hset old dated 1 brief 2 renewed 3 overwritten 4");
        run("hpexpireat old " + (START_MILLIS + 60_000) + " fields 1 dated");
        run("hpexpire old 1000 fields 3 brief renewed overwritten");
        run("hpexpire old 9000 fields 1 renewed");
        run("hset old overwritten 5");
        run("rename old h");

        pass(3_600_000, 0);
        assertThat(fields()).containsExactly("brief", "overwritten", "renewed");
        assertThat(RedisTables.MESSAGES.get(keys(), 0).notifications())
                .containsExactly(new RedisTables.Notification(0, Bytes.utf8("h"), "hexpired", false, true));
        pass(3_602_000, 2_000);
        assertThat(fields()).containsExactly("overwritten", "renewed");
        run("hdel h overwritten");
        pass(3_612_000, 10_000);
        assertThat(RedisTables.KEYS.all().count(keys())).isZero();
    }

    @Test
    @Tag("extended")
    void theLargestHashWithExpiringFieldsAndTheLargestBitmapCanBeDeleted() {
        raise(FeatureLevel.THIRD);
        String fill = "for i = 1, 2000 do redis.call('hsetex', 'h', 'ex', 99, 'fields', 1,"
                + " ('f'):rep(75) .. ARGV[1] .. '-' .. i, 1) end";
        for (int i = 0; i < 25; i++) {
            assertThat(call("eval", fill, "0", "" + i)).startsWith("Null");
        }
        assertThat(run("del h")).isEqualTo("Int[value=1]");

        assertThat(run("setbit b " + ((1 << 29) - 1) + " 1")).isEqualTo("Int[value=0]");
        assertThat(run("setbit b " + (1 << 29) + " 1")).contains("at most 67108864 bytes in a bitmap");
        assertThat(run("bitcount b")).isEqualTo("Int[value=1]");
        assertThat(run("get b")).contains("bytes in one read of a bitmap");
        assertThat(RedisTables.ITEMS.all().count(keys())).isOne();
        assertThat(run("del b")).isEqualTo("Int[value=1]");
        RedisModule.MACHINE.checkInvariants(keys());
    }

    @Test
    @Tag("extended")
    void aRequestInTheLogCanSortOrSearchTheLargestKeyOnlyOnce() {
        raise(FeatureLevel.THIRD);
        for (int part = 0; part < 10; part++) {
            call("eval", "for i = 1, 5000 do redis.call('zadd', 'z', i, ARGV[1] .. i + 1e4) end", "0", "" + part);
        }
        assertThat(run("zcard z")).isEqualTo("Int[value=50000]");
        for (String command :
                List.of("'sort', 'z', 'limit', 0, 1", "'geosearch', 'z', 'fromlonlat', 0, 0, 'byradius', 1, 'm'")) {
            String script = "for i = 1, ARGV[1] do redis.call(" + command + ") end";
            assertThat(call("eval", script, "0", "1")).startsWith("Null");
            assertThat(call("eval", script, "0", "2")).doesNotStartWith("Null");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sort store, true",
        "sort l by w* get # alpha, true",
        "sort l STORE d, false",
        "georadius g 0 0 1 m, true",
        "georadiusbymember g a 1 m storedist d, false",
        "set k v, false"
    })
    void aSortOrSearchThatStoresNothingNeedsNoLog(String line, boolean isRead) {
        raise(FeatureLevel.THIRD);
        var words =
                new RedisWords(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
        var operation = RedisOperation.Execute.of(0, words, RedisRights.ALL);

        assertThat(operation.onlyReads()).isEqualTo(isRead);
        assertThat(RedisModule.read(operation, keys(), keys().time()) != null || !isRead)
                .isTrue();
    }

    @Test
    void oneRequestCanScanTheLargestSparseBitmapOnlyOnce() {
        raise(FeatureLevel.THIRD);
        run("setbit b " + ((1 << 29) - 1) + " 1");
        for (String command : List.of("'bitcount', 'b'", "'bitpos', 'b', 1")) {
            String script = "for i = 1, ARGV[1] do redis.call(" + command + ") end";
            assertThat(call("eval", script, "0", "1")).startsWith("Null");
            assertThat(call("eval", script, "0", "2")).doesNotStartWith("Null");
        }
    }
}
