package io.althing.feature.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.TransactionsFeature;
import io.althing.feature.transactions.service.HttpParticipant.Answer;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.CompetingTeams;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransactionCoordinatorTest {
    private static final int SECONDS_MAX = 60;
    private static final int TIMEOUT_MILLIS = 600_000;
    private static final RetryPolicy SOON = new RetryPolicy(1, 20, 3, 0);

    private final SoloMember member = new SoloMember();
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private final TransactionAccess access = new TransactionAccess(context);
    private final HttpParticipant participant = new HttpParticipant();
    private RunningFeature feature;

    @BeforeEach
    void start() {
        var transactions = new TransactionsFeature();
        var given = Map.<ProtocolSetting<?>, String>of(transactions.settings().getFirst(), "127.0.0.1");
        feature = transactions.start(context, new ProtocolSettings(transactions.settings(), given));
        context.controllers().start("transactions", transactions.controllers());
    }

    @AfterEach
    void close() {
        participant.close();
        feature.close();
        context.close();
        member.close();
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofSeconds(SECONDS_MAX).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    private TransactionReader reader() {
        return new TransactionReader(member.store().keys(TransactionsModule.NUMBER));
    }

    private Transaction awaitEnd(String id) {
        await(() -> reader().find(id).state().isOver());
        return reader().find(id);
    }

    private Branch branch(String id) {
        return reader().branches(id).getFirst();
    }

    private void write(TransactionOperation... operations) throws Exception {
        access.write(Caller.ANONYMOUS, operations).get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    private BranchSpec step(String name, String target, String... after) {
        var call = new BranchCall(target, "", TIMEOUT_MILLIS);
        return new BranchSpec(name, List.of(after), call, call, Bytes.utf8("{}"), List.of());
    }

    private static TransactionOperation.Begin begin(
            String id, TransactionKind kind, BranchCall check, boolean isSubmitted, BranchSpec... branches) {
        return new TransactionOperation.Begin(
                id, kind, "shop", TIMEOUT_MILLIS, SOON, check, List.of(branches), isSubmitted);
    }

    private void saga(String id, BranchSpec... steps) throws Exception {
        write(begin(id, TransactionKind.SAGA, null, true, steps));
    }

    @Test
    void aSagaRunsItsStepsInOrderAndKeepsTheirResults() throws Exception {
        participant.respond(call -> new Answer(200, "result of " + call.branch()));
        saga("t", step("pay", participant.url("/pay")), step("ship", participant.url("/ship?fast"), "pay"));
        assertThat(awaitEnd("t").state()).isEqualTo(TransactionState.COMMITTED);
        assertThat(participant.calls)
                .containsExactly(
                        new HttpParticipant.Call("pay", "forward", "1", "unknown", "application/json", "{}"),
                        new HttpParticipant.Call("ship", "forward", "1", "unknown", "application/json", "{}"));
        assertThat(reader().branches("t"))
                .extracting(each -> new String(each.result().array(), StandardCharsets.UTF_8))
                .containsExactly("result of pay", "result of ship");
    }

    @Test
    void aRefusedStepIsFollowedByTheCompensationsOfTheOthers() throws Exception {
        participant.respond(call -> call.toString().equals("forward ship") ? new Answer(409, "no truck") : Answer.DONE);
        saga("t", step("pay", participant.url("/pay")), step("ship", participant.url("/ship"), "pay"));
        var transaction = awaitEnd("t");
        assertThat(transaction.state()).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(transaction.reason()).contains("ship").contains("409 Conflict: no truck");
        assertThat(participant.calls)
                .extracting(HttpParticipant.Call::toString)
                .containsExactly("forward pay", "forward ship", "backward ship", "backward pay");
    }

    @Test
    void aStepUnderWayEndsBeforeItIsCompensated() throws Exception {
        var isRefused = new CountDownLatch(1);
        participant.respond(call -> {
            switch (call.toString()) {
                case "forward slow" -> await(() -> reader().find("t").state() == TransactionState.ROLLING_BACK);
                case "forward other" -> {
                    isRefused.countDown();
                    return new Answer(409, "");
                }
                default -> {
                    // Undone at once.
                }
            }
            return Answer.DONE;
        });
        saga("t", step("slow", participant.url("/")), step("other", participant.url("/")));
        assertThat(awaitEnd("t").state()).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(participant.calls)
                .extracting(HttpParticipant.Call::toString)
                .containsSubsequence("forward slow", "backward slow");
    }

    @Test
    void participantsThatHangDoNotDelayOthers() throws Exception {
        var end = new CountDownLatch(1);
        try (var hanging = new HttpParticipant()) {
            hanging.respond(_ -> {
                await(() -> end.getCount() == 0);
                return Answer.DONE;
            });
            for (int i = 0; i < CallsUnderWay.OF_PARTICIPANT_MAX * 2; i++) {
                saga("hanging-" + i, step("a", hanging.url("/")));
            }
            saga("t", step("a", participant.url("/")));
            assertThat(awaitEnd("t").state()).isEqualTo(TransactionState.COMMITTED);
            assertThat(hanging.calls).isEmpty();
            end.countDown();
            for (int i = 0; i < CallsUnderWay.OF_PARTICIPANT_MAX * 2; i++) {
                awaitEnd("hanging-" + i);
            }
        }
    }

    @Test
    void aDecisionIsDeliveredUntilTheParticipantAcceptsIt() throws Exception {
        var answers = List.of(new Answer(500, "out\nof order"), new Answer(409, "never"), new Answer(302, ""));
        participant.respond(call -> {
            int attempt = Integer.parseInt(call.attempt());
            return attempt <= answers.size() ? answers.get(attempt - 1) : Answer.DONE;
        });
        write(begin("t", TransactionKind.TCC, null, false, step("account", participant.url("/"))));
        write(new TransactionOperation.ReportTry("t", "account", true, ""));
        write(new TransactionOperation.Decide("t", true, ""));
        assertThat(awaitEnd("t").state()).isEqualTo(TransactionState.COMMITTED);
        assertThat(participant.calls).extracting(HttpParticipant.Call::attempt).containsExactly("1", "2", "3", "4");
        assertThat(participant.calls).allMatch(call -> call.tried().equals("done"));
    }

    @Test
    void theSenderOfAMessageIsAskedIfItDoesNotDecide() throws Exception {
        var decisions = List.of("what?", "unknown", "commit");
        participant.respond(call -> call.direction().equals("check")
                ? new Answer(200, decisions.get(Integer.parseInt(call.attempt()) - 1))
                : Answer.DONE);
        var check = new BranchCall(participant.url("/check"), "", TIMEOUT_MILLIS);
        write(new TransactionOperation.Begin(
                "t",
                TransactionKind.MESSAGE,
                "shop",
                1,
                SOON,
                check,
                List.of(step("mail", participant.url("/"))),
                false));
        assertThat(awaitEnd("t").state()).isEqualTo(TransactionState.COMMITTED);
        assertThat(participant.calls)
                .extracting(HttpParticipant.Call::toString)
                .containsExactly("check ", "check ", "check ", "forward mail");
    }

    @Test
    void aStepWithoutAUsableResponseSaysWhy() throws Exception {
        participant.respond(_ -> new Answer(200, "x".repeat(3 << 20)));
        saga("long", step("a", participant.url("/")));
        await(() -> branch("long").answer().contains("more than 65536 bytes"));
        saga("forbidden", step("a", "http://127.0.0.2/"));
        await(() -> branch("forbidden").answer().contains("may not connect to 127.0.0.2"));
        saga("malformed", step("a", "http://a b/"));
        await(() -> branch("malformed").answer().contains("Illegal character"));
        saga("unknown", step("a", "ftp://127.0.0.1/"));
        await(() -> branch("unknown").answer().contains("cannot call ftp:// participants"));
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> respondWithGarbage(socket));
            saga("garbage", step("a", "http://127.0.0.1:" + socket.getLocalPort()));
            await(() -> branch("garbage").answer().contains("the response is not HTTP"));
        }
        await(() -> branch("garbage").answer().contains("refused"));
        await(() -> reader().totals().stuckBranches() == 5);
        write(new TransactionOperation.Resolve("garbage", "a", "done by hand"));
        assertThat(awaitEnd("garbage").state()).isEqualTo(TransactionState.COMMITTED);
    }

    private static void respondWithGarbage(ServerSocket socket) {
        try {
            while (true) {
                try (var connection = socket.accept()) {
                    connection.getInputStream().read();
                    connection.getOutputStream().write("\u0000\u0001 garbage\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException _) {
            // The test has closed it.
        }
    }

    @Test
    void aTimeoutIsAFailedCall() throws Exception {
        var end = new CountDownLatch(1);
        participant.respond(call -> {
            if (call.attempt().equals("1")) {
                await(() -> end.getCount() == 0);
            }
            return Answer.DONE;
        });
        var call = new BranchCall(participant.url("/"), "", 50);
        saga("t", new BranchSpec("a", List.of(), call, null, Bytes.EMPTY, List.of()));
        assertThat(awaitEnd("t").state()).isEqualTo(TransactionState.COMMITTED);
        end.countDown();
    }

    @Test
    void onlyTheLeaderMakesCalls() throws Exception {
        member.leaderId = SoloMember.ID + 1;
        saga("t", step("a", participant.url("/")));
        var other = new CountDownLatch(1);
        // Both had the time for it.
        context.timers().schedule(other::countDown, 600, TimeUnit.MILLISECONDS);
        assertThat(other.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        assertThat(participant.calls).isEmpty();
        member.leaderId = SoloMember.ID;
        awaitEnd("t");
        assertThat(participant.calls).hasSize(1);
    }

    @Test
    void theCallsOfATermEndWithIt() throws Exception {
        var isCalled = new CountDownLatch(1);
        var unanswered = new CompletableFuture<CallOutcome>();
        ParticipantCallers.of(context).register("slow:", _ -> {
            isCalled.countDown();
            return unanswered;
        });
        saga("t", step("a", "slow:a"));
        assertThat(isCalled.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        member.leaderId = SoloMember.ID + 1;
        assertThat(unanswered.get(SECONDS_MAX, TimeUnit.SECONDS).kind()).isEqualTo(CallOutcome.Kind.FAILED);
        assertThat(branch("t").failures()).isZero();
    }

    @Test
    void transactionsThatAreOverAreDeletedAfterSomeTime() throws Exception {
        saga("t", step("a", participant.url("/")));
        awaitEnd("t");
        try (var other = new ProtocolContext(member, TestOptions.DEFAULT)) {
            other.provide(CoordinatorSettings.class, new CoordinatorSettings(1, Duration.ofMillis(100)));
            other.controllers().start("short retention", List.of(TransactionCoordinator.TIMERS));
            await(() -> reader().find("t") == null);
        }
    }

    @Test
    void metricsHaveTheNumbersByState() throws Exception {
        saga("t", step("a", participant.url("/")));
        awaitEnd("t");
        write(begin("u", TransactionKind.TCC, null, false));
        var metrics = new PrometheusText();
        feature.writeMetrics(metrics);
        assertThat(metrics.toString())
                .contains("althing_transactions{state=\"active\"} 1")
                .contains("althing_transactions{state=\"over\"} 1")
                .contains("althing_transactions_stuck_branches 0")
                .contains("althing_transactions_calls_total{outcome=\"succeeded\"} 1")
                .contains("althing_transactions_call_seconds_count 1")
                .contains("althing_transactions_calls_under_way 0");
    }

    @Test
    void theHangingCallsOfOneTeamDoNotStopTheSagasOfAnother() throws Exception {
        CompetingTeams.addTo(member);
        var hanging = new AtomicInteger();
        ParticipantCallers.of(context).register("worker:", _ -> {
            hanging.incrementAndGet();
            return new CompletableFuture<>();
        });
        for (int saga = 0; saga < 13; saga++) {
            int first = 100 * saga;
            sagaOf(CompetingTeams.SHOP, "shop-" + saga, 100, i -> "worker:shop-" + (first + i));
        }
        await(() -> hanging.get() >= 896);
        // These calls must wait, and must not hide the later call of bank to the same address.
        sagaOf(CompetingTeams.SHOP, "shop-last", 100, _ -> participant.url("/"));

        sagaOf(CompetingTeams.BANK, "bank-1", 1, _ -> participant.url("/"));

        assertThat(awaitEnd("bank-1").state()).isEqualTo(TransactionState.COMMITTED);
        assertThat(hanging).hasValue(896);
    }

    private void sagaOf(Caller caller, String name, int steps, IntFunction<String> target) {
        var branches = IntStream.range(0, steps)
                .mapToObj(i -> step("s" + i, target.apply(i)))
                .toList();
        access.write(
                        caller,
                        new TransactionOperation.Begin(
                                name, TransactionKind.SAGA, name, TIMEOUT_MILLIS, SOON, null, branches, true))
                .join();
    }
}
