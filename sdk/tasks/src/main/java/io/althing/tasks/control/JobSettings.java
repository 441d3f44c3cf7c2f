package io.althing.tasks.control;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/// The settings of a job, from the system properties of its driver.
public final class JobSettings {
    private static final Map<String, String> DEFAULTS = Map.of(
            "althing.tasks.max-retries", "0",
            "althing.tasks.max-reconstructions", "3",
            "althing.tasks.lineage-bytes", "1073741824",
            "althing.tasks.max-pending", "2000000",
            "althing.tasks.silence-millis", "10000",
            "althing.tasks.warn-after-millis", "60000",
            "althing.tasks.stealing", "true",
            "althing.tasks.allowed-classes", "",
            "ray.job.default-actor-lifetime", "NON_DETACHED");

    private final Map<String, String> values;

    /// Wraps the settings that were recorded when the job started.
    public JobSettings(Map<String, String> values) {
        this.values = values;
    }

    /// Selects the system properties that workers need, and validates the numeric ones. All other
    /// properties stay in the driver, because they may contain secrets.
    public static Map<String, String> ofJob(Properties properties) {
        Map<String, String> values = new TreeMap<>();
        for (String name : properties.stringPropertyNames()) {
            if (DEFAULTS.containsKey(name) || name.startsWith("ray.job.jvm-options.")) {
                values.put(name, properties.getProperty(name));
            }
        }
        JobSettings settings = new JobSettings(values);
        DEFAULTS.forEach((name, value) -> {
            if (!value.isEmpty() && Character.isDigit(value.charAt(0))) {
                settings.number(name);
            }
        });
        return values;
    }

    public String text(String name) {
        return values.getOrDefault(name, requireNonNull(DEFAULTS.get(name), name));
    }

    public long number(String name) {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a whole number, but is " + text(name) + ".", e);
        }
    }

    /// Returns the values of `NAME.0`, `NAME.1` and so on. This is how Ray writes a list as system
    /// properties.
    public List<String> list(String name) {
        List<String> list = new ArrayList<>();
        for (String next = values.get(name + ".0"); next != null; next = values.get(name + "." + list.size())) {
            list.add(next);
        }
        return list;
    }
}
