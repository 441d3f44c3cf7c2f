package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.althing.fuzz.Corpus;
import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// Coordination requests in the log: every decoded request has exactly one encoding and can be
/// applied without an exception.
class CoordinationCodecFuzzTest {
    /// Names for requests about two resources, and about one.
    private static final List<Bytes> TWO = List.of(Bytes.utf8("a"), Bytes.utf8("b"));

    private static final List<Bytes> ONE = List.of(Bytes.utf8("a"));

    static List<byte[]> corpus() {
        return Corpus.of("asks");
    }

    @MethodSource("corpus")
    @FuzzTest
    void whatIsReadIsWrittenAsItWasAndCanBeCarriedOut(byte[] input) {
        for (List<Bytes> names : List.of(ONE, TWO, List.<Bytes>of())) {
            CoordinationRequest coordinationRequest;
            try {
                coordinationRequest = CoordinationCodec.decode(names, Bytes.wrap(input));
            } catch (IllegalArgumentException _) {
                continue;
            }
            Command.ModuleRequest moduleRequest = CoordinationCodec.toCommand(coordinationRequest);
            assertThat(CoordinationCodec.decode(moduleRequest.names(), moduleRequest.request()))
                    .isEqualTo(coordinationRequest);
            carryOut(moduleRequest);
        }
    }

    /// After a session of the corpus was opened, and after it was closed: nothing is left but
    /// what outlives sessions.
    private static void carryOut(Command.ModuleRequest moduleRequest) {
        var store = Store.open(new MemoryDirectory().open(), Features.stateMachines());
        var commandResults = store.apply(
                1,
                1,
                List.of(Command.GrantLease.ofSeconds(1, 10), moduleRequest, moduleRequest, new Command.RevokeLease(1)));
        store.publish();
        assertThat(commandResults.get(1)).isInstanceOf(CommandResult.ModuleResult.class);
        assertThat(commandResults.get(2)).isInstanceOf(CommandResult.ModuleResult.class);
        var left = new CoordinationQueries(store.keys(CoordinationModule.NUMBER)).totals();
        assertThat(left.holds() + left.waiting() + left.sessions()).isZero();
        store.close();
    }

    @Test
    void slice() {
        Corpus.fuzz("asks", this::whatIsReadIsWrittenAsItWasAndCanBeCarriedOut);
    }
}
