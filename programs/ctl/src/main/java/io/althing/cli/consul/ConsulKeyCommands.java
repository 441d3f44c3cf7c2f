package io.althing.cli.consul;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.admin.ConsulKey;
import io.althing.client.admin.ConsulKeys;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Commands for the keys that Consul's clients see.
public final class ConsulKeyCommands {
    private static final String KEY = "KEY";

    private ConsulKeyCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "get", Get::new, "Show the value of a key; with -o json also its flags, indexes and session."),
                Subcommand.of(
                        "list",
                        ListKeys::new,
                        "Show the keys and folders with a prefix, and which session holds each lock."),
                Subcommand.of(
                        "put",
                        Put::new,
                        "Write the value and the flags of a key. A session that holds its lock keeps it."),
                Subcommand.of("delete", Delete::new, "Delete a key, or all keys with a prefix."));
    }

    private static long index(@Nullable Long given) {
        if (given != null && given < 0) {
            throw CommandFailure.misused("--if-index must not be negative; `consul list` shows the index of a key");
        }
        return given == null ? ConsulKeys.ANY_INDEX : given;
    }

    private static final class Get extends ClusterCommand {
        private final Argument<String> key = parameter(KEY);
        private final Argument<Boolean> isRaw = flag("--raw", "write only the unchanged bytes of the value");

        @Override
        protected void execute(Althing althing) {
            if (isRaw.get() && commonOptions.isStructured()) {
                throw CommandFailure.misused("--raw writes only the value: omit -o");
            }
            ConsulKey found = althing.consulKeys().get(key.get()).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(found).with("value", found.value()));
            } else if (isRaw.get()) {
                commonOptions.terminal().out().writeBytes(found.value().toArray());
            } else {
                commonOptions.print(EscapedText.lines(found.value()));
            }
        }
    }

    private static final class ListKeys extends ClusterCommand {
        private final Argument<String> prefix = optionalParameter("PREFIX", "all keys by default", "");
        private final Argument<Boolean> isRecursive = flag("-r,--recursive", "the keys in folders, too");

        @Override
        protected void execute(Althing althing) {
            listing(althing.consulKeys().list(prefix.get(), isRecursive.get() ? "" : "/"))
                    .fields("key")
                    .column("BYTES", key -> key.isFolder() ? "" : key.sizeBytes())
                    .column("FLAGS", key -> key.isFolder() ? "" : Long.toUnsignedString(key.flags()))
                    .column("INDEX", key -> key.isFolder() ? "" : key.modifyIndex())
                    .column("SESSION", key -> key.session().map(each -> each.id() + " " + each.name()))
                    .printOr(
                            prefix.get().isEmpty()
                                    ? "there are no keys; `consul put KEY VALUE` writes one"
                                    : "no key begins with '" + EscapedText.cell(prefix.get()) + "'");
        }
    }

    private static final class Put extends ClusterCommand {
        /// The maximum number of bytes read from standard input. It is higher than the members'
        /// limit, so that usually the member reports a value that is too large.
        private static final int INPUT_BYTES_MAX = 1 << 20;

        private final Argument<String> key = parameter(KEY);
        private final Argument<String> value = parameter("VALUE", "the value, or - for standard input");
        private final Argument<BigInteger> flags =
                option("--flags", "N", "a number for applications; 0 by default", BigInteger.ZERO);
        private final Argument<Long> ifIndex =
                option("--if-index", "INDEX", "only if the key has this index; 0 if it must not exist", Long.class);

        @Override
        protected void execute(Althing althing) throws IOException {
            if (flags.get().signum() < 0 || flags.get().bitLength() > Long.SIZE) {
                throw CommandFailure.misused("--flags must be from 0 to " + Long.toUnsignedString(-1));
            }
            Bytes bytes = value.get().equals("-") ? input() : commonOptions.bytes(value.get());
            long index = althing.consulKeys()
                    .put(key.get(), bytes, flags.get().longValue(), index(ifIndex.orNull()))
                    .await();
            commonOptions.print("written at index " + index, "modifyIndex", index);
        }

        private Bytes input() throws IOException {
            byte[] all = commonOptions.terminal().in().readNBytes(INPUT_BYTES_MAX + 1);
            if (all.length > INPUT_BYTES_MAX) {
                throw CommandFailure.failed("nothing was written: a value may have at most 512 KiB");
            }
            return Bytes.of(all);
        }
    }

    private static final class Delete extends ClusterCommand {
        private final Argument<String> key = parameter(KEY, "the key, or with --prefix the prefix");
        private final Argument<Boolean> isPrefix = flag("--prefix", "all keys that begin with KEY; all if it is empty");
        private final Argument<Long> ifIndex =
                option("--if-index", "INDEX", "only if the key has this index", Long.class);
        private final ConfirmOption confirmOption = include(new ConfirmOption());

        @Override
        protected void execute(Althing althing) {
            ConsulKeys keys = althing.consulKeys();
            String name = "'" + EscapedText.cell(key.get()) + "'";
            UseWarning.print(commonOptions, althing, "consul-key", Bytes.of(key.get()), isPrefix.get());
            if (!isPrefix.get()) {
                requireKey(keys);
                commonOptions.print(
                        "deleted " + name,
                        "revision",
                        keys.delete(key.get(), index(ifIndex.orNull())).await());
                return;
            }
            if (ifIndex.isPresent()) {
                throw CommandFailure.misused("--if-index is for one key: omit it, or --prefix");
            }
            if (!confirmOption.isConfirmed()) {
                long count = keys.list(key.get(), "").count();
                if (count == 0) {
                    throw CommandFailure.failed("no key begins with " + name + "; nothing was deleted");
                }
                commonOptions.confirm(
                        "delete " + count + (count == 1 ? " key" : " keys") + " with the prefix " + name, false);
            }
            commonOptions.print(
                    "deleted all keys with the prefix " + name,
                    "revision",
                    keys.deletePrefix(key.get()).await());
        }

        /// Fails if the key does not exist. The deletion itself would succeed for a missing key,
        /// and so hide a mistyped name.
        private void requireKey(ConsulKeys keys) {
            try {
                keys.get(key.get()).await();
            } catch (AccessDeniedException _) {
                // A user may be allowed to write a key without being allowed to read it.
            }
        }
    }
}
