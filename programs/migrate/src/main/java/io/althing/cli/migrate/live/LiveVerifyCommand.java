package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationDifferences;
import io.althing.api.v1.RecordMigrationComparisonRequest;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The command `migrate verify`. While clients write, the sides can differ because a change is on
/// its way. So a difference counts only if it lasts for a while.
final class LiveVerifyCommand extends SourceCommand {
    private static final int EXAMPLES_MAX = 10;
    private static final Duration RECHECK = Duration.ofMillis(300);

    private final Argument<Integer> settleSeconds =
            option("--settle", "SECONDS", "how long a difference must last to count; 15 by default", 15);

    LiveVerifyCommand(SourceKind system) {
        super(system, "Compare a running " + system.kind() + " with the cluster, and name each difference.");
    }

    @Override
    void run(Althing althing, @Nullable Migration known) throws IOException {
        if (known == null) {
            throw CommandFailure.failed("there is no migration " + name + ": run `ctl migrate follow` first");
        }
        Migration migration = MigrationStatus.awaitEndOf(
                althing.migrations(),
                known,
                current -> current.getPhase() == Migration.Phase.COPYING,
                () -> commonOptions.printNote("waiting until the follower has copied or compared all items"));
        try (SourceKind.Link link = link(althing)) {
            Map<String, String> lasting = link.differences(migration);
            for (long began = System.nanoTime();
                    !lasting.isEmpty() && !Waits.hasPassed(Duration.ofSeconds(settleSeconds.get()), began); ) {
                Waits.pause(RECHECK);
                lasting.keySet().retainAll(link.differences(migration).keySet());
            }
            lasting.values().forEach(line -> commonOptions.print(line, "difference", line));
            var result = MigrationDifferences.newBuilder()
                    .setCount(lasting.size())
                    .addAllExamples(
                            lasting.values().stream().limit(EXAMPLES_MAX).toList())
                    .setTimeMillis(System.currentTimeMillis());
            althing.migrations()
                    .recordComparison(RecordMigrationComparisonRequest.newBuilder()
                            .setName(name)
                            .setDifferences(result)
                            .build())
                    .await();
            boolean isOfServices = MigrationStatus.isOfServices(migration);
            if (!lasting.isEmpty()) {
                throw CommandFailure.failed(lasting.size() + (isOfServices ? " instances" : " items")
                        + " differ: `ctl migrate status` shows whether the follower runs");
            }
            commonOptions.print(
                    "all " + link.compared()
                            + (isOfServices ? " instances are found on both sides" : " items are equal"),
                    Json.of("compared", link.compared()).with("differences", 0));
        }
    }
}
