package io.althing.cli.consul;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.ConsulKey;
import io.althing.client.admin.ConsulKeys;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Commands for the keys that Consul's clients see.
public final class ConsulKeyCommands {
    private static final String KEY = "KEY";

    private ConsulKeyCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(new Get(terminal), new ListKeys(terminal), new Put(terminal), new Delete(terminal));
    }

    private static JsonObject json(ConsulKey key) {
        JsonObject out = Json.object("key", key.key(), "folder", key.isFolder());
        if (!key.isFolder()) {
            out.addProperty("sizeBytes", key.sizeBytes());
            out.addProperty("flags", new BigInteger(Long.toUnsignedString(key.flags())));
            out.addProperty("lockIndex", key.lockIndex());
            out.addProperty("createIndex", key.createIndex());
            out.addProperty("modifyIndex", key.modifyIndex());
        }
        key.session()
                .ifPresent(each ->
                        out.add("session", Json.object("id", each.id(), "name", each.name(), "node", each.node())));
        return out;
    }

    private static long index(@Nullable Long given) {
        if (given != null && given < 0) {
            throw CommandFailure.misused("--if-index must not be negative; `consul list` shows the index of a key");
        }
        return given == null ? ConsulKeys.ANY_INDEX : given;
    }

    private static final class Get extends ClusterCommand {
        private String key = "";
        private boolean isRaw;

        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("get", "Show the value of a key; with -o json also its flags, indexes and session.");
            arguments.parameter(KEY, value -> key = value);
            arguments.flag("--raw", "write only the unchanged bytes of the value", value -> isRaw = value);
        }

        @Override
        protected void execute(Althing althing) {
            if (isRaw && commonOptions.isStructured()) {
                throw CommandFailure.misused("--raw writes only the value: omit -o");
            }
            ConsulKey found = althing.consulKeys().get(key).await();
            if (commonOptions.isStructured()) {
                JsonObject out = json(found);
                Json.add(out, "value", found.value());
                commonOptions.print(out);
            } else if (isRaw) {
                commonOptions.terminal().out().writeBytes(found.value().toArray());
            } else {
                commonOptions.print(EscapedText.lines(found.value()));
            }
        }
    }

    private static final class ListKeys extends ClusterCommand {
        private String prefix = "";
        private boolean isRecursive;

        ListKeys(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show the keys and folders with a prefix, and which session holds each lock.");
            arguments
                    .parameter("PREFIX", "all keys by default", value -> prefix = value)
                    .arity("0..1");
            arguments.flag("-r,--recursive", "the keys in folders, too", value -> isRecursive = value);
        }

        @Override
        protected void execute(Althing althing) {
            try (Stream<ConsulKey> keys = althing.consulKeys().list(prefix, isRecursive ? "" : "/")) {
                if (commonOptions.isStructured()) {
                    keys.forEach(each -> commonOptions.print(json(each)));
                    return;
                }
                Iterator<ConsulKey> each = keys.iterator();
                if (!each.hasNext()) {
                    commonOptions.printNote(
                            prefix.isEmpty()
                                    ? "there are no keys; `consul put KEY VALUE` writes one"
                                    : "no key begins with '" + EscapedText.cell(prefix) + "'");
                    return;
                }
                try (TextTable table = commonOptions.table("KEY", "BYTES", "FLAGS", "INDEX", "SESSION")) {
                    each.forEachRemaining(key -> table.row(cells(key)));
                }
            }
        }

        private static String[] cells(ConsulKey key) {
            if (key.isFolder()) {
                return new String[] {EscapedText.cell(key.key()), "-", "-", "-", "-"};
            }
            return new String[] {
                EscapedText.cell(key.key()),
                String.valueOf(key.sizeBytes()),
                Long.toUnsignedString(key.flags()),
                String.valueOf(key.modifyIndex()),
                key.session()
                        .map(each -> each.id() + (each.name().isEmpty() ? "" : " " + EscapedText.cell(each.name())))
                        .orElse("-")
            };
        }
    }

    private static final class Put extends ClusterCommand {
        /// The maximum number of bytes read from standard input. It is higher than the members'
        /// limit, so that usually the member reports a value that is too large.
        private static final int INPUT_BYTES_MAX = 1 << 20;

        private String key = "";
        private String value = "";
        private BigInteger flags = BigInteger.ZERO;
        private @Nullable Long ifIndex;

        Put(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("put", "Write the value and the flags of a key. A session that holds its lock keeps it.");
            arguments.parameter(KEY, given -> key = given);
            arguments.parameter("VALUE", "the value, or - for standard input", given -> value = given);
            arguments.option(
                    "--flags",
                    "N",
                    "a number for applications; 0 by default",
                    BigInteger.class,
                    given -> flags = given);
            arguments.option(
                    "--if-index",
                    "INDEX",
                    "only if the key has this index; 0 if it must not exist",
                    Long.class,
                    given -> ifIndex = given);
        }

        @Override
        protected void execute(Althing althing) throws IOException {
            if (flags.signum() < 0 || flags.bitLength() > Long.SIZE) {
                throw CommandFailure.misused("--flags must be from 0 to " + Long.toUnsignedString(-1));
            }
            Bytes bytes = value.equals("-") ? input() : commonOptions.bytes(value);
            long index = althing.consulKeys()
                    .put(key, bytes, flags.longValue(), index(ifIndex))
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
        private final ConfirmOption confirmOption = new ConfirmOption();
        private String key = "";
        private boolean isPrefix;
        private @Nullable Long ifIndex;

        Delete(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("delete", "Delete a key, or all keys with a prefix.");
            arguments.parameter(KEY, "the key, or with --prefix the prefix", value -> key = value);
            arguments.flag("--prefix", "all keys that begin with KEY; all if it is empty", value -> isPrefix = value);
            arguments.option(
                    "--if-index", "INDEX", "only if the key has this index", Long.class, value -> ifIndex = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            ConsulKeys keys = althing.consulKeys();
            String name = "'" + EscapedText.cell(key) + "'";
            if (!isPrefix) {
                requireKey(keys);
                commonOptions.print(
                        "deleted " + name,
                        "revision",
                        keys.delete(key, index(ifIndex)).await());
                return;
            }
            if (ifIndex != null) {
                throw CommandFailure.misused("--if-index is for one key: omit it, or --prefix");
            }
            if (!confirmOption.isConfirmed()) {
                long count = keys.list(key, "").count();
                if (count == 0) {
                    throw CommandFailure.failed("no key begins with " + name + "; nothing was deleted");
                }
                commonOptions.confirm(
                        "delete " + count + (count == 1 ? " key" : " keys") + " with the prefix " + name, false);
            }
            commonOptions.print(
                    "deleted all keys with the prefix " + name,
                    "revision",
                    keys.deletePrefix(key).await());
        }

        /// Fails if the key does not exist. The deletion itself would succeed for a missing key,
        /// and so hide a mistyped name.
        private void requireKey(ConsulKeys keys) {
            try {
                keys.get(key).await();
            } catch (AccessDeniedException _) {
                // A user may be allowed to write a key without being allowed to read it.
            }
        }
    }
}
