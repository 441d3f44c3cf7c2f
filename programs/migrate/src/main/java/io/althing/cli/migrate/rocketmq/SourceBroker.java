package io.althing.cli.migrate.rocketmq;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.JsonServer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// One RocketMQ broker as the source of a migration, read either over the network or from its
/// files.
interface SourceBroker extends Closeable {
    /// The internal topic in which RocketMQ 5 keeps timed messages, which are due at a given time.
    String TIMERS = "rmq_sys_wheel_timer";

    /// The kinds of settings that a broker has. Each kind has the same JSON format in the broker's
    /// files and in its responses.
    enum Settings {
        TOPICS("topics.json", 21, "topicConfigTable"),
        GROUPS("subscriptionGroup.json", 201, "subscriptionGroupTable"),
        OFFSETS("consumerOffset.json", 43, "offsetTable"),
        DELAY_OFFSETS("delayOffset.json", 45, "offsetTable");

        final String file;
        final int request;
        final String table;

        Settings(String file, int request, String table) {
            this.file = file;
            this.request = request;
            this.table = table;
        }
    }

    /// The range of offsets in a queue.
    ///
    /// @param first the offset of the oldest message
    /// @param next the offset after the newest message
    record Ends(long first, long next) {}

    String name();

    /// Returns the broker's settings of one kind, as a JSON object with one field per entry.
    ObjectNode settings(Settings kind) throws IOException;

    Ends ends(String topic, int queue) throws IOException;

    /// Returns one or more consecutive messages, starting at `offset`. The offset must be within
    /// [#ends].
    List<BrokerMessage> messages(String topic, int queue, long offset) throws IOException;

    /// Returns the time up to which the broker has delivered its timed messages, in milliseconds
    /// since 1970.
    long timersDoneMillis() throws IOException;

    /// Parses a JSON object.
    ///
    /// @param origin the file or server that the JSON comes from, for the error message
    static ObjectNode parse(byte[] json, String origin) throws IOException {
        if (JsonServer.json(new String(json, StandardCharsets.UTF_8)) instanceof ObjectNode object) {
            return object;
        }
        throw new IOException(origin + " is damaged, or not of RocketMQ: it is no object in JSON");
    }

    static ObjectNode table(ObjectNode all, String name, String origin) throws IOException {
        if (all.get(name) instanceof ObjectNode table) {
            return table;
        }
        throw new IOException(origin + " is damaged, or not of RocketMQ: it has no " + name);
    }
}
