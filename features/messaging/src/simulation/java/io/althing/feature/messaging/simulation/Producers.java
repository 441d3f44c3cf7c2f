package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.simulation.SentMessage.Fate;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.platform.state.Refusal;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.command.ModuleResponse;
import java.util.ArrayList;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates producers that send immediate, delayed and transactional messages. Some producers fail
/// before they decide a transaction, or before the cluster learns the decision.
final class Producers {
    private static final long SECOND = 1_000_000_000L;

    /// The maximum number of times that a publish with an unknown outcome is sent.
    private static final int ATTEMPTS_MAX = 20;

    private static final int ORDER_KEYS = 4;
    private static final int TAGS = 3;
    private static final int ANSWERING_CLIENT = 500;

    /// The number of sender ids that prepared messages use. The last id is not connected to any
    /// member.
    private static final int SENDERS = 4;

    /// The fraction of transaction checks that get no answer, until the producers are closed.
    private static final double LOST_ANSWERS = 0.2;

    private final SimScheduler scheduler;
    private final MessagingMembers members;
    private final long pauseNanosMax;
    private final RandomGenerator answers;
    private int active;

    /// All messages that were sent, by their body text.
    final SortedMap<String, SentMessage> sent = new TreeMap<>();

    /// If true, the producers send no more messages.
    boolean isClosed;

    Producers(SimScheduler simScheduler, MessagingMembers members, long pauseNanosMax) {
        this.scheduler = simScheduler;
        this.members = members;
        this.pauseNanosMax = pauseNanosMax;
        this.answers = simScheduler.randomness().of("check-backs", 0);
    }

    void start(int client) {
        new Run(client, scheduler.randomness().of("producers", client)).pause();
    }

    boolean isIdle() {
        return isClosed && active == 0;
    }

    /// A producer connected to one member, which answers that member's transaction checks.
    final class Connection implements ConnectedProducers.Producer {
        private final long member;

        Connection(long member) {
            this.member = member;
        }

        @Override
        public String clientId() {
            return "sender" + Math.floorMod(member, SENDERS - 1);
        }

        @Override
        public boolean maySend(String topic) {
            return true;
        }

        @Override
        public boolean sendsTo(String topic) {
            return true;
        }

        @Override
        public void ask(PreparedMessage prepared) {
            var fate = Objects.requireNonNull(sent.get(prepared.id())).fate;
            if (fate != Fate.OPEN && (isClosed || answers.nextDouble() >= LOST_ANSWERS)) {
                var end = new MessagingOperation.EndPrepared(prepared.id(), fate == Fate.SENT);
                members.write(ANSWERING_CLIENT, end, response -> checkDecided(prepared.id(), response));
            }
        }
    }

    /// Checks that a commit or rollback was not refused.
    private static void checkDecided(String transaction, @Nullable ModuleResponse response) {
        Checks.require(
                !(response instanceof Refusal), () -> "the decision of " + transaction + " was refused: " + response);
    }

    private final class Run {
        private final int client;
        private final RandomGenerator random;
        private long sequence;

        Run(int client, RandomGenerator random) {
            this.client = client;
            this.random = random;
        }

        void pause() {
            scheduler.after(random.nextLong(pauseNanosMax), () -> {
                if (!isClosed) {
                    active++;
                    next();
                }
            });
        }

        private void end() {
            active--;
            pause();
        }

        private void next() {
            int kind = random.nextInt(6);
            if (kind == 0) {
                prepare();
            } else {
                publish(kind == 1);
            }
        }

        private SentMessage message(long deliverAtMillis, boolean isPrepared) {
            int orderKey = random.nextInt(ORDER_KEYS);
            var message = new SentMessage(
                    "m" + (sent.size() + 1),
                    client,
                    orderKey == 0 ? "" : "key " + orderKey,
                    "tag" + random.nextInt(TAGS),
                    deliverAtMillis,
                    isPrepared);
            sent.put(message.text, message);
            return message;
        }

        private void publish(boolean isLater) {
            long atMillis = isLater ? members.dateMillis() + random.nextLong(3_000) : 0;
            var messages = new ArrayList<SentMessage>();
            for (int i = random.nextInt(1, 4); i > 0; i--) {
                messages.add(message(atMillis, false));
            }
            var operation = new MessagingOperation.Publish(
                    MessagingWorkload.TOPIC,
                    messages.stream().map(SentMessage::message).toList(),
                    "producer" + client,
                    ++sequence,
                    atMillis);
            send(operation, ATTEMPTS_MAX, response -> {
                if (!(response instanceof MessagingResponse(var _, var results, var _))) {
                    end();
                    return;
                }
                var published = (Published) results.getFirst();
                for (int i = 0; i < messages.size(); i++) {
                    messages.get(i).fate = Fate.SENT;
                    if (!published.positions().isEmpty()) {
                        messages.get(i).isAt(published.positions().get(i));
                    }
                }
                if (published.scheduled() != 0 && random.nextInt(3) == 0) {
                    int cancelled = random.nextInt(messages.size());
                    cancel(messages.get(cancelled), published.scheduled() + cancelled);
                } else {
                    end();
                }
            });
        }

        /// Sends a request until its outcome is known, at most `attempts` times.
        ///
        /// @param then receives the response, or null if the outcome is still unknown
        private void send(MessagingOperation operation, int attempts, Consumer<@Nullable ModuleResponse> then) {
            members.write(client, operation, response -> {
                if (response == null && attempts > 1) {
                    send(operation, attempts - 1, then);
                } else {
                    then.accept(response);
                }
            });
        }

        private void cancel(SentMessage message, long scheduled) {
            var operation = new MessagingOperation.CancelScheduled(message.deliverAtMillis, scheduled);
            scheduler.after(
                    random.nextLong(2 * SECOND),
                    () -> members.write(client, operation, response -> {
                        if (response == null) {
                            message.fate = Fate.OPEN;
                        } else if (response instanceof MessagingResponse) {
                            message.fate = Fate.NEVER;
                        }
                        end();
                    }));
        }

        /// Prepares a transactional message, and decides it later. The body text of the message
        /// serves as the transaction id.
        private void prepare() {
            var message = message(0, true);
            var operation = new MessagingOperation.Prepare(
                    message.text,
                    MessagingWorkload.TOPIC,
                    message.message(),
                    random.nextLong(500, 3_000),
                    "sender" + random.nextInt(SENDERS));
            send(operation, 3, response -> {
                if (response instanceof MessagingResponse) {
                    scheduler.after(random.nextLong(4 * SECOND), () -> decide(message));
                } else {
                    message.fate = Fate.NEVER;
                    end();
                }
            });
        }

        private void decide(SentMessage message) {
            // Record the local decision first. A producer that crashes before deciding counts as having rolled
            // back.
            boolean isCommit = random.nextInt(3) > 0;
            message.fate = isCommit ? Fate.SENT : Fate.NEVER;
            if (random.nextInt(3) == 0) {
                // Do not report the decision, so that the cluster has to ask for it.
                end();
                return;
            }
            send(new MessagingOperation.EndPrepared(message.text, isCommit), 2, response -> {
                checkDecided(message.text, response);
                end();
            });
        }
    }
}
