package io.althing.simulation.script;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Formats and parses scripts. A condition is a line `name value`, and a fault is a line `at
/// <nanoseconds> <fault> <member> <amount>`. Lines that begin with `#` are comments.
public final class ScriptText {
    /// The conditions that a script may omit, because older scripts do not have them. They default
    /// to 0.
    private static final Set<String> LATEST = Set.of(
            "claimants",
            "stackClients",
            "taskHosts",
            "zooKeeperClients",
            "registryClients",
            "configClients",
            "transactionClients",
            "messagingClients",
            "consulClients",
            "redisClients",
            "kubernetesClients",
            "kubernetesNodes",
            "limitedClients",
            "diskBytes",
            "warmUpMillis");

    private ScriptText() {}

    public static String format(SimulationScript simulationScript) {
        List<String> lines = new ArrayList<>();
        lines.add("seed " + simulationScript.seed());
        conditions("", simulationScript.simConditions(), lines);
        for (ScheduledFault scheduledFault : simulationScript.scheduledFaults()) {
            lines.add("at " + scheduledFault.atNanos() + " "
                    + scheduledFault
                            .simFaultKind()
                            .name()
                            .toLowerCase(Locale.ROOT)
                            .replace('_', '-') + " " + scheduledFault.member() + " "
                    + scheduledFault.amount());
        }
        return String.join("\n", lines) + "\n";
    }

    private static void conditions(String prefix, Record conditions, List<String> lines) {
        for (RecordComponent component : conditions.getClass().getRecordComponents()) {
            Object value = value(conditions, component);
            if (value instanceof Record inner) {
                conditions(component.getName() + "-", inner, lines);
            } else {
                lines.add(prefix + component.getName() + " " + value);
            }
        }
    }

    private static Object value(Record of, RecordComponent component) {
        try {
            return component.getAccessor().invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Parses the text of a script.
    ///
    /// @throws IllegalArgumentException if the text is not a valid script; the message names the
    ///     wrong line or condition
    public static SimulationScript parse(String text) {
        TreeMap<String, String> values = new TreeMap<>();
        List<ScheduledFault> scheduledFaults = new ArrayList<>();
        text.lines().map(String::strip).forEach(line -> {
            if (line.isEmpty() || line.startsWith("#")) {
                return;
            }
            String[] words = line.split(" +");
            if (words[0].equals("at") && words.length == 5) {
                scheduledFaults.add(fault(line, words));
            } else if (words.length == 2) {
                values.put(words[0], words[1]);
            } else {
                throw new IllegalArgumentException("this line is neither a condition nor a fault: " + line);
            }
        });
        long seed = Long.parseLong(take(values, "seed"));
        SimConditions simConditions = conditions("", SimConditions.class, values);
        if (!values.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown condition " + values.firstEntry().getKey());
        }
        return new SimulationScript(seed, simConditions, scheduledFaults);
    }

    private static ScheduledFault fault(String line, String[] words) {
        try {
            SimFaultKind simFaultKind =
                    SimFaultKind.valueOf(words[2].toUpperCase(Locale.ROOT).replace('-', '_'));
            return new ScheduledFault(
                    Long.parseLong(words[1]), simFaultKind, Integer.parseInt(words[3]), Long.parseLong(words[4]));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "this is not a fault: " + line + "; the kinds of faults are "
                            + Arrays.toString(SimFaultKind.values())
                                    .toLowerCase(Locale.ROOT)
                                    .replace('_', '-'),
                    e);
        }
    }

    private static String take(Map<String, String> values, String name) {
        String value = values.remove(name);
        if (value == null) {
            throw new IllegalArgumentException("the condition " + name + " is missing");
        }
        return value;
    }

    private static <T extends Record> T conditions(String prefix, Class<T> type, Map<String, String> values) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] parts = new Object[components.length];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = part(prefix, components[i], values);
        }
        try {
            Class<?>[] types =
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            return type.getDeclaredConstructor(types).newInstance(parts);
        } catch (InvocationTargetException
                | InstantiationException
                | IllegalAccessException
                | NoSuchMethodException e) {
            throw new IllegalArgumentException("the conditions contradict each other: " + e, e);
        }
    }

    private static Object part(String prefix, RecordComponent component, Map<String, String> values) {
        Class<?> type = component.getType();
        if (type.equals(LinkConditions.class)) {
            return conditions(component.getName() + "-", LinkConditions.class, values);
        }
        String name = prefix + component.getName();
        if (type.equals(boolean.class)) {
            return isOn(name, values.remove(name));
        }
        String value = LATEST.contains(name) ? values.getOrDefault(name, "0") : take(values, name);
        values.remove(name);
        try {
            if (type.equals(int.class)) {
                return Integer.parseInt(value);
            }
            return type.equals(long.class) ? (Object) Long.parseLong(value) : (Object) Double.parseDouble(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the condition " + name + " is not a number: " + value, e);
        }
    }

    /// Parses a boolean condition. It is true if the script omits it.
    private static boolean isOn(String name, @Nullable String value) {
        if (value != null && !value.equals("true") && !value.equals("false")) {
            throw new IllegalArgumentException("the condition " + name + " is neither true nor false: " + value);
        }
        return !"false".equals(value);
    }
}
