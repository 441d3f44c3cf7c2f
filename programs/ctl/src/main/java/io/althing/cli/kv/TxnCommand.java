package io.althing.cli.kv;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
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
import java.util.List;
import java.util.concurrent.Callable;

/// Runs a transaction in etcdctl's format, and prints the result as etcdctl does.
public final class TxnCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private String file = "-";
    private boolean isInteractive;

    public TxnCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments
                .parameter("FILE", "the transaction; standard input by default, or for -", value -> file = value)
                .arity("0..1");
        arguments.flag("-i,--interactive", "print a prompt before each part", value -> isInteractive = value);
    }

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
            return TransactionParser.read(in, isInteractive ? commonOptions::print : title -> {});
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused(e.getMessage() + "; nothing was done");
        } catch (NoSuchFileException e) {
            throw CommandFailure.misused("there is no file " + file);
        }
    }

    private BufferedReader open() throws IOException {
        return file.equals("-")
                ? new BufferedReader(
                        new InputStreamReader(commonOptions.terminal().in(), StandardCharsets.UTF_8))
                : Files.newBufferedReader(Path.of(file));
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

    private static JsonObject json(Result.Committed done) {
        JsonArray results = new JsonArray();
        done.results().forEach(each -> results.add(json(each)));
        return Json.object("succeeded", done.isHeld(), "revision", done.revision(), "results", results);
    }

    private static JsonObject json(Result result) {
        return switch (result) {
            case Result.Written written ->
                entries(
                        Json.object("put", true),
                        "previous",
                        written.previous().stream().toList());
            case Result.Deleted deleted ->
                entries(Json.object("deleted", deleted.count()), "previous", deleted.previous());
            case Result.Found found -> entries(Json.object("count", found.count()), "entries", found.entries());
            case Result.Committed committed -> json(committed);
        };
    }

    private static JsonObject entries(JsonObject out, String name, List<KeyValue> entries) {
        JsonArray all = new JsonArray();
        entries.forEach(each -> all.add(Json.of(each, true)));
        out.add(name, all);
        return out;
    }
}
