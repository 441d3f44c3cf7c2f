package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Implements `csvdecode`: parses CSV text (RFC 4180) whose first row names the columns.
final class CsvRows {
    private static final Pattern FIELD = Pattern.compile("\\G(?:\"((?:[^\"]++|\"\")*+)\"|([^\",\n]*+))([,\n])");

    private CsvRows() {}

    static Value decode(String csv) {
        String text = (csv + "\n").replace("\r\n", "\n");
        List<List<String>> rows = new ArrayList<>();
        List<String> row = new ArrayList<>();
        int end = 0;
        for (Matcher field = FIELD.matcher(text); field.find(); end = field.end()) {
            if (!row.isEmpty() || !field.group().equals("\n")) {
                row.add(field.group(1) == null ? field.group(2) : field.group(1).replace("\"\"", "\""));
                if (field.group(3).equals("\n")) {
                    rows.add(row);
                    row = new ArrayList<>();
                }
            }
        }
        CallArguments.require(end == text.length(), "row " + (rows.size() + 1) + " has a misplaced quote");
        CallArguments.require(!rows.isEmpty(), "the header row is missing");
        List<String> header = rows.getFirst();
        CallArguments.require(Set.copyOf(header).size() == header.size(), "two columns have one name");
        return Value.list(
                object(header, header).type(),
                rows.stream().skip(1).map(fields -> object(header, fields)).toList());
    }

    private static Value object(List<String> header, List<String> fields) {
        CallArguments.require(fields.size() == header.size(), "each row must have as many fields as the header");
        return Value.object(IntStream.range(0, header.size())
                .boxed()
                .collect(Collectors.toMap(header::get, i -> Value.of(fields.get(i)))));
    }
}
