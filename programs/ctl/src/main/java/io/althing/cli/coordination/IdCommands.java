package io.althing.cli.coordination;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.coordination.LeasedWorkerNumber;
import io.althing.client.id.SnowflakeId;
import io.althing.client.id.SnowflakeLayout;
import io.althing.client.id.Snowflakes;
import io.althing.client.id.Ulids;
import io.althing.client.id.UuidV7;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;

/// The `id` commands, which generate and decode unique ids.
public final class IdCommands {
    private static final int COUNT_MAX = 1_000_000;

    private IdCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new Snowflake(terminal),
                new Segment(terminal),
                new Sequence(terminal),
                new Uuid(terminal),
                new Ulid(terminal),
                new Decode(terminal));
    }

    /// The option `--count`, which says how many ids to generate.
    static final class Count implements HasArguments {
        private int count = 1;

        @Override
        public void declare(Arguments arguments) {
            arguments.option(
                    "-n,--count", "N", "number of ids, one per line; 1 by default", int.class, value -> count = value);
        }

        int checked() {
            if (count < 1 || count > COUNT_MAX) {
                throw CommandFailure.misused("--count must be 1 to " + COUNT_MAX + ", not " + count);
            }
            return count;
        }

        void show(CommonOptions commonOptions, Supplier<Object> ids) {
            for (int i = checked(); i > 0; i--) {
                String id = ids.get().toString();
                commonOptions.print(id, "id", id);
            }
        }
    }

    private static final class Snowflake extends ClusterCommand {
        private final Count count = new Count();
        private String pool = "ctl";
        private boolean isWorkerOnly;

        Snowflake(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "snowflake", "Ids of 64 bits: time, worker and sequence. The cluster assigns the worker number.");
            count.declare(arguments);
            arguments.option("--pool", "NAME", "pool of worker numbers; ctl by default", value -> pool = value);
            arguments.flag(
                    "--worker", "only show a worker number, and release it at once", value -> isWorkerOnly = value);
        }

        @Override
        protected void execute(Althing althing) {
            count.checked();
            int limit = (int) SnowflakeLayout.defaults().workerMax() + 1;
            try (LeasedWorkerNumber worker =
                    althing.numbers().workerNumber(pool, limit).await()) {
                if (isWorkerOnly) {
                    commonOptions.print(String.valueOf(worker.number()), "pool", pool, "worker", worker.number());
                } else {
                    Snowflakes ids = Snowflakes.of(worker);
                    count.show(commonOptions, ids::next);
                }
            }
        }
    }

    private static final class Segment extends ClusterCommand {
        private String name = "";
        private long size = 1000;

        Segment(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "segment", "Reserve a range of numbers, shown as FIRST and LAST. No number is assigned twice.");
            arguments.parameter("NAME", "name of the sequence", value -> name = value);
            arguments
                    .parameter("SIZE", "size of the range; 1000 by default", long.class, value -> size = value)
                    .arity("0..1");
        }

        @Override
        protected void execute(Althing althing) {
            if (size < 1) {
                throw CommandFailure.misused("SIZE must be at least 1, not " + size);
            }
            long last = althing.numbers().number(name).add(size).await();
            long first = last - size + 1;
            commonOptions.print(first + " " + last, "name", name, "first", first, "last", last);
        }
    }

    private static final class Sequence extends ClusterCommand {
        private String name = "";
        private final Count count = new Count();

        Sequence(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("sequence", "The next number of a sequence: strictly increasing, without gaps.");
            arguments.parameter("NAME", "name of the sequence", value -> name = value);
            count.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            count.show(
                    commonOptions, () -> althing.numbers().number(name).add(1).await());
        }
    }

    private static final class Uuid implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private final Count count = new Count();

        Uuid(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name("uuid", "UUIDs of version 7, sorted by time; needs no cluster.");
            commonOptions.declare(arguments);
            count.declare(arguments);
        }

        @Override
        public Integer call() {
            count.show(commonOptions, new UuidV7()::next);
            return 0;
        }
    }

    private static final class Ulid implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private final Count count = new Count();

        Ulid(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name("ulid", "ULIDs, sorted by time; needs no cluster.");
            commonOptions.declare(arguments);
            count.declare(arguments);
        }

        @Override
        public Integer call() {
            count.show(commonOptions, new Ulids()::next);
            return 0;
        }
    }

    private static final class Decode implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private String id = "";

        Decode(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name("decode", "Show the parts of a Snowflake id or a UUID of version 7; needs no cluster.");
            commonOptions.declare(arguments);
            arguments.parameter("ID", value -> id = value);
        }

        @Override
        public Integer call() {
            try {
                if (id.contains("-")) {
                    Instant time = UuidV7.timeOf(UUID.fromString(id));
                    commonOptions.print("made " + time, "time", time.toString());
                } else {
                    SnowflakeId parts = SnowflakeLayout.defaults().decode(Long.parseLong(id));
                    commonOptions.print(
                            "made " + parts.time() + " by worker " + parts.worker() + ", number " + parts.sequence(),
                            "time",
                            parts.time().toString(),
                            "worker",
                            parts.worker(),
                            "sequence",
                            parts.sequence());
                }
            } catch (IllegalArgumentException e) {
                throw CommandFailure.misused(
                        "'" + id + "' is neither a Snowflake id nor a UUID of version 7: " + e.getMessage());
            }
            return 0;
        }
    }
}
