package io.althing.platform.encoding;

import io.althing.platform.encoding.ChoiceShape.Alternative;
import io.althing.store.cluster.FeatureLevel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Describes the stored format of a state machine as text, with one line for each table, field and
/// alternative: `OWNER: TAG NAME TYPE since LEVEL`. The text is committed as `schema.txt`, and a
/// test compares each build with it to detect incompatible changes.
public final class Schema {
    private static final Pattern SINCE = Pattern.compile(" since (\\d+)$");

    /// Marks a field that has no default value.
    private static final String REQUIRED = " required";

    /// The placeholder line for a record that originally has no fields. It makes the type known to
    /// the schema, so that adding its first field is checked like any other change.
    private static final String NO_FIELDS = "begins without fields";

    private final String stateMachine;
    private final List<String> roots = new ArrayList<>();
    private final Map<String, SequencedSet<String>> linesByType = new TreeMap<>();
    private final Map<String, Class<?>> types = new TreeMap<>();

    /// Starts the schema of a state machine with the types of its operations.
    ///
    /// @throws IllegalArgumentException if the operations have a type that cannot be stored
    public Schema(int number, String name, ValueCodec<?> operations) {
        this.stateMachine = "state machine " + number;
        roots.add(line(stateMachine, name + " applies " + describe(operations.shape()), FeatureLevel.FIRST));
    }

    /// Adds a table with the types of its keys and values.
    ///
    /// @param indexes the numbers of the table's indexes. They are part of the schema, because an
    ///     index that is added later would lack the existing rows
    /// @throws IllegalArgumentException if the keys or values have a type that cannot be stored
    public void addTable(
            int number, String name, int since, KeyCodec<?> keys, ValueCodec<?> values, List<Integer> indexes) {
        String table = number + " " + name + " " + describeKey(keys.shape()) + " -> " + describe(values.shape());
        roots.add(line(stateMachine, indexes.isEmpty() ? table : table + " indexed by " + indexes, since));
    }

    public List<String> lines() {
        var lines = new ArrayList<>(roots);
        linesByType.values().forEach(lines::addAll);
        return lines;
    }

    /// Returns the records, enums and sealed interfaces that are stored.
    public List<Class<?>> types() {
        return List.copyOf(types.values());
    }

    /// Compares the current schema with the committed one, and returns a message for each change
    /// that would break existing data or older members. An empty list means that the schemas are
    /// compatible.
    ///
    /// @param committedLevel the newest feature level of the committed schema
    /// @param newestLevel the newest feature level of this build
    public static List<String> violations(
            List<String> committed, int committedLevel, List<String> current, int newestLevel) {
        var violations = new ArrayList<String>();
        committed.stream()
                .filter(line -> !current.contains(line) && !line.contains(NO_FIELDS))
                .forEach(line -> violations.add("stored data needs what was removed or changed: " + line));
        // Only types of the committed schema are checked. A new type is reachable only through a new field or
        // alternative of an old type, and that one is checked.
        Set<String> owners = committed.stream().map(Schema::owner).collect(Collectors.toCollection(TreeSet::new));
        for (String line : current) {
            if (level(line) > newestLevel) {
                violations.add("the server has no such feature level: " + line);
            } else if (!committed.contains(line) && owners.contains(owner(line))) {
                if (line.contains(REQUIRED + " since ")) {
                    violations.add("earlier data lack this field, so it must be @Nullable: " + line);
                } else if (level(line) <= committedLevel) {
                    violations.add("what is new needs @Since(" + (committedLevel + 1) + "): " + line);
                }
            }
        }
        return violations;
    }

    /// Returns the lines of a schema that belong to `featureLevel`, which is a version of the
    /// stored format, or to an earlier level.
    public static List<String> upTo(List<String> lines, int featureLevel) {
        return lines.stream().filter(line -> level(line) <= featureLevel).toList();
    }

    private static String owner(String line) {
        return line.substring(0, Math.max(0, line.indexOf(':')));
    }

    private static int level(String line) {
        var since = SINCE.matcher(line);
        return since.find() ? Integer.parseInt(since.group(1)) : FeatureLevel.FIRST;
    }

    private static String line(String owner, String element, int since) {
        return owner + ": " + element + " since " + since;
    }

    private void add(String owner, String element, int since) {
        linesByType.computeIfAbsent(owner, _ -> new LinkedHashSet<>()).add(line(owner, element, since));
    }

    private void addType(Class<?> type) {
        Class<?> other = types.put(Shapes.nameOf(type), type);
        if (other != null && other != type) {
            throw new IllegalArgumentException(type + " and " + other + " are both stored: rename one of them");
        }
    }

    private String describe(Shape shape) {
        switch (shape) {
            case ScalarShape _ -> {}
            case ListShape list -> describe(list.element());
            case LazyListShape list -> describe(list.element());
            case MapShape map -> {
                describe(map.key());
                describe(map.value());
            }
            case RecordShape record -> {
                addType(record.type);
                if (record.components.stream().noneMatch(each -> each.since() == FeatureLevel.FIRST)) {
                    add(record.toString(), NO_FIELDS, FeatureLevel.FIRST);
                }
                for (int i = 0; i < record.components.size(); i++) {
                    var each = record.components.get(i);
                    String type =
                            describe(each.shape()) + (each.isNullable() ? "?" : each.absent() == null ? REQUIRED : "");
                    add(record.toString(), (i + 1) + " " + each.name() + " " + type, each.since());
                }
            }
            case ChoiceShape choice -> {
                addType(choice.type);
                for (Alternative each : choice.alternatives()) {
                    String type = each.record() instanceof RecordShape record ? " " + describe(record) : "";
                    add(choice.toString(), each.tag() + " " + each.name() + type, each.since());
                }
            }
        }
        return shape.toString();
    }

    /// Describes the type of a key. The parts of a key have no tags, so no change of them is
    /// compatible. They are therefore all on one line, which any change alters.
    private String describeKey(Shape shape) {
        return switch (shape) {
            case ScalarShape.DOUBLE, ScalarShape.DURATION -> throw KeyCodec.unfit(shape);
            case ListShape _, LazyListShape _, MapShape _ -> throw KeyCodec.unfit(shape);
            case ScalarShape _ -> shape.toString();
            case RecordShape record -> {
                addType(record.type);
                yield record.components.stream().map(this::describePart).collect(Collectors.joining(", ", "(", ")"));
            }
            case ChoiceShape choice when choice.type.isEnum() -> describe(choice);
            case ChoiceShape choice -> {
                addType(choice.type);
                for (Alternative each : choice.alternatives()) {
                    String parts = each.record() instanceof RecordShape record ? describeKey(record) : "";
                    add("key " + choice, each.tag() + " " + each.name() + " " + parts, each.since());
                }
                yield choice.toString();
            }
        };
    }

    private String describePart(RecordShape.Component part) {
        if (part.isNullable()) {
            throw KeyCodec.unfit("the nullable " + part.name());
        }
        return part.name() + " " + describeKey(part.shape());
    }
}
