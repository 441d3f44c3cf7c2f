package io.althing.cli.services;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Shows changes of a service live.
final class WatchServiceCommand extends ClusterCommand {
    private static final long PIPE_CHECK_SECONDS = 1;

    private final Argument<String> service = parameter(ServiceCommands.SERVICE);
    private final Argument<Long> count = option("--count", "N", "end after N changes", Long.MAX_VALUE);
    private final Map<String, ServiceInstance> known = new TreeMap<>();
    private long shown;

    @Override
    protected void execute(Althing althing) throws InterruptedException {
        if (count.get() < 1) {
            throw CommandFailure.misused("--count must be at least 1");
        }
        BlockingQueue<List<ServiceInstance>> lists = new LinkedBlockingQueue<>();
        try (ServiceView view = althing.services().subscribe(service.get())) {
            view.started().await();
            view.onChange(_ -> lists.add(view.all()));
            // Also stop when the output pipe is closed.
            while (shown < count.get() && !commonOptions.terminal().out().checkError()) {
                List<ServiceInstance> next = lists.poll(PIPE_CHECK_SECONDS, TimeUnit.SECONDS);
                if (next != null) {
                    showChanges(next);
                }
            }
        }
    }

    private void showChanges(List<ServiceInstance> next) {
        Map<String, ServiceInstance> now = new TreeMap<>();
        next.forEach(each -> now.put(each.node() + "\0" + each.id(), each));
        now.forEach((id, instance) -> {
            ServiceInstance before = known.get(id);
            if (!instance.equals(before)) {
                show(before == null ? "added" : "changed", instance);
            }
        });
        known.forEach((id, instance) -> {
            if (!now.containsKey(id)) {
                show("removed", instance);
            }
        });
        known.clear();
        known.putAll(now);
    }

    private void show(String event, ServiceInstance instance) {
        if (shown++ >= count.get()) {
            return;
        }
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.of("event", event).withAll(Json.from(instance)));
            return;
        }
        String health = instance.health() == ServiceInstance.Health.PASSING ? "" : ", " + Json.word(instance.health());
        commonOptions.print(String.format(
                Locale.ROOT,
                "%-7s  %s  %s  %s%s",
                event,
                EscapedText.cell(instance.id()),
                EscapedText.cell(instance.address()),
                Json.word(instance.state()),
                health));
    }
}
