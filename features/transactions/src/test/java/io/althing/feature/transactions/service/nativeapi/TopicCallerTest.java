package io.althing.feature.transactions.service.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.platform.SoloServer;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class TopicCallerTest {
    private static final Topic TOPIC = Topic.of("orders", TopicType.ANY);

    private static DueCall call(long beganMillis, int attempt) {
        return new DueCall(
                "order-1",
                TransactionKind.SAGA,
                "shop",
                "",
                beganMillis,
                "send",
                DueCall.Direction.FORWARD,
                attempt,
                new BranchCall("topic:orders", "", 30_000),
                TryState.UNKNOWN,
                Bytes.utf8("paid"),
                Collections.emptySortedMap());
    }

    @Test
    void aReusedTransactionIdSendsItsMessageAndARetryDoesNot() {
        try (var server = new SoloServer()) {
            var messaging = MessagingAccess.of(server.context);
            messaging
                    .send(Caller.ANONYMOUS, new MessagingOperation.SaveTopic(TOPIC, true))
                    .join();
            var caller = new TopicCaller(server.context);

            caller.call(call(1_000, 1)).join();
            caller.call(call(1_000, 2)).join();
            assertThat(stored(messaging)).isEqualTo(1);

            caller.call(call(2_000, 1)).join();
            assertThat(stored(messaging)).isEqualTo(2);
        }
    }

    private static long stored(MessagingAccess messaging) {
        return messaging.readNow(reader ->
                reader.queues(TOPIC).stream().mapToLong(QueueState::nextOffset).sum());
    }
}
