package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.coordination.LeasedWorkerNumber;
import io.althing.client.id.SnowflakeId;
import io.althing.client.id.SnowflakeLayout;
import io.althing.client.id.Snowflakes;
import io.althing.client.id.Ulids;
import io.althing.client.id.UuidV7;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Supplier;
import picocli.CommandLine;

/// The `id` commands, which generate and decode unique ids.
public final class IdCommands {
    private static final int COUNT_MAX = 1_000_000;

    private IdCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "snowflake",
                        Snowflake::new,
                        "Ids of 64 bits: time, worker and sequence. The cluster assigns the worker number."),
                Subcommand.of(
                        "segment",
                        Segment::new,
                        "Reserve a range of numbers, shown as FIRST and LAST. No number is assigned twice."),
                Subcommand.of(
                        "sequence", Sequence::new, "The next number of a sequence: strictly increasing, without gaps."),
                Subcommand.of("uuid", Uuid::new, "UUIDs of version 7, sorted by time; needs no cluster."),
                Subcommand.of("ulid", Ulid::new, "ULIDs, sorted by time; needs no cluster."),
                Subcommand.of(
                        "decode",
                        Decode::new,
                        "Show the parts of a Snowflake id or a UUID of version 7; needs no cluster."));
    }

    /// The option `--count`, which says how many ids to generate.
    static final class Count extends ArgumentGroup {
        private final Argument<Integer> count =
                option("-n,--count", "N", "number of ids, one per line; 1 by default", 1);

        int checked() {
            if (count.get() < 1 || count.get() > COUNT_MAX) {
                throw CommandFailure.misused("--count must be 1 to " + COUNT_MAX + ", not " + count);
            }
            return count.get();
        }

        void show(CommonOptions commonOptions, Supplier<Object> ids) {
            for (int i = checked(); i > 0; i--) {
                String id = ids.get().toString();
                commonOptions.print(id, "id", id);
            }
        }
    }

    private static final class Snowflake extends ClusterCommand {
        private final Count count = include(new Count());
        private final Argument<String> pool = option("--pool", "NAME", "pool of worker numbers; ctl by default", "ctl");
        private final Argument<Boolean> isWorkerOnly =
                flag("--worker", "only show a worker number, and release it at once");

        @Override
        protected void execute(Althing althing) {
            count.checked();
            int limit = (int) SnowflakeLayout.defaults().workerMax() + 1;
            try (LeasedWorkerNumber worker =
                    althing.numbers().workerNumber(pool.get(), limit).await()) {
                if (isWorkerOnly.get()) {
                    commonOptions.print(
                            String.valueOf(worker.number()),
                            Json.of("pool", pool.get()).with("worker", worker.number()));
                } else {
                    Snowflakes ids = Snowflakes.of(worker);
                    count.show(commonOptions, ids::next);
                }
            }
        }
    }

    private static final class Segment extends ClusterCommand {
        private final Argument<String> name = parameter("NAME", "name of the sequence");
        private final Argument<Long> size = optionalParameter("SIZE", "size of the range; 1000 by default", 1000L);

        @Override
        protected void execute(Althing althing) {
            CommandFailure.requireAtLeast(1, "SIZE", size.get());
            long last = althing.numbers().number(name.get()).add(size.get()).await();
            long first = last - size.get() + 1;
            commonOptions.print(
                    first + " " + last,
                    Json.of("name", name.get()).with("first", first).with("last", last));
        }
    }

    private static final class Sequence extends ClusterCommand {
        private final Argument<String> name = parameter("NAME", "name of the sequence");
        private final Count count = include(new Count());

        @Override
        protected void execute(Althing althing) {
            count.show(
                    commonOptions,
                    () -> althing.numbers().number(name.get()).add(1).await());
        }
    }

    private static final class Uuid extends CtlCommand {
        private final Count count = include(new Count());

        @Override
        public Integer call() {
            count.show(commonOptions, new UuidV7()::next);
            return 0;
        }
    }

    private static final class Ulid extends CtlCommand {
        private final Count count = include(new Count());

        @Override
        public Integer call() {
            count.show(commonOptions, new Ulids()::next);
            return 0;
        }
    }

    private static final class Decode extends CtlCommand {
        private final Argument<String> id = parameter("ID");

        @Override
        public Integer call() {
            try {
                if (id.get().contains("-")) {
                    Instant time = UuidV7.timeOf(UUID.fromString(id.get()));
                    commonOptions.print("made " + time, "time", time.toString());
                } else {
                    SnowflakeId parts = SnowflakeLayout.defaults().decode(Long.parseLong(id.get()));
                    commonOptions.print(
                            "made " + parts.time() + " by worker " + parts.worker() + ", number " + parts.sequence(),
                            Json.from(parts));
                }
            } catch (IllegalArgumentException e) {
                throw CommandFailure.misused(
                        "'" + id + "' is neither a Snowflake id nor a UUID of version 7: " + e.getMessage());
            }
            return 0;
        }
    }
}
