package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.RATE;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.LoadMeter;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.LoadWindow;
import io.althing.bench.harness.Traffic;
import io.althing.bench.harness.Turn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures how long the first requests of each protocol delay other clients of a member that has
/// just started. The other clients write keys of etcd at a fixed rate. Each figure is their slowest
/// write while one protocol's client connects and sends its first requests.
///
/// The clients load their own classes in the first round, so use at least three rounds.
record FirstRequestsLoad(List<Benchmark> parts) implements Load {
    private static final int CLIENTS = 32;
    private static final int REQUESTS = 3;
    private static final double QUIET_SECONDS = 0.5;
    private static final LoadSettings SMALL = LoadSettings.of("--keys 3 --outstanding 1 --connections 1 --watchers 1");

    @Override
    public void run(Turn turn) throws Exception {
        var puts = new LoadMeter(turn, EtcdTraffic.puts(turn), CLIENTS, turn.get(RATE));
        Turn.pause(turn.get(WARM_UP));
        Map<String, LoadWindow> windows = new LinkedHashMap<>();
        windows.put("nothing", endLater(puts.begin()));
        for (Benchmark part : parts) {
            LoadWindow window = puts.begin();
            var request = ((Traffic) part.load()).connect(turn.with(SMALL));
            for (int i = 0; i < REQUESTS; i++) {
                Turn.await(request.send(0));
            }
            windows.put(part.name(), endLater(window));
        }
        // The writes that were due in the last window must have ended.
        Turn.pause(QUIET_SECONDS);
        puts.finish();
        windows.forEach((name, window) -> turn.figures().lower("ms beside " + name, window.slowestMillis()));
    }

    private static LoadWindow endLater(LoadWindow window) {
        Turn.pause(QUIET_SECONDS);
        window.end(System.nanoTime());
        return window;
    }
}
