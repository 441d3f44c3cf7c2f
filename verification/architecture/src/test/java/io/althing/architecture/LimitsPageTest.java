package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.config.Setting;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// `docs/operate/limits.md` is made from the constants that have a [Limit], and from the settings for a maximum.
class LimitsPageTest {
    private static final Path PAGE = Path.of("../../docs/operate/limits.md");
    private static final String REWRITE = "./althing test --only LimitsPageTest -Dlimits.rewrite=true";
    private static final String HEAD = """
        # Limits

        <!-- Written by `%s`. Do not edit. -->

        The table has what a client can meet at any cluster. A refused request has no effect. An operator can change
        a value that has a flag, and add [limits for a user](access.md#limit-what-a-user-may-use).

        | area | limit of | value | beyond it |
        |---|---|--:|---|
        """.formatted(REWRITE);

    @Test
    void thePageHasTheLimitsOfTheCode() throws Exception {
        var rows = new TreeSet<String>();
        var classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.althing");
        for (var type : classes) {
            for (var field : type.getFields()) {
                if (field.isAnnotatedWith(Limit.class)) {
                    rows.add(row(field.reflect()));
                }
            }
        }
        rows.addAll(settings());
        compare(HEAD + String.join("\n", rows) + "\n");
    }

    private static void compare(String page) throws IOException {
        if (Boolean.getBoolean("limits.rewrite")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE))
                .as("write the page again: " + REWRITE)
                .isEqualTo(page);
    }

    private static String row(Field field) throws IllegalAccessException {
        field.setAccessible(true);
        Limit limit = field.getAnnotation(Limit.class);
        String[] packages = field.getDeclaringClass().getPackageName().split("\\.", -1);
        String area = List.of("feature", "protocol").contains(packages[2]) ? packages[3] : "all";
        String of = limit.flag().isEmpty()
                ? limit.of()
                : limit.of() + " (`--" + limit.flag().replaceFirst("^--", "") + "`)";
        return row(area, of, value(field.get(null), limit.unit()), limit.beyond());
    }

    private static String row(String area, String of, String value, String beyond) {
        return "| " + String.join(" | ", area, of, value, beyond) + " |";
    }

    private static List<String> settings() {
        var rows = new ArrayList<String>();
        for (Setting each : Setting.values()) {
            addSetting(rows, "all", each.flag, each.defaultValue, each.help);
        }
        for (ProtocolFlags.Flag each : ProtocolFlags.all()) {
            var setting = each.setting();
            addSetting(rows, each.module().name(), each.name(), setting.defaultValue(), setting.description());
        }
        return rows;
    }

    private static void addSetting(List<String> rows, String area, String flag, String value, String help) {
        if (help.matches("(most|maximum|longest) .*") && !help.contains("per second")) {
            rows.add(row(
                    area, help + " (`--" + flag + "`)", value, help.startsWith("longest") ? "shortened" : "refused"));
        }
    }

    private static String value(Object constant, Limit.Unit unit) {
        if (constant instanceof Duration time) {
            return value(time.toMillis(), Limit.Unit.MILLISECONDS);
        }
        long number = ((Number) constant).longValue();
        return switch (unit) {
            case COUNT -> grouped(number);
            case CHARACTERS -> grouped(number) + " characters";
            case BYTES -> scaled(number, List.of("bytes", "KiB", "MiB", "GiB"), 1024, 1024, 1024);
            case MILLISECONDS -> scaled(number, List.of("ms", "s", "min", "h", "d"), 1000, 60, 60, 24);
            case SECONDS -> value(number * 1000, Limit.Unit.MILLISECONDS);
        };
    }

    /// Returns a number in the greatest unit in which it is whole.
    private static String scaled(long number, List<String> units, int... factors) {
        int unit = 0;
        long rest = number;
        while (unit < factors.length && rest % factors[unit] == 0) {
            rest /= factors[unit++];
        }
        return grouped(rest) + " " + units.get(unit);
    }

    private static String grouped(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
