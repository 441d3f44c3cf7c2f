package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Result;

/// Deletes one key, or all keys with a prefix after a confirmation.
public final class DelCommand extends CtlCommand {
    private final Argument<String> key = parameter("KEY", "the key, or with --prefix the prefix");
    private final Argument<Boolean> isPrefix =
            flag("--prefix", "all keys that begin with KEY; all keys if it is empty");
    private final Argument<Boolean> isSure = flag("-y,--yes", "do not ask for confirmation of --prefix");

    @Override
    public Integer call() {
        Keys keys =
                isPrefix.get() ? Keys.prefix(commonOptions.bytes(key.get())) : Keys.one(commonOptions.key(key.get()));
        try (Althing althing = commonOptions.connect()) {
            UseWarning.print(commonOptions, althing, "key", commonOptions.bytes(key.get()), isPrefix.get());
            if (isPrefix.get() && !isSure.get()) {
                confirm(althing.kv().count(keys).await());
            }
            Result.Deleted deleted = althing.kv().delete(Delete.of(keys)).await();
            if (deleted.count() == 0) {
                throw CommandFailure.failed(missing());
            }
            commonOptions.print(
                    "deleted " + deleted.count() + (deleted.count() == 1 ? " key" : " keys") + " at revision "
                            + deleted.revision(),
                    Json.of("deleted", deleted.count()).with("revision", deleted.revision()));
        }
        return 0;
    }

    private String missing() {
        String what = isPrefix.get() ? "no key begins with " : "there is no key ";
        return what + "'" + EscapedText.escaped(commonOptions.bytes(key.get())) + "'; nothing was deleted";
    }

    private void confirm(long count) {
        if (count == 0) {
            throw CommandFailure.failed(missing());
        }
        String what = key.get().isEmpty()
                ? "all " + count + " keys"
                : count + (count == 1 ? " key" : " keys") + " with the prefix '"
                        + EscapedText.escaped(commonOptions.bytes(key.get())) + "'";
        commonOptions.confirm("delete " + what, isSure.get());
    }
}
