package io.althing.bench.message;

import io.althing.bench.system.BenchCluster;
import io.althing.bench.turn.LoadMeter;
import io.althing.bench.turn.TurnFigures;
import java.io.IOException;

/// The messaging load of the overview. Each producer sends its next message when the previous one
/// is acknowledged. A message is counted when the consumer receives it.
public final class MessageTurn {
    public static final int PRODUCERS = 100;
    private static final int BYTES = 1_024;

    private MessageTurn() {}

    public static TurnFigures measure(BenchCluster cluster, LoadMeter meter) throws IOException {
        try (MessageClient client = MessageClient.connect(cluster)) {
            client.receive(body -> meter.succeeded(TimedMessages.sentNanos(body)));
            for (int i = 0; i < PRODUCERS; i++) {
                produce(client, meter);
            }
            return meter.measure(cluster);
        }
    }

    private static void produce(MessageClient client, LoadMeter meter) {
        if (!meter.isOver()) {
            // Continue on another thread: a client may complete a request at once, and its own thread must not
            // block.
            client.send(MessageClient.body(BYTES, System.nanoTime())).whenCompleteAsync((_, cause) -> {
                if (cause != null) {
                    meter.failed(cause.toString());
                }
                produce(client, meter);
            });
        }
    }
}
