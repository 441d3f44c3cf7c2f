package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.SECONDS;
import static io.althing.bench.harness.LoadSetting.VALUE_BYTES;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import io.althing.bench.harness.Figures;
import io.althing.bench.harness.LiveHeap;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.LoadMeter;
import io.althing.bench.harness.LoadWindow;
import io.althing.bench.harness.TrafficPhases;
import io.althing.bench.harness.Turn;
import io.althing.testkit.TestCluster;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.load.LoadDriver.NumberedRequest;
import io.althing.testkit.load.LoadDriver.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Fills Althing with `--keys` items, and measures its memory, random requests and a restart.
record LargeDataLoad(Kind kind) implements Load {
    private static final int FEW = 10_000;
    private static final int NAME_BYTES = 40;
    private static final int BATCHES_IN_FLIGHT = 16;

    /// Matches the pauses of the collector, except those that the measurement of the heap forces.
    private static final Pattern PAUSE = Pattern.compile("(?m) Pause (?!.*Heap Inspection).* ([\\d.]+)ms$");

    interface Kind {
        LargeItems connect(Turn turn) throws IOException;
    }

    @Override
    public void run(Turn turn) throws IOException {
        var members = (TestCluster) turn.cluster().processes();
        LargeItems items = kind.connect(turn);
        int count = turn.count(KEYS);
        int batch = items.batch();
        long fromNanos = System.nanoTime();
        LoadDriver.sendAll(
                Math.ceilDiv(count, batch), batch == 1 ? turn.count(OUTSTANDING) : BATCHES_IN_FLIGHT, (client, i) -> {
                    IntStream numbers = IntStream.range(i * batch, Math.min(count, (i + 1) * batch));
                    return items.add().send(client, numbers.boxed().toList());
                });
        Figures figures = turn.figures().higher("items added/s", count / Turn.secondsSince(fromNanos));
        figures.lower("live heap MiB", LiveHeap.bytes(members.process(0).pid()) / Figures.MIB);
        TrafficPhases.addMemory(turn, "");
        long cached = members.metric(0, "althing_store_cache_max_bytes") / (NAME_BYTES + turn.count(VALUE_BYTES));
        // The few items come last, so that the code is fully compiled for the rates to compare with.
        for (int among : IntStream.of(count, (int) Math.min(count, 10 * cached), Math.min(count, FEW))
                .distinct()
                .toArray()) {
            measure(turn, "reads", items.read(), among);
            measure(turn, "writes", items.write(), among);
        }
        DoubleStream pauses = PAUSE.matcher(Files.readString(turn.folder().resolve("gc-0.log")))
                .results()
                .mapToDouble(pause -> Double.parseDouble(pause.group(1)));
        figures.lower("longest pause of the collector, ms", pauses.max().orElse(0))
                .lower("reads that blocked an event loop", (double) members.metric(0, "althing_event_loop_reads_total"))
                .lower("restart s", RecoveryLoads.restart(turn.cluster(), 0));
        members.awaitServing(0);
        Turn.await(kind.connect(turn).read().send(0, count - 1));
    }

    private static void measure(Turn turn, String what, NumberedRequest request, int among) throws IOException {
        Request random =
                client -> request.send(client, ThreadLocalRandom.current().nextInt(among));
        var meter = new LoadMeter(turn, random, turn.count(OUTSTANDING), 0);
        Turn.pause(turn.get(WARM_UP));
        LoadWindow window = meter.measure(turn.get(SECONDS));
        if (meter.finish() > 0) {
            throw new IOException("some " + what + " of accepted items have failed");
        }
        turn.figures().higher(what + "/s among " + Figures.format(among), window.perSecond());
    }
}
