package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.reply.RedisReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Counts the commands, errors and bytes of all Redis connections of a member, for `INFO`.
/// Thread-safe.
final class CommandStatistics {
    /// Scripts can invent error codes, so only this many different ones are counted.
    private static final int ERROR_CODES_MAX = 128;

    private static final Pattern ERROR_CODE = Pattern.compile("[A-Z]{1,32}+(?= |$)");
    private static final long SAMPLE_NANOS = 1_000_000_000;

    private record Calls(LongAdder count, LongAdder nanos, LongAdder failed) {}

    private record Sample(long nanos, long commands, long inputBytes, long outputBytes) {}

    final LongAdder commands = new LongAdder();
    final LongAdder inputBytes = new LongAdder();
    final LongAdder outputBytes = new LongAdder();

    private final LongAdder errors = new LongAdder();
    private final Map<String, Calls> callsByName = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> errorsByCode = new ConcurrentHashMap<>();

    /// The two latest samples, the older one first.
    private volatile List<Sample> samples = Collections.nCopies(2, new Sample(System.nanoTime(), 0, 0, 0));

    /// Counts the reply to a command.
    ///
    /// @param nanos the time from the start of the command until its reply
    void count(String name, long nanos, RedisReply reply) {
        if (reply instanceof RedisReply.Failure(var text)) {
            errors.increment();
            String code = codeOf(text);
            if (errorsByCode.size() < ERROR_CODES_MAX || errorsByCode.containsKey(code)) {
                errorsByCode.computeIfAbsent(code, _ -> new LongAdder()).increment();
            }
        }
        Calls calls = callsByName.get(name);
        if (calls == null) {
            if (RedisCommands.find(name) == null && MemberCommand.find(name) == null) {
                return;
            }
            calls = callsByName.computeIfAbsent(
                    name, _ -> new Calls(new LongAdder(), new LongAdder(), new LongAdder()));
        }
        calls.count.increment();
        calls.nanos.add(nanos);
        calls.failed.add(reply instanceof RedisReply.Failure ? 1 : 0);
    }

    /// Returns the code with which the text of an error begins, such as `WRONGTYPE`.
    static String codeOf(String error) {
        Matcher start = ERROR_CODE.matcher(error);
        return start.lookingAt() ? start.group() : "ERR";
    }

    /// Takes a sample for the current rates, if the last one is a second old. Only one thread may
    /// call this.
    void sample() {
        Sample last = samples.getLast();
        long nowNanos = System.nanoTime();
        if (nowNanos - last.nanos >= SAMPLE_NANOS) {
            samples = List.of(last, new Sample(nowNanos, commands.sum(), inputBytes.sum(), outputBytes.sum()));
        }
    }

    /// Returns this class's lines of the section `Stats`.
    List<String> totals() {
        List<Sample> both = samples;
        Sample old = both.getFirst();
        Sample last = both.getLast();
        double seconds = Math.max(1, (last.nanos - old.nanos) / 1e9);
        return List.of(
                "total_commands_processed:" + commands.sum(),
                "instantaneous_ops_per_sec:" + Math.round((last.commands - old.commands) / seconds),
                "total_net_input_bytes:" + inputBytes.sum(),
                "total_net_output_bytes:" + outputBytes.sum(),
                "instantaneous_input_kbps:" + decimal((last.inputBytes - old.inputBytes) / seconds / 1024),
                "instantaneous_output_kbps:" + decimal((last.outputBytes - old.outputBytes) / seconds / 1024),
                "total_error_replies:" + errors.sum());
    }

    /// Returns the lines of the section `Commandstats`. A rejected command counts as failed.
    List<String> calls() {
        var lines = new ArrayList<String>();
        new TreeMap<>(callsByName).forEach((name, calls) -> {
            long count = calls.count.sum();
            long micros = calls.nanos.sum() / 1_000;
            lines.add("cmdstat_" + name + ":calls=" + count + ",usec=" + micros + ",usec_per_call="
                    + decimal((double) micros / Math.max(1, count)) + ",rejected_calls=0,failed_calls="
                    + calls.failed.sum());
        });
        return lines;
    }

    /// Returns the lines of the section `Errorstats`.
    List<String> errors() {
        return new TreeMap<>(errorsByCode)
                .entrySet().stream()
                        .map(each -> "errorstat_" + each.getKey() + ":count="
                                + each.getValue().sum())
                        .toList();
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
