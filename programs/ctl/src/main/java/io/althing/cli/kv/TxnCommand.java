package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Result;
import io.althing.client.kv.Transaction;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Runs a transaction in etcdctl's format, and prints the result as etcdctl does.
public final class TxnCommand extends CtlCommand {
    private final Argument<String> file =
            optionalParameter("FILE", "the transaction; standard input by default, or for -", "-");
    private final Argument<Boolean> isInteractive = flag("-i,--interactive", "print a prompt before each part");

    @Override
    public Integer call() throws IOException {
        Transaction transaction = read();
        try (Althing althing = commonOptions.connect()) {
            Result.Committed done = althing.kv().commit(transaction).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(json(done));
            } else {
                commonOptions.print(done.isHeld() ? "SUCCESS" : "FAILURE");
                done.results().forEach(each -> {
                    commonOptions.print("");
                    show(each);
                });
            }
        }
        return 0;
    }

    private Transaction read() throws IOException {
        try (BufferedReader in = open()) {
            return TransactionParser.read(in, isInteractive.get() ? commonOptions::print : title -> {});
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused(e.getMessage() + "; nothing was done");
        } catch (NoSuchFileException e) {
            throw CommandFailure.misused("there is no file " + file);
        }
    }

    private BufferedReader open() throws IOException {
        return file.get().equals("-")
                ? new BufferedReader(
                        new InputStreamReader(commonOptions.terminal().in(), StandardCharsets.UTF_8))
                : Files.newBufferedReader(Path.of(file.get()));
    }

    private void show(Result result) {
        switch (result) {
            case Result.Written written -> {
                commonOptions.print("OK");
                written.previous().ifPresent(this::show);
            }
            case Result.Deleted deleted -> {
                commonOptions.print(String.valueOf(deleted.count()));
                deleted.previous().forEach(this::show);
            }
            case Result.Found found -> {
                found.entries().forEach(this::show);
                if (found.entries().isEmpty() && found.count() > 0) {
                    commonOptions.print(String.valueOf(found.count()));
                }
            }
            case Result.Committed committed -> committed.results().forEach(this::show);
        }
    }

    private void show(KeyValue entry) {
        commonOptions.print(EscapedText.escaped(entry.key()));
        commonOptions.print(EscapedText.lines(entry.value()));
    }

    private static Json json(Result result) {
        return switch (result) {
            case Result.Written written ->
                Json.of("put", true)
                        .with("previous", written.previous().stream().toList());
            case Result.Deleted deleted -> Json.of("deleted", deleted.count()).with("previous", deleted.previous());
            case Result.Found found -> Json.of("count", found.count()).with("entries", found.entries());
            case Result.Committed done ->
                Json.of("succeeded", done.isHeld())
                        .with("revision", done.revision())
                        .with(
                                "results",
                                done.results().stream().map(TxnCommand::json).toList());
        };
    }
}
