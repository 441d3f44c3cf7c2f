package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counters. Atomic numbers, sequences, segments of ids, latches and simple barriers are all
/// counters: they differ in how they are changed and what clients wait for.
///
/// A counter stores its last requests with their results, so that a repeated one has no further
/// effect; after so many others it is forgotten.
final class Counters {
    /// Clients repeat a request within seconds, and few share one counter at that rate.
    static final int REMEMBERED = 64;

    private record Past(long request, long before, long after) {}

    private record Counter(long number, List<Past> pasts) {
        static final Counter NEW = new Counter(0, List.of());

        @Nullable
        Past past(long request) {
            return pasts.stream()
                    .filter(each -> each.request == request)
                    .findFirst()
                    .orElse(null);
        }

        Counter changed(long request, long after) {
            var remembered = new ArrayList<Past>(REMEMBERED);
            remembered.add(new Past(request, number, after));
            remembered.addAll(pasts.subList(0, Math.min(pasts.size(), REMEMBERED - 1)));
            return new Counter(after, remembered);
        }

        Bytes encode() {
            var writer = new FieldCodec.Writer().int64(number).int32(pasts.size());
            pasts.forEach(past -> writer.int64(past.request).int64(past.before).int64(past.after));
            return writer.toBytes();
        }

        static Counter decode(Bytes value) {
            var reader = new FieldCodec.Reader(value);
            long number = reader.int64();
            int count = reader.count(REMEMBERED);
            var pasts = new ArrayList<Past>(count);
            for (int i = 0; i < count; i++) {
                pasts.add(new Past(reader.int64(), reader.int64(), reader.int64()));
            }
            return new Counter(number, pasts);
        }
    }

    private Counters() {}

    private static Counter read(KeyspaceView keys, Bytes name) {
        var pair = keys.get(CoordinationKeys.count(name));
        return pair == null ? Counter.NEW : Counter.decode(pair.value());
    }

    static long number(KeyspaceView keys, Bytes name) {
        return read(keys, name).number;
    }

    static CoordinationResponse change(CoordinationRequest.ChangeCounter ask, Workspace keys) {
        var counter = read(keys, ask.name());
        var past = counter.past(ask.request());
        if (past != null) {
            return new CoordinationResponse.CounterChanged(past.before, past.after, true);
        }
        long before = counter.number;
        if (ask.counterChange() == CoordinationRequest.CounterChange.COMPARE_AND_SET && before != ask.expected()) {
            return new CoordinationResponse.CounterChanged(before, before, false);
        }
        long after;
        try {
            after = switch (ask.counterChange()) {
                case ADD -> Math.addExact(before, ask.operand());
                case SET, COMPARE_AND_SET -> ask.operand();
                case COUNT_DOWN -> before <= 0 ? before : Math.max(0, Math.subtractExact(before, ask.operand()));
            };
        } catch (ArithmeticException _) {
            return Rejections.outOfRange(ask.name().toString(), before, ask.operand());
        }
        keys.put(
                CoordinationKeys.count(ask.name()),
                counter.changed(ask.request(), after).encode());
        return new CoordinationResponse.CounterChanged(before, after, true);
    }
}
