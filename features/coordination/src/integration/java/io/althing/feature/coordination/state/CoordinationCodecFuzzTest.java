package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.althing.fuzz.Corpus;
import io.althing.platform.encoding.ValueCodec;
import io.althing.platform.feature.Features;
import io.althing.platform.state.RefusalException;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// Coordination requests in the log: every valid request is decoded as it was encoded, and can be
/// applied without an exception.
class CoordinationCodecFuzzTest {
    private static final ValueCodec<CoordinationRequest> CODEC = new ValueCodec<>(CoordinationRequest.class);

    static List<byte[]> corpus() {
        return Corpus.of("asks");
    }

    @MethodSource("corpus")
    @FuzzTest
    void whatIsReadIsWrittenAsItWasAndCanBeCarriedOut(byte[] input) {
        CoordinationRequest request;
        Command.ModuleRequest command;
        try {
            request = CODEC.decode(Bytes.wrap(input));
            command = CoordinationModule.MACHINE.command(request);
        } catch (IllegalArgumentException | RefusalException _) {
            return;
        }
        assertThat(CoordinationModule.MACHINE.operationOf(command)).isEqualTo(request);
        carryOut(command);
    }

    /// After a session of the corpus was opened, and after it was closed: nothing is left but
    /// what outlives sessions.
    private static void carryOut(Command.ModuleRequest moduleRequest) {
        var store = Store.open(new MemoryDirectory().open(), Features.stateMachines());
        // No member proposes a request before the cluster has its feature level.
        store.apply(
                1, 1, List.of(new Command.RaiseFeatureLevel(CoordinationModule.MACHINE.featureLevel(moduleRequest))));
        var commandResults = store.apply(
                1,
                2,
                List.of(Command.GrantLease.ofSeconds(1, 10), moduleRequest, moduleRequest, new Command.RevokeLease(1)));
        store.publish();
        assertThat(commandResults.get(1)).isInstanceOf(CommandResult.ModuleResult.class);
        assertThat(commandResults.get(2)).isInstanceOf(CommandResult.ModuleResult.class);
        var left = new CoordinationQueries(store.keys(CoordinationModule.NUMBER)).totals();
        assertThat(left.holds() + left.waiting() + left.sessions()).isZero();
        store.close();
    }

    @Test
    void theCorpusHasEveryKindOfRequest() {
        assertThat(corpus().stream()
                        .map(each -> CODEC.decode(Bytes.wrap(each)).getClass())
                        .distinct()
                        .count())
                .isEqualTo(CoordinationRequest.class.getPermittedSubclasses().length);
    }

    @Test
    void slice() {
        Corpus.fuzz("asks", this::whatIsReadIsWrittenAsItWasAndCanBeCarriedOut);
    }
}
