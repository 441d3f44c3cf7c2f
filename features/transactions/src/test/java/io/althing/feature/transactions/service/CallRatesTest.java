package io.althing.feature.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A coordinator with a clock that the test sets.
@Timeout(50)
class CallRatesTest {
    private static final long START_MILLIS =
            Instant.parse("2100-01-01T00:00:00.990Z").toEpochMilli();

    private final AtomicLong nowMillis = new AtomicLong(START_MILLIS);
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMillis.get());
    private final BlockingQueue<Long> calledMillis = new LinkedBlockingQueue<>();

    /// Never responds, so that only the timer can start further calls.
    private final class Stock implements ParticipantCaller {
        @Override
        public CompletableFuture<CallOutcome> call(DueCall due) {
            calledMillis.add(nowMillis.get() - START_MILLIS);
            return new CompletableFuture<>();
        }
    }

    @Test
    void callsAboveTheRateAreMadeInTheNextSecond() throws Exception {
        var call = new BranchCall("worker:stock", "", 600_000);
        var branches = Stream.of("a", "b", "c")
                .map(name -> new BranchSpec(name, List.of(), call, call, Bytes.EMPTY, List.of()))
                .toList();
        var begin = new TransactionOperation.Begin(
                "t", TransactionKind.SAGA, "shop", 600_000, RetryPolicy.DEFAULT, null, branches, true);
        try (var member = new SoloMember();
                var context = new ProtocolContext(member, TestOptions.DEFAULT)) {
            member.clock = clock;
            context.provide(ParticipantCaller.class, new Stock());
            context.provide(CoordinatorSettings.class, new CoordinatorSettings(2, Duration.ofDays(1)));
            context.controllers().start("transactions", List.of(TransactionCoordinator.CALLS));
            new TransactionAccess(context).write(Caller.ANONYMOUS, begin).get();
            assertThat(List.of(calledMillis.take(), calledMillis.take())).containsOnly(0L);
            nowMillis.addAndGet(10);
            assertThat(calledMillis.take()).isEqualTo(10);
        }
    }
}
