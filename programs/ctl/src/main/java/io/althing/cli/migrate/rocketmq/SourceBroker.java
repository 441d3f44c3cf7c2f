package io.althing.cli.migrate.rocketmq;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// One broker of RocketMQ: while it runs, or its files.
interface SourceBroker extends Closeable {
    /// The topic in which RocketMQ 5 keeps messages with a time.
    String TIMERS = "rmq_sys_wheel_timer";

    /// The settings of a broker. Its files and its responses have the same JSON.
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

    /// @param first the offset of the oldest message
    /// @param next that after the last one
    record Ends(long first, long next) {}

    String name();

    /// Returns the table of the settings.
    JsonObject settings(Settings kind) throws IOException;

    Ends ends(String topic, int queue) throws IOException;

    /// Returns at least one message, beginning with that at an offset within [#ends].
    List<BrokerMessage> messages(String topic, int queue, long offset) throws IOException;

    /// Returns up to which time the broker has delivered messages with a time, since 1970.
    long timersDoneMillis() throws IOException;

    /// @param origin for the error
    static JsonObject parse(byte[] json, String origin) throws IOException {
        try {
            if (JsonParser.parseString(new String(json, StandardCharsets.UTF_8)) instanceof JsonObject object) {
                return object;
            }
        } catch (JsonParseException _) {
            // Reported below.
        }
        throw new IOException(origin + " is damaged, or not of RocketMQ: it is no object in JSON");
    }

    static JsonObject table(JsonObject all, String name, String origin) throws IOException {
        if (all.get(name) instanceof JsonObject table) {
            return table;
        }
        throw new IOException(origin + " is damaged, or not of RocketMQ: it has no " + name);
    }
}
