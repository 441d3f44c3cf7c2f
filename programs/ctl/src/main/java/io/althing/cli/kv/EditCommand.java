package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.Editor;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Condition;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import io.althing.client.kv.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// The command `edit`, which opens a value in the user's editor. The new value is written only if
/// no other client has changed the key meanwhile. If the write fails, the edited text is kept in a
/// temporary file.
public final class EditCommand extends CtlCommand {
    private final Argument<String> key = parameter("KEY");

    @Override
    public Integer call() throws IOException, InterruptedException {
        Bytes name = commonOptions.key(key.get());
        try (Althing althing = commonOptions.connect()) {
            Optional<KeyValue> found = althing.kv().get(name).await();
            Bytes before = found.map(KeyValue::value).orElse(Bytes.EMPTY);
            if (EscapedText.of(before).isEmpty()) {
                throw CommandFailure.failed("the value of '" + EscapedText.escaped(name)
                        + "' is not text: write it to a file with `get --raw`, and use `put KEY -` to store"
                        + " the changed file");
            }
            Path file = Files.createTempFile("althing-", ".txt");
            Files.write(file, before.toArray());
            Editor.edit(commonOptions.terminal(), file);
            Bytes after = read(file, before);
            if (after.equals(before)) {
                commonOptions.printNote("nothing was changed");
            } else {
                write(althing, name, found, after, file);
            }
            Files.delete(file);
        }
        return 0;
    }

    /// Reads the edited file. Removes a final newline if the original value had none, because
    /// editors add one.
    private static Bytes read(Path file, Bytes before) throws IOException {
        byte[] all = Files.readAllBytes(file);
        boolean isEndAdded = all.length > 0 && all[all.length - 1] == '\n' && !endsLine(before);
        return isEndAdded ? Bytes.of(Arrays.copyOf(all, all.length - 1)) : Bytes.of(all);
    }

    private static boolean endsLine(Bytes value) {
        byte[] all = value.toArray();
        return all.length > 0 && all[all.length - 1] == '\n';
    }

    private void write(Althing althing, Bytes name, Optional<KeyValue> found, Bytes after, Path file) {
        Put put = Put.of(name, after).withLease(found.map(KeyValue::lease).orElse(0L));
        long seen = found.map(KeyValue::modRevision).orElse(0L);
        Result.Committed outcome;
        try {
            outcome = althing.kv()
                    .commit(Transaction.when(Condition.unchangedSince(name, seen))
                            .then(put))
                    .await();
        } catch (RuntimeException e) {
            commonOptions.printNote("your text is in " + file);
            throw e;
        }
        if (!outcome.isHeld()) {
            throw CommandFailure.failed("another client changed '" + EscapedText.escaped(name)
                    + "' meanwhile, so nothing was written; your text is in " + file
                    + "; run `edit` again to see the new value");
        }
        commonOptions.print("written at revision " + outcome.revision(), "revision", outcome.revision());
    }
}
