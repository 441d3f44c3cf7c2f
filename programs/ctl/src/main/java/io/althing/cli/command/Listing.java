package io.althing.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints items as a table with the given columns, or as one object each if `--output` asks for
/// that. Items are printed while they are read, so a listing of any length needs little memory.
///
/// Cells are escaped here, so that stored text cannot control the terminal.
public final class Listing<T> {
    private final CommonOptions options;
    private final Iterator<? extends T> items;
    private final Map<String, Function<T, String>> columns = new LinkedHashMap<>();
    private Function<T, Json> toJson = item -> Json.from((Record) item);
    private String noteIfEmpty = "";

    public Listing(CommonOptions options, Iterator<? extends T> items) {
        this.options = options;
        this.items = items;
    }

    /// Sets the object that is printed for an item. By default, items are records and are printed
    /// with all their components.
    public Listing<T> json(Function<T, Json> conversion) {
        toJson = conversion;
        return this;
    }

    /// Adds a column for each of these fields of the JSON. The field `lastEnd` or `last_end` has
    /// the title `LAST END`.
    public Listing<T> fields(String... names) {
        for (String name : names) {
            column(
                    name.replaceAll("_|(?=[A-Z])", " ").toUpperCase(Locale.ROOT),
                    item -> text(toJson.apply(item).get(name)));
        }
        return this;
    }

    /// Adds a column. An empty value is shown as a dash, and a very long value is shortened.
    public Listing<T> column(String title, Function<T, ?> value) {
        return escaped(
                title, value.andThen(Listing::bytes).andThen(cell -> cell.isEmpty() ? "-" : EscapedText.cell(cell)));
    }

    /// Adds a column whose values are shown in full, and may be blank.
    public Listing<T> text(String title, Function<T, ?> value) {
        return escaped(title, value.andThen(Listing::bytes).andThen(EscapedText::escaped));
    }

    /// Adds a column whose cells the caller has already escaped.
    public Listing<T> escaped(String title, Function<T, String> cell) {
        columns.put(title, cell);
        return this;
    }

    /// Prints the items, or a note instead of a table without rows.
    public void printOr(String note) {
        noteIfEmpty = note;
        print();
    }

    public void print() {
        if (options.isStructured()) {
            items.forEachRemaining(item -> options.print(toJson.apply(item)));
        } else if (!items.hasNext() && !noteIfEmpty.isEmpty()) {
            options.printNote(noteIfEmpty);
        } else {
            try (TextTable table = options.table(columns.keySet().toArray(String[]::new))) {
                items.forEachRemaining(item -> table.row(
                        columns.values().stream().map(cell -> cell.apply(item)).toArray(String[]::new)));
            }
        }
    }

    private static Bytes bytes(Object value) {
        return value instanceof Bytes bytes ? bytes : Bytes.of(value instanceof String text ? text : text(value));
    }

    private static String text(@Nullable Object value) {
        return switch (value) {
            case null -> "";
            case Optional<?> optional -> text(optional.orElse(null));
            case JsonNode node -> node.asText();
            case Instant time -> InstantFormat.of(time);
            case Enum<?> constant -> Json.word(constant);
            case Map<?, ?> map -> text(new TreeMap<>(map).entrySet());
            case Collection<?> all -> all.stream().map(each -> text(each)).collect(Collectors.joining(","));
            default -> value.toString();
        };
    }
}
