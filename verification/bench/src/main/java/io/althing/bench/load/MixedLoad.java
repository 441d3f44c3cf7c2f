package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.RATE;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.LoadMeter;
import io.althing.bench.harness.Traffic;
import io.althing.bench.harness.TrafficPhases;
import io.althing.bench.harness.Turn;
import io.althing.testkit.load.LoadDriver.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Runs the traffic of all replaced systems at once. It warms the servers up at full speed, and
/// then measures each part at a fixed rate. `--rate` is the sum of these rates.
public record MixedLoad(List<Benchmark> parts) implements Load {
    private static final Map<String, Integer> RATES = Map.ofEntries(
            Map.entry("put", 200),
            Map.entry("znode-write", 200),
            Map.entry("consul-put", 50),
            Map.entry("nacos-publish", 50),
            Map.entry("apollo-read", 200),
            Map.entry("redis-lock", 50),
            Map.entry("messages", 200),
            Map.entry("seata", 50),
            Map.entry("kubernetes", 50));

    /// A part with 256 clients would leave the others too few requests to warm their code up.
    private static final int WARM_UP_CLIENTS_MAX = 32;

    /// Returns the ordinary rate of a load in requests a second, or 0 if it is no part of the mix.
    /// The rates in the mix have the same proportions.
    public static int rate(String load) {
        return RATES.getOrDefault(load, 0);
    }

    private record Part(String name, Request request, int clients) {}

    @Override
    public void run(Turn turn) throws Exception {
        List<Part> connected = new ArrayList<>();
        for (Benchmark part : parts) {
            Turn own = turn.forLoad(part.name()).with(part.defaults().with(turn.settings()));
            connected.add(new Part(part.name(), ((Traffic) part.load()).connect(own), own.count(OUTSTANDING)));
        }
        TrafficPhases.addMemory(turn, "start ");
        List<LoadMeter> warming = connected.stream()
                .map(part -> new LoadMeter(turn, part.request, Math.min(part.clients, WARM_UP_CLIENTS_MAX), 0))
                .toList();
        Turn.pause(turn.get(WARM_UP));
        // Full speed overloads a cold cluster, so its failures do not count.
        warming.forEach(LoadMeter::stop);
        double scale = turn.get(RATE)
                / connected.stream().mapToInt(part -> rate(part.name)).sum();
        Map<String, LoadMeter> meters = new LinkedHashMap<>();
        for (Part part : connected) {
            meters.put(part.name + " ", new LoadMeter(turn, part.request, part.clients, scale * rate(part.name)));
        }
        turn.figures().lower("failures", (double) TrafficPhases.atFixedRates(turn, meters));
        TrafficPhases.addMemory(turn, "");
    }
}
