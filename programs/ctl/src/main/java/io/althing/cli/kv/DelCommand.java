package io.althing.cli.kv;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Result;
import java.util.concurrent.Callable;

/// Deletes one key, or all keys with a prefix after a confirmation.
public final class DelCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private String key = "";
    private boolean isPrefix;
    private boolean isSure;

    public DelCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.parameter("KEY", "the key, or with --prefix the prefix", value -> key = value);
        arguments.flag("--prefix", "all keys that begin with KEY; all keys if it is empty", value -> isPrefix = value);
        arguments.flag("-y,--yes", "do not ask for confirmation of --prefix", value -> isSure = value);
    }

    @Override
    public Integer call() {
        Keys keys = isPrefix ? Keys.prefix(commonOptions.bytes(key)) : Keys.one(commonOptions.key(key));
        try (Althing althing = commonOptions.connect()) {
            if (isPrefix && !isSure) {
                confirm(althing.kv().count(keys).await());
            }
            Result.Deleted deleted = althing.kv().delete(Delete.of(keys)).await();
            if (deleted.count() == 0) {
                throw CommandFailure.failed(missing());
            }
            printResult(deleted);
        }
        return 0;
    }

    private String missing() {
        String what = isPrefix ? "no key begins with " : "there is no key ";
        return what + "'" + EscapedText.escaped(commonOptions.bytes(key)) + "'; nothing was deleted";
    }

    private void confirm(long count) {
        if (count == 0) {
            throw CommandFailure.failed(missing());
        }
        String what = key.isEmpty()
                ? "all " + count + " keys"
                : count + (count == 1 ? " key" : " keys") + " with the prefix '"
                        + EscapedText.escaped(commonOptions.bytes(key)) + "'";
        commonOptions.confirm("delete " + what, isSure);
    }

    private void printResult(Result.Deleted deleted) {
        if (commonOptions.isStructured()) {
            JsonObject out = new JsonObject();
            out.addProperty("deleted", deleted.count());
            out.addProperty("revision", deleted.revision());
            commonOptions.print(out);
        } else {
            String keys = deleted.count() == 1 ? " key" : " keys";
            commonOptions.print("deleted " + deleted.count() + keys + " at revision " + deleted.revision());
        }
    }
}
