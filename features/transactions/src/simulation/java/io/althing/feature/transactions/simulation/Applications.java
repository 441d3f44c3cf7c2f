package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionOperation.AddBranch;
import io.althing.feature.transactions.state.TransactionOperation.Begin;
import io.althing.feature.transactions.state.TransactionOperation.Decide;
import io.althing.feature.transactions.state.TransactionOperation.ReportTry;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.IssuedIds;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Simulates applications that run one transaction after another, and that abandon some
/// transactions halfway.
final class Applications {
    private static final long SECOND = 1_000_000_000L;
    private static final RetryPolicy RETRY = new RetryPolicy(100, 1_000, 3, 0);
    private static final RetryPolicy IMPATIENT = new RetryPolicy(100, 1_000, 3, 3);

    /// The maximum number of times that a request with an unknown outcome is sent.
    private static final int ATTEMPTS_MAX = 4;

    private static final int ROWS = 4;

    private static final List<TransactionKind> KINDS = List.of(
            TransactionKind.SAGA,
            TransactionKind.SAGA,
            TransactionKind.SAGA,
            TransactionKind.TCC,
            TransactionKind.TCC,
            TransactionKind.AT,
            TransactionKind.AT,
            TransactionKind.MESSAGE);

    private final SimScheduler scheduler;
    private final TransactionMembers members;
    private final SimParticipants participants;
    private final long pauseNanosMax;
    private int number;

    Applications(
            SimScheduler simScheduler, TransactionMembers members, SimParticipants participants, long pauseNanosMax) {
        this.scheduler = simScheduler;
        this.members = members;
        this.participants = participants;
        this.pauseNanosMax = pauseNanosMax;
    }

    void start(int client) {
        pause(client, scheduler.randomness().of("transactions", client));
    }

    /// If true, the applications begin no more transactions.
    boolean isClosed;

    /// If true, the transactions of the kind AT have ids and timeouts like those of Seata's clients.
    boolean hasIssuedIds;

    private void pause(int client, RandomGenerator random) {
        scheduler.after(random.nextLong(pauseNanosMax), () -> {
            if (!isClosed) {
                new Run(client, random).begin();
            }
        });
    }

    /// One transaction of one simulated application.
    private final class Run {
        private final int client;
        private final RandomGenerator random;
        private final SimulatedTransaction transaction;
        private final int branches;
        private final boolean isIssued;
        private boolean isTriedWell = true;
        private boolean isReportMissing;

        Run(int client, RandomGenerator random) {
            this.client = client;
            this.random = random;
            var kind =
                    hasIssuedIds && random.nextBoolean() ? TransactionKind.AT : KINDS.get(random.nextInt(KINDS.size()));
            this.isIssued = hasIssuedIds && kind == TransactionKind.AT;
            number++;
            String id = isIssued ? IssuedIds.of("member:8091", scheduler.nowMillis(), number) : "t" + number;
            this.transaction = new SimulatedTransaction(id, kind);
            this.branches = random.nextInt(2, 5);
        }

        void begin() {
            participants.add(transaction);
            boolean isSaga = transaction.kind == TransactionKind.SAGA;
            boolean isMessage = transaction.kind == TransactionKind.MESSAGE;
            var specs = new ArrayList<BranchSpec>();
            for (int i = 1; (isSaga || isMessage) && i <= branches; i++) {
                specs.add(spec(i));
            }
            var begin = new Begin(
                    transaction.id,
                    transaction.kind,
                    "app",
                    random.nextLong(1_000, 4_000) + (isIssued ? 2_000 : 0),
                    isSaga && random.nextInt(4) == 0 ? IMPATIENT : RETRY,
                    isMessage ? new BranchCall("worker:sender", "check", 1_000) : null,
                    specs,
                    isSaga);
            send(begin, _ -> {
                if (isSaga) {
                    end();
                } else if (isMessage) {
                    commitMessage();
                } else {
                    addBranch(1);
                }
            });
        }

        /// Sends a request, and retries while its outcome is unknown. The application abandons the
        /// transaction if the request is refused, if the outcome stays unknown, or at random to
        /// simulate a crash.
        private void send(TransactionOperation operation, Consumer<ModuleResponse> then) {
            if (random.nextInt(40) == 0) {
                end();
            } else {
                send(operation, ATTEMPTS_MAX, then);
            }
        }

        private void send(TransactionOperation operation, int attempts, Consumer<ModuleResponse> then) {
            members.write(client, operation, response -> {
                if (response instanceof TransactionRequest.Done) {
                    then.accept(response);
                } else if (response == null && attempts > 1) {
                    send(operation, attempts - 1, then);
                } else {
                    end();
                }
            });
        }

        private void end() {
            pause(client, random);
        }

        private BranchSpec spec(int branch) {
            String name = "b" + branch;
            boolean isSaga = transaction.kind == TransactionKind.SAGA;
            var before = transaction.branches.values().stream()
                    .filter(_ -> isSaga && random.nextInt(3) > 0)
                    .toList();
            var work = new BranchWork(name, before);
            if (transaction.kind == TransactionKind.AT) {
                // Most of Seata's branches must get their locks, or hardly any transaction would commit.
                int rows = isIssued && random.nextInt(8) > 0 ? 256 * ROWS : ROWS;
                work.rows.put("row " + random.nextInt(rows), "");
                work.rows.put("row " + random.nextInt(rows), "");
            }
            transaction.branches.put(name, work);
            String target = "worker:" + random.nextInt(3);
            return new BranchSpec(
                    name,
                    before.stream().map(each -> each.name).toList(),
                    new BranchCall(target, "do", 1_000),
                    transaction.kind == TransactionKind.MESSAGE ? null : new BranchCall(target, "undo", 1_000),
                    Bytes.EMPTY,
                    List.copyOf(work.rows.keySet()));
        }

        private void commitMessage() {
            scheduler.after(random.nextLong(SECOND), () -> {
                if (transaction.sender == SimulatedTransaction.Sender.UNDECIDED) {
                    transaction.sender = random.nextInt(3) == 0
                            ? SimulatedTransaction.Sender.ROLLED_BACK
                            : SimulatedTransaction.Sender.COMMITTED;
                }
                if (random.nextInt(3) == 0) {
                    // Do not report the decision, so that the cluster has to ask for it.
                    end();
                } else {
                    decide(transaction.sender == SimulatedTransaction.Sender.COMMITTED);
                }
            });
        }

        private void addBranch(int branch) {
            var spec = spec(branch);
            boolean isReported = transaction.kind == TransactionKind.TCC && random.nextInt(4) == 0;
            send(new AddBranch(transaction.id, spec, isReported), _ -> {
                var work = Objects.requireNonNull(transaction.branches.get(spec.name()));
                work.isAdded = true;
                // The participant may be slow, so that the transaction is rolled back meanwhile.
                scheduler.after(random.nextLong(random.nextInt(8) == 0 ? 4 * SECOND : SECOND / 10), () -> {
                    boolean isDone = participants.begin(transaction, work);
                    if (isDone && random.nextBoolean()) {
                        isReportMissing |= isReported;
                        next(branch);
                    } else {
                        send(new ReportTry(transaction.id, spec.name(), isDone, ""), _ -> next(branch));
                        isTriedWell &= isDone || transaction.kind == TransactionKind.TCC && random.nextBoolean();
                    }
                });
            });
        }

        private void next(int branch) {
            if (branch < branches && isTriedWell) {
                addBranch(branch + 1);
            } else {
                decide(isTriedWell && random.nextInt(4) > 0);
            }
        }

        private void decide(boolean isCommit) {
            send(new Decide(transaction.id, isCommit, ""), _ -> {
                if (isCommit) {
                    Checks.require(!isReportMissing, () -> transaction.id + " is committed without a promised report");
                    transaction.isCommitConfirmed = true;
                } else {
                    transaction.isRollbackConfirmed = true;
                }
                end();
            });
        }
    }
}
