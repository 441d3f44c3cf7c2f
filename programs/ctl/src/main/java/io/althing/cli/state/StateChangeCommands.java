package io.althing.cli.state;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.stack.StackAdmin;
import io.althing.client.stack.StackSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The `state` commands that download, upload, restore or delete a Terraform state, or change its
/// lock or its policy.
final class StateChangeCommands {
    private StateChangeCommands() {}

    static final class Pull extends StateCommand {
        private final Argument<Long> version =
                option("--version", "N", "one that `state history` shows (default: the current one)", 0L);

        @Override
        protected void execute(Althing althing) {
            byte[] state = (version.get() == 0
                            ? althing.stack(name.get()).read()
                            : althing.stack(name.get()).read(version.get()))
                    .orElseThrow(() -> CommandFailure.failed("the stack " + name + " has no state: see `state list`"));
            commonOptions.terminal().out().write(state, 0, state.length);
        }
    }

    static final class Push extends StateCommand {
        private final Argument<String> file = parameter("FILE", "such as terraform.tfstate; - for standard input");

        @Override
        protected void execute(Althing althing) {
            byte[] state;
            try {
                state = file.get().equals("-")
                        ? commonOptions.terminal().in().readAllBytes()
                        : Files.readAllBytes(Path.of(file.get()));
            } catch (IOException e) {
                throw CommandFailure.failed(
                        "cannot read " + file + ": " + e.getClass().getSimpleName());
            }
            long version = althing.stack(name.get()).push(state, Duration.ZERO);
            commonOptions.print("the state of " + name + " is at version " + version, "version", version);
        }
    }

    static final class Restore extends StateCommand.Confirmed {
        private final Argument<Long> version = parameter("VERSION", "one that `state history` shows", Long.class);

        @Override
        protected void execute(Althing althing) {
            confirm("restore version " + version + " of " + name + ", which forgets the resources created since");
            long written =
                    althing.stackAdmin().restore(name.get(), version.get()).await();
            commonOptions.print("version " + version + " is restored as version " + written, "version", written);
        }
    }

    static final class Unlock extends StateCommand.Confirmed {
        private final Argument<String> id = optionalParameter("ID", "of the lock (default: the one that is held)", "");

        @Override
        protected void execute(Althing althing) {
            StackSummary.Holder lock = althing.stack(name.get())
                    .describe()
                    .summary()
                    .lock()
                    .orElseThrow(() -> CommandFailure.failed("the state of " + name + " is not locked"));
            if (!id.get().isEmpty() && !id.get().equals(lock.id())) {
                throw CommandFailure.failed("the lock has another ID now, so nothing was released; it is held by "
                        + StateFormat.describe(lock));
            }
            confirm("release the lock of " + name + ", held by " + StateFormat.describe(lock));
            althing.stackAdmin().forceUnlock(name.get(), lock.id()).await();
            commonOptions.print("released the lock held by " + StateFormat.describe(lock), "id", lock.id());
        }
    }

    static final class Policy extends StateCommand {
        private final Argument<Long> expirySeconds = option(
                "--lock-expiry",
                "SECONDS",
                "end a lock of Terraform after so long without a write; 0 for the members' setting",
                Long.class);
        private final Argument<Boolean> requiresLock =
                option("--require-lock", "", "refuse writes without the lock; =false ends that", boolean.class);
        private final Argument<Boolean> allowsPush =
                option("--allow-push", "", "accept one write with another lineage or an older serial", boolean.class);

        @Override
        protected void execute(Althing althing) {
            if (!expirySeconds.isPresent() && !requiresLock.isPresent() && !allowsPush.isPresent()) {
                throw CommandFailure.misused("name what to change: --lock-expiry, --require-lock or --allow-push;"
                        + " `state show` shows the policy");
            }
            StackAdmin admin = althing.stackAdmin();
            if (expirySeconds.isPresent()) {
                admin.setLockExpiry(
                                name.get(), Duration.ofSeconds(Math.clamp(expirySeconds.get(), -1, Integer.MAX_VALUE)))
                        .await();
            }
            if (requiresLock.isPresent()) {
                admin.requireLock(name.get(), requiresLock.get()).await();
            }
            if (allowsPush.isPresent()) {
                admin.allowPush(name.get(), allowsPush.get()).await();
            }
            commonOptions.print("the policy of " + name + " is changed", "name", name.get());
        }
    }

    static final class DiscardJournal extends StateCommand.Confirmed {
        @Override
        protected void execute(Althing althing) {
            confirm("discard the journal of " + name
                    + ", so that the resources of the interrupted apply are forgotten");
            althing.stackAdmin().discardJournal(name.get()).await();
            commonOptions.print("the journal of " + name + " is discarded", "name", name.get());
        }
    }

    static final class Delete extends StateCommand.Confirmed {
        @Override
        protected void execute(Althing althing) {
            int resources = althing.stack(name.get())
                    .describe()
                    .summary()
                    .state()
                    .map(StackSummary.Version::resources)
                    .orElse(0);
            UseWarning.print(commonOptions, althing, "stack", name.get());
            confirm("delete the state of " + name + " with its history, and forget its " + resources + " resources");
            althing.stackAdmin().delete(name.get()).await();
            commonOptions.print("the state of " + name + " is deleted", "name", name.get());
        }
    }
}
