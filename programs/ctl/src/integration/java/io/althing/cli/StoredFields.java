package io.althing.cli;

import com.google.protobuf.Descriptors.Descriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Matches the fields of stored records with those of the native API's messages by their names. The
/// file `stored-fields.txt` explains the rules and has the exceptions.
final class StoredFields {
    private static final Pattern TABLE = Pattern.compile("state machine .* -> (.*)");
    private static final Pattern MEMBER = Pattern.compile("([\\w.]+): \\d+ (\\w+)(.*)");

    // These maps are by the names of records.
    private final Map<String, Set<String>> fields = new TreeMap<>();
    private final Map<String, List<String>> parts = new HashMap<>();
    private final Map<String, List<String>> messages = new HashMap<>();

    /// The types that tables store, directly or inside others.
    private final Set<String> inRows = new HashSet<>();

    // These have `RECORD` or `RECORD/FIELD`.
    private final Map<String, String> renamed = new HashMap<>();
    private final Set<String> listed = new TreeSet<>();

    StoredFields(List<String> schema, List<String> entries) {
        List<String> rows = new ArrayList<>();
        for (String line : schema) {
            var table = TABLE.matcher(line);
            var member = MEMBER.matcher(line);
            if (table.matches()) {
                rows.addAll(words(table.group(1)));
            } else if (member.matches()) {
                parts.computeIfAbsent(member.group(1), _ -> new ArrayList<>()).addAll(words(member.group(3)));
                // The other members are alternatives and constants.
                if (Character.isLowerCase(member.group(2).charAt(0))) {
                    fields.computeIfAbsent(member.group(1), _ -> new TreeSet<>())
                            .add(member.group(2));
                }
            }
        }
        rows.forEach(this::addToRows);
        entries.forEach(this::addEntry);
    }

    private static List<String> words(String text) {
        return List.of(text.split("[^\\w.]+"));
    }

    private void addToRows(String type) {
        if (inRows.add(type)) {
            parts.getOrDefault(type, List.of()).forEach(this::addToRows);
        }
    }

    private void addEntry(String entry) {
        String[] sides = entry.split(" [-=] ", 2);
        if (sides.length < 2) {
            throw new AssertionError("this entry has neither messages nor a reason: " + entry);
        }
        boolean isReason = entry.startsWith(sides[0] + " - ");
        for (String subject : sides[0].split(" ", -1)) {
            String[] names = subject.split("/", 2);
            if (!isReason) {
                addMessages(subject, List.of(sides[1].split(" ")));
            } else if (names.length == 1) {
                listed.add(subject);
            } else {
                words(names[1]).forEach(field -> listed.add(names[0] + "/" + field));
            }
        }
    }

    private void addMessages(String record, List<String> targets) {
        for (String target : targets) {
            String[] names = target.split(":", 2);
            if (names.length == 2) {
                renamed.put(record + "/" + names[0], names[1]);
            } else {
                messages.computeIfAbsent(record, _ -> new ArrayList<>()).add(target);
            }
        }
    }

    /// Returns the fields that are lost, and the entries that are no longer true.
    ///
    /// @param api the messages of all calls by their names
    /// @param returned the names of those that are part of a response
    List<String> findings(Map<String, Descriptor> api, Set<String> returned) {
        List<String> findings = new ArrayList<>();
        Set<String> unused = new TreeSet<>(listed);
        unused.addAll(renamed.keySet());
        unused.addAll(messages.keySet());
        fields.forEach((record, names) -> {
            unused.remove(record);
            if (listed.contains(record)) {
                return;
            }
            String simple = record.substring(record.lastIndexOf('.') + 1);
            List<Descriptor> targets = messages.getOrDefault(record, List.of(simple, simple + "Request")).stream()
                    .filter(name -> !inRows.contains(record) || returned.contains(name))
                    .map(api::get)
                    .filter(Objects::nonNull)
                    .toList();
            for (String name : names) {
                String field = record + "/" + name;
                unused.remove(field);
                String wire = renamed.getOrDefault(field, wireName(name));
                boolean arrives = targets.stream().anyMatch(each -> each.findFieldByName(wire) != null);
                if (arrives == listed.contains(field)) {
                    findings.add(field + (arrives ? " arrives, but is listed with a reason" : " is lost"));
                }
            }
        });
        unused.forEach(name -> findings.add(name + " is listed, but not stored"));
        return findings;
    }

    private static String wireName(String name) {
        return name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT).replaceFirst("^is_", "");
    }
}
