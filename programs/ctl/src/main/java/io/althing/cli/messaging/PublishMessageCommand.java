package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.InstantFormat;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/// Sends a message.
final class PublishMessageCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<String> text = parameter("TEXT", "the body; - for standard input");
    private final Argument<String> orderKey =
            option("--order-key", "KEY", "messages with the same key keep their order");
    private final Argument<String> tag = option("--tag", "TAG", "for the filters of consumers");
    private final Argument<Map<String, String>> properties = mapOption("--property", "NAME=VALUE", "can be repeated");
    private final Argument<Long> delaySeconds = option("--delay-seconds", "N", "deliver it later", 0L);

    @Override
    protected void execute(Althing althing) {
        var message = NewMessage.of(body()).orderKey(orderKey.get()).tag(tag.get());
        for (Map.Entry<String, String> each : properties.get().entrySet()) {
            message = message.property(each.getKey(), each.getValue());
        }
        if (atLeast(0, "--delay-seconds", delaySeconds.get()) > 0) {
            var time = Instant.now().plus(Duration.ofSeconds(delaySeconds.get()));
            long number =
                    althing.topic(name.get()).publishAt(time, message).await().number();
            commonOptions.print("the message will be delivered at " + InstantFormat.of(time), "scheduled", number);
        } else {
            var offsets = althing.topic(name.get()).publish(message).await();
            commonOptions.print("the message is stored", "offset", offsets.isEmpty() ? -1 : offsets.getFirst());
        }
    }

    private byte[] body() {
        if (!text.get().equals("-")) {
            return text.get().getBytes(StandardCharsets.UTF_8);
        }
        try {
            return System.in.readAllBytes();
        } catch (IOException e) {
            throw CommandFailure.misused("cannot read standard input: " + e.getMessage());
        }
    }
}
