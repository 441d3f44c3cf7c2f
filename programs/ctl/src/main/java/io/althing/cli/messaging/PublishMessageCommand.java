package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// Sends a message.
final class PublishMessageCommand extends ClusterCommand {
    private String name = "";
    private String text = "";
    private String orderKey = "";
    private String tag = "";
    private Map<String, String> properties = new TreeMap<>();
    private long delaySeconds;

    PublishMessageCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name("publish", "Send a message to a topic.");
        arguments.parameter("NAME", value -> name = value);
        arguments.parameter("TEXT", "the body; - for standard input", value -> text = value);
        arguments.option(
                "--order-key", "KEY", "messages with the same key keep their order", value -> orderKey = value);
        arguments.option("--tag", "TAG", "for the filters of consumers", value -> tag = value);
        arguments.map("--property", "NAME=VALUE", "can be repeated", value -> properties = value);
        arguments.option("--delay-seconds", "N", "deliver it later", Long.class, value -> delaySeconds = value);
    }

    @Override
    protected void execute(Althing althing) {
        var message = NewMessage.of(body()).orderKey(orderKey).tag(tag);
        for (Map.Entry<String, String> each : properties.entrySet()) {
            message = message.property(each.getKey(), each.getValue());
        }
        if (atLeast(0, "--delay-seconds", delaySeconds) > 0) {
            var time = Instant.now().plus(Duration.ofSeconds(delaySeconds));
            long number = althing.topic(name).publishAt(time, message).await().number();
            commonOptions.print("the message will be delivered at " + time, "scheduled", number);
        } else {
            var offsets = althing.topic(name).publish(message).await();
            commonOptions.print("the message is stored", "offset", offsets.isEmpty() ? -1 : offsets.getFirst());
        }
    }

    private byte[] body() {
        if (!text.equals("-")) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return System.in.readAllBytes();
        } catch (IOException e) {
            throw CommandFailure.misused("cannot read standard input: " + e.getMessage());
        }
    }
}
