package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.FollowerHost;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The [FollowerHost] of a migration that runs in `ctl`. It uses the real clocks, threads, terminal
/// and disk.
record FollowerProcess(CommonOptions options, Migration migration) implements FollowerHost {
    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public void pause(Duration time) throws IOException {
        Waits.pause(time);
    }

    @Override
    public <E, T> List<T> each(List<E> elements, Waits.Task<E, T> task, Runnable meanwhile) throws IOException {
        try (ExecutorService worker = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<List<T>> results = worker.submit(() -> Waits.each(elements, TASKS_MAX, task));
            try {
                do {
                    Waits.pause(Duration.ofMillis(10));
                    meanwhile.run();
                } while (!results.isDone());
                return Waits.result(results);
            } finally {
                results.cancel(true);
            }
        }
    }

    @Override
    public String token() {
        return Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    }

    @Override
    public void log(String text) {
        text.lines().forEach(line -> options.print(EscapedText.escaped(Bytes.of(line)), "event", line));
        options.terminal().out().flush();
    }

    @Override
    public void keep(List<MigrationItem> replaced) throws IOException {
        log("keeping " + replaced.size() + " replaced items in "
                + ReplacedItems.append(options.terminal(), migration, replaced));
    }
}
