package io.althing.compatibility.rocketmq;

import io.althing.testkit.process.Polling;
import java.beans.Introspector;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;

/// Converts the objects of the classic client into trees that can be compared between two brokers.
/// It calls every getter, so no field can be forgotten. An id, address or time is replaced by what
/// it refers to.
final class ClassicResults {
    private static final Pattern ID = Pattern.compile("\\p{XDigit}{32,}|\\p{XDigit}{8}-[-\\p{XDigit}]{27}");
    private static final Pattern TIME = Pattern.compile("\\d{13}");
    private static final long RECENT_MILLIS = Duration.ofMinutes(30).toMillis();

    private final String broker;
    private final Map<String, String> meanings = new ConcurrentHashMap<>();
    private final TreeMap<Long, Integer> stepsByStartMillis = new TreeMap<>();

    ClassicResults(String broker) {
        this.broker = broker;
    }

    void explain(String id, String meaning) {
        meanings.put(id, meaning);
    }

    /// Begins a step in a new millisecond, so that a time of birth identifies its step.
    void beginStep() {
        long startMillis = System.currentTimeMillis() + 1;
        Polling.await("the clock advances", () -> System.currentTimeMillis() >= startMillis);
        stepsByStartMillis.put(startMillis, stepsByStartMillis.size());
    }

    Object normalise(Object value) throws Exception {
        return switch (value) {
            case null -> null;
            case MQBrokerException refusal -> "error " + refusal.getResponseCode();
            case Exception failure when failure.getCause() != null -> normalise(failure.getCause());
            case MQClientException refusal -> "error " + refusal.getResponseCode();
            case Exception failure -> "%s at %s".formatted(failure, broker);
            case byte[] bytes -> bytes.length + " bytes with the CRC " + UtilAll.crc32(bytes);
            case ByteBuffer address -> address.remaining() + " bytes";
            case InetSocketAddress address ->
                address.getAddress().getHostAddress()
                        + (broker.endsWith(":" + address.getPort()) ? ":broker" : ":other");
            case Collection<?> elements -> {
                List<Object> all = new ArrayList<>();
                for (Object each : elements) {
                    all.add(normalise(each));
                }
                yield all;
            }
            case Map<?, ?> entries -> {
                Map<String, Object> all = new TreeMap<>();
                for (var each : entries.entrySet()) {
                    all.put(each.getKey().toString(), normalise(each.getValue()));
                }
                yield all;
            }
            case String _, Number _, Boolean _, Enum<?> _ -> text(value.toString());
            default -> normalise(fields(value));
        };
    }

    private String text(String text) {
        if (TIME.matcher(text).matches()
                && Math.abs(Long.parseLong(text) - System.currentTimeMillis()) < RECENT_MILLIS) {
            return "a recent time";
        }
        return ID.matcher(meanings.getOrDefault(text, text))
                .replaceAll(id -> meanings.getOrDefault(id.group(), "another id"));
    }

    private Map<String, Object> fields(Object value) throws Exception {
        Map<String, Object> fields = new TreeMap<>();
        for (Method method : value.getClass().getMethods()) {
            if (method.getParameterCount() == 0 && method.getName().matches("(get|is)(?!Class$).+")) {
                fields.put(
                        Introspector.decapitalize(method.getName().replaceFirst("get|is", "")), method.invoke(value));
            }
        }

        if (value instanceof MessageExt message) {
            var step = stepsByStartMillis.floorEntry(message.getBornTimestamp());
            fields.put("bornTimestamp", step == null ? "before the sequence" : "in step " + step.getValue());
            if (message.getBodyCRC() != 0) {
                boolean isCompressed = (message.getSysFlag() & MessageSysFlag.COMPRESSION_TYPE_COMPARATOR) != 0;
                fields.put(
                        "bodyCRC",
                        message.getBodyCRC() == UtilAll.crc32(message.getBody())
                                ? "of the body"
                                : isCompressed ? "of the compressed body" : "wrong");
            }
        }
        return fields;
    }
}
