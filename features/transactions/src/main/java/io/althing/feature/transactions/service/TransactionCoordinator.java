package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.memory.HeapShare;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// The controller that makes the due calls to participants, and reports their outcomes to the log.
/// It requires a [ParticipantCaller] and [CoordinatorSettings].
///
/// It keeps no state that a new leader needs. A call whose outcome was not reported is still due,
/// so the new leader makes it again.
public final class TransactionCoordinator implements Controller {
    /// The controller that makes the calls. It confirms its leadership before each pass. Otherwise
    /// a deposed leader could call for a transaction that the new leader has already ended, and
    /// redo work that has been undone.
    public static final ControllerSpec CALLS =
            ControllerSpec.atLeader("transaction-calls", TransactionCoordinator::new);

    /// How late a new timer may be noticed. Most requests change the timers, and would otherwise
    /// wake their controller.
    private static final long TIMERS_DELAY_MILLIS = 20;

    /// The controller that rolls back, continues and deletes transactions when their timers are
    /// due.
    public static final ControllerSpec TIMERS =
            new ControllerSpec("transaction-timers", ControllerSpec.Placement.LEADER_PROPOSING, context -> {
                long keepMillis =
                        context.provided(CoordinatorSettings.class).keepEnded().toMillis();
                return ControllerSpec.soonAfterDue(
                                "",
                                TransactionsModule.MACHINE,
                                TransactionReader.changesOfRunDue(),
                                TIMERS_DELAY_MILLIS,
                                keys -> new TransactionReader(keys).runDueMillis(keepMillis),
                                TransactionRequest.of(List.of(new TransactionOperation.RunDue(keepMillis))))
                        .create()
                        .apply(context);
            });

    private final ControllerContext context;
    private final ParticipantCaller participants;
    private final CallRates rates;
    private final CallsUnderWay underWay;
    private final OutcomeWriter reports;
    private final UnansweredCalls unanswered;

    private TransactionCoordinator(ControllerContext context) {
        this.context = context;
        this.participants = context.provided(ParticipantCaller.class);
        this.rates = new CallRates(context.provided(CoordinatorSettings.class).callsPerSecond());
        this.underWay = new CallsUnderWay(rates, context.member().memory(HeapShare.WORK));
        this.reports = new OutcomeWriter(context, report -> {
            underWay.end(new CallKey(report.transaction(), report.branch()));
            context.wake();
        });
        this.unanswered = new UnansweredCalls(context, new HeldOutcomes(context, reports::addAll));
        context.watch(TransactionsModule.MACHINE, TransactionReader.changesOfCalls());
        participants.setCoordinating(true);
    }

    private <T> T read(Function<TransactionReader, T> read) {
        return context.read(TransactionsModule.MACHINE, keys -> read.apply(new TransactionReader(keys)));
    }

    /// Starts a pass only for a call that can begin, because each pass costs a round to the other
    /// members. The other due calls wait until a call has ended, or until the next second.
    @Override
    public long waitMillis(long nowMillis) {
        rates.advance(nowMillis);
        long nextMillis =
                read(reader -> reader.nextCallMillis(nowMillis, CallsUnderWay.OF_PARTICIPANT_MAX, underWay.leftOut()));
        return Controller.until(Math.min(nextMillis, rates.nextMillis()), nowMillis);
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        var due = read(reader -> reader.due(nowMillis, CallsUnderWay.OF_PARTICIPANT_MAX, underWay.leftOut()));
        boolean hasBegun = false;
        for (DueCall call : due.calls()) {
            if (underWay.begin(call)) {
                hasBegun = true;
                unanswered.add(call, participants.call(call), participants.isAwaited(call));
            }
        }
        participants.flush();
        boolean isMoreDue = hasBegun && due.calls().size() >= CallsUnderWay.READ_MAX;
        return Controller.next(
                isMoreDue ? 0 : Controller.until(Math.min(due.nextMillis(), rates.nextMillis()), nowMillis));
    }

    @Override
    public void close() {
        participants.setCoordinating(false);
        underWay.close();
        unanswered.close();
    }
}
