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

/// Describes all that a state machine stores, with one line for each table, field and alternative:
/// `OWNER: TAG NAME TYPE since LEVEL`. The text is committed, and a test compares each build with it.
public final class Schema {
    private static final Pattern SINCE = Pattern.compile(" since (\\d+)$");

    /// Marks a field that has no default value.
    private static final String REQUIRED = " required";

    /// Gives a record a line, so that its first field counts as a change of a known type.
    private static final String NO_FIELDS = "begins without fields";

    private final String stateMachine;
    private final List<String> roots = new ArrayList<>();
    private final Map<String, SequencedSet<String>> linesByType = new TreeMap<>();
    private final Map<String, Class<?>> types = new TreeMap<>();

    /// @throws IllegalArgumentException if the operations cannot be stored
    public Schema(int number, String name, ValueCodec<?> operations) {
        this.stateMachine = "state machine " + number;
        roots.add(line(stateMachine, name + " applies " + describe(operations.shape()), FeatureLevel.FIRST));
    }

    /// @param indexes the numbers of its indexes. An index that was added later would lack the earlier rows
    /// @throws IllegalArgumentException if the keys or values cannot be stored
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

    /// Returns why data of the committed schema and members of its build would not work with these
    /// lines; empty if they would.
    ///
    /// @param committedLevel the newest feature level of the committed schema
    /// @param newestLevel the newest feature level of this build
    public static List<String> violations(
            List<String> committed, int committedLevel, List<String> current, int newestLevel) {
        var violations = new ArrayList<String>();
        committed.stream()
                .filter(line -> !current.contains(line) && !line.contains(NO_FIELDS))
                .forEach(line -> violations.add("stored data needs what was removed or changed: " + line));
        // A type that is new as a whole is reached only through a new element of an old one.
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

    /// Returns the lines of a schema that a feature level has already.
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

    /// The parts of a key have no tags, so they are in one line, and any change of them changes it.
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
