package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.Message;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The properties of a message as one text. They include what a [Message] has fields for.
public final class ClassicProperties {
    static final String ID = "UNIQ_KEY";
    static final String TAG = "TAGS";
    static final String KEYS = "KEYS";
    static final String ORDER_KEY = "__SHARDINGKEY";
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String IS_TRANSACTIONAL = "TRAN_MSG";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String REPLY_TO = "REPLY_TO_CLIENT";

    /// They say how to send a message, or were added when it was delivered. A consumer that passes a message
    /// on must not repeat them.
    static final Set<String> NOT_STORED = Set.of(
            ID,
            TAG,
            KEYS,
            ORDER_KEY,
            RETRY_TOPIC,
            IS_TRANSACTIONAL,
            PRODUCER_GROUP,
            "WAIT",
            "TIMER_DELIVER_MS",
            "TIMER_DELAY_MS",
            "TIMER_DELAY_SEC",
            "RECONSUME_TIME",
            "MAX_RECONSUME_TIMES",
            "ORIGIN_MESSAGE_ID",
            "MIN_OFFSET",
            "MAX_OFFSET",
            "CONSUME_START_TIME",
            Message.ORIGINAL_TOPIC,
            Message.RETRIES);

    /// Counts the properties that a consumer does not get.
    private static final String OMITTED = "althing.omitted-properties";

    /// Their length has 15 bits. The rest is for [#OMITTED].
    private static final int BYTES_MAX = Short.MAX_VALUE - 64;

    private static final char AFTER_NAME = 1;
    private static final char AFTER_VALUE = 2;

    private static final List<Integer> DELAY_SECONDS =
            List.of(1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200);

    private ClassicProperties() {}

    public static SortedMap<String, String> parse(String text) {
        var properties = new TreeMap<String, String>();
        for (String each : text.split(String.valueOf(AFTER_VALUE), -1)) {
            int end = each.indexOf(AFTER_NAME);
            if (end > 0) {
                properties.put(each.substring(0, end), each.substring(end + 1));
            }
        }
        return properties;
    }

    /// Senders with other protocols can set properties that do not fit this format. A client would then skip
    /// the rest of the response, so the last ones are left out, and the separators are replaced.
    static byte[] format(Map<String, String> properties) {
        var out = new ByteArrayOutputStream();
        int omitted = 0;
        for (var each : properties.entrySet()) {
            byte[] entry = entry(each.getKey(), each.getValue());
            if (out.size() + entry.length <= BYTES_MAX) {
                out.writeBytes(entry);
            } else {
                omitted++;
            }
        }
        if (omitted > 0) {
            out.writeBytes(entry(OMITTED, Integer.toString(omitted)));
        }
        return out.toByteArray();
    }

    private static byte[] entry(String name, String value) {
        return (clean(name) + AFTER_NAME + clean(value) + AFTER_VALUE).getBytes(StandardCharsets.UTF_8);
    }

    private static String clean(String text) {
        return text.replace(AFTER_NAME, '\uFFFD').replace(AFTER_VALUE, '\uFFFD');
    }

    /// @param level from 1; one beyond the last is the last
    public static long delayMillis(long level) {
        return 1_000L * DELAY_SECONDS.get(Math.clamp(level, 1, DELAY_SECONDS.size()) - 1);
    }

    /// @throws IllegalArgumentException if the property is no number
    public static long number(Map<String, String> properties, String name, long otherwise) {
        try {
            return properties.get(name) instanceof String value ? Long.parseLong(value) : otherwise;
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the property " + name + " must be a number", e);
        }
    }
}
