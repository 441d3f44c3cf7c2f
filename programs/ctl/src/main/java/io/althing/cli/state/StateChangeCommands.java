package io.althing.cli.state;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.stack.StackAdmin;
import io.althing.client.stack.StackSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The `state` commands that download, upload, restore or delete a Terraform state, or change its
/// lock or its policy.
final class StateChangeCommands {
    private StateChangeCommands() {}

    static final class Pull extends StateCommand {
        private long version;

        Pull(Terminal terminal) {
            super(terminal, "pull", "Print a state as it was written, with its sensitive values.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.option(
                    "--version",
                    "N",
                    "one that `state history` shows (default: the current one)",
                    Long.class,
                    value -> version = value);
        }

        @Override
        protected void execute(Althing althing) {
            byte[] state = (version == 0
                            ? althing.stack(name).read()
                            : althing.stack(name).read(version))
                    .orElseThrow(() -> CommandFailure.failed("the stack " + name + " has no state: see `state list`"));
            commonOptions.terminal().out().write(state, 0, state.length);
        }
    }

    static final class Push extends StateCommand {
        private String file = "";

        Push(Terminal terminal) {
            super(
                    terminal,
                    "push",
                    "Write a state from a file, under the lock. It needs the same lineage and a higher serial, unless"
                            + " `state policy --allow-push` came before.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.parameter("FILE", "such as terraform.tfstate; - for standard input", value -> file = value);
        }

        @Override
        protected void execute(Althing althing) {
            byte[] state;
            try {
                state = file.equals("-")
                        ? commonOptions.terminal().in().readAllBytes()
                        : Files.readAllBytes(Path.of(file));
            } catch (IOException e) {
                throw CommandFailure.failed(
                        "cannot read " + file + ": " + e.getClass().getSimpleName());
            }
            long version = althing.stack(name).push(state, Duration.ZERO);
            commonOptions.print("the state of " + name + " is at version " + version, "version", version);
        }
    }

    static final class Restore extends StateCommand.Confirmed {
        private long version;

        Restore(Terminal terminal) {
            super(terminal, "restore", "Write an earlier version again, with the next serial. It changes no resource.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.parameter("VERSION", "one that `state history` shows", Long.class, value -> version = value);
        }

        @Override
        protected void execute(Althing althing) {
            confirm("restore version " + version + " of " + name + ", which forgets the resources created since");
            long written = althing.stackAdmin().restore(name, version).await();
            commonOptions.print("version " + version + " is restored as version " + written, "version", written);
        }
    }

    static final class Unlock extends StateCommand.Confirmed {
        private String id = "";

        Unlock(Terminal terminal) {
            super(
                    terminal,
                    "unlock",
                    "Release the lock of a state by force. Later writes of its holder are refused."
                            + " The audit log records it.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments
                    .parameter("ID", "of the lock (default: the one that is held)", value -> id = value)
                    .arity("0..1");
        }

        @Override
        protected void execute(Althing althing) {
            StackSummary.Holder lock = althing.stack(name)
                    .describe()
                    .summary()
                    .lock()
                    .orElseThrow(() -> CommandFailure.failed("the state of " + name + " is not locked"));
            if (!id.isEmpty() && !id.equals(lock.id())) {
                throw CommandFailure.failed("the lock has another ID now, so nothing was released; it is held by "
                        + StateFormat.describe(lock));
            }
            confirm("release the lock of " + name + ", held by " + StateFormat.describe(lock));
            althing.stackAdmin().forceUnlock(name, lock.id()).await();
            commonOptions.print("released the lock held by " + StateFormat.describe(lock), "id", lock.id());
        }
    }

    static final class Policy extends StateCommand {
        private @Nullable Long expirySeconds;
        private @Nullable Boolean requiresLock;
        private @Nullable Boolean allowsPush;

        Policy(Terminal terminal) {
            super(terminal, "policy", "Change when the locks of a state expire, and which writes it accepts.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.option(
                    "--lock-expiry",
                    "SECONDS",
                    "end a lock of Terraform after so long without a write; 0 for the members' setting",
                    Long.class,
                    value -> expirySeconds = value);
            arguments.flag(
                    "--require-lock",
                    "refuse writes without the lock; =false ends that",
                    value -> requiresLock = value);
            arguments.flag(
                    "--allow-push",
                    "accept one write with another lineage or an older serial",
                    value -> allowsPush = value);
        }

        @Override
        protected void execute(Althing althing) {
            if (expirySeconds == null && requiresLock == null && allowsPush == null) {
                throw CommandFailure.misused("name what to change: --lock-expiry, --require-lock or --allow-push;"
                        + " `state show` shows the policy");
            }
            StackAdmin admin = althing.stackAdmin();
            if (expirySeconds != null) {
                admin.setLockExpiry(name, Duration.ofSeconds(Math.clamp(expirySeconds, -1, Integer.MAX_VALUE)))
                        .await();
            }
            if (requiresLock != null) {
                admin.requireLock(name, requiresLock).await();
            }
            if (allowsPush != null) {
                admin.allowPush(name, allowsPush).await();
            }
            commonOptions.print("the policy of " + name + " is changed", "name", name);
        }
    }

    static final class DiscardJournal extends StateCommand.Confirmed {
        DiscardJournal(Terminal terminal) {
            super(
                    terminal,
                    "discard-journal",
                    "Forget what an interrupted apply has done. Prefer `stack recover`, which keeps it.");
        }

        @Override
        protected void execute(Althing althing) {
            confirm("discard the journal of " + name
                    + ", so that the resources of the interrupted apply are forgotten");
            althing.stackAdmin().discardJournal(name).await();
            commonOptions.print("the journal of " + name + " is discarded", "name", name);
        }
    }

    static final class Delete extends StateCommand.Confirmed {
        Delete(Terminal terminal) {
            super(terminal, "delete", "Delete a state with its history. It destroys no resource.");
        }

        @Override
        protected void execute(Althing althing) {
            int resources = althing.stack(name)
                    .describe()
                    .summary()
                    .state()
                    .map(StackSummary.Version::resources)
                    .orElse(0);
            confirm("delete the state of " + name + " with its history, and forget its " + resources + " resources");
            althing.stackAdmin().delete(name).await();
            commonOptions.print("the state of " + name + " is deleted", "name", name);
        }
    }
}
