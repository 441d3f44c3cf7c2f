package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.Message;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Parses and formats the single string in which the classic protocol carries all properties of a
/// message. It also carries values that are fields of a [Message], such as the id and the tag.
public final class ClassicProperties {
    static final String ID = "UNIQ_KEY";
    static final String TAG = "TAGS";
    static final String KEYS = "KEYS";
    static final String ORDER_KEY = "__SHARDINGKEY";
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String IS_TRANSACTIONAL = "TRAN_MSG";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String REPLY_TO = "REPLY_TO_CLIENT";
    public static final String DELAY_LEVEL = "DELAY";
    static final String ORIGIN_ID = "ORIGIN_MESSAGE_ID";
    static final String CLUSTER = "CLUSTER";

    /// The properties in which RocketMQ records the transaction and the retries of a message. They
    /// are stored with [#PREFIX], because their names mean nothing to the clients of other protocols.
    static final List<String> HISTORY =
            List.of(IS_TRANSACTIONAL, PRODUCER_GROUP, ORIGIN_ID, "RECONSUME_TIME", "MAX_RECONSUME_TIMES");

    static final String PREFIX = "rocketmq.";

    /// The properties that are not stored as properties. They map to fields of the message, control
    /// the sending, or are added at delivery. A consumer that forwards a message must not carry
    /// them over.
    static final Set<String> NOT_STORED = Set.of(
            ID,
            TAG,
            KEYS,
            ORDER_KEY,
            RETRY_TOPIC,
            "WAIT",
            "TIMER_DELIVER_MS",
            "TIMER_DELAY_MS",
            "TIMER_DELAY_SEC",
            "MIN_OFFSET",
            "MAX_OFFSET",
            "CONSUME_START_TIME",
            Message.ORIGINAL_TOPIC,
            Message.RETRIES);

    /// The property that tells a consumer how many properties were omitted because they did not
    /// fit.
    private static final String OMITTED = "althing.omitted-properties";

    /// The maximum size of the encoded properties. Their length field has 15 bits, and some space is
    /// reserved for [#OMITTED].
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

    /// Encodes properties as one string. Senders that use other protocols can set properties that
    /// do not fit this format, which would make a client skip the rest of the response. So
    /// properties beyond the size limit are omitted, and separator characters are replaced.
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

    /// Returns the delay of one of RocketMQ's 18 delay levels.
    ///
    /// @param level the level, starting at 1. A level above the last counts as the last
    public static long delayMillis(long level) {
        return 1_000L * DELAY_SECONDS.get(Math.clamp(level, 1, DELAY_SECONDS.size()) - 1);
    }

    /// Returns the value of a numeric property, or `otherwise` if it is absent.
    ///
    /// @throws IllegalArgumentException if the property is not a number
    public static long number(Map<String, String> properties, String name, long otherwise) {
        try {
            return properties.get(name) instanceof String value ? Long.parseLong(value) : otherwise;
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the property " + name + " must be a number", e);
        }
    }
}
