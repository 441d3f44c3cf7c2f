package io.althing.architecture.docs;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import io.althing.architecture.docs.GeneratedList.Row;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.config.Setting;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/// Reads the limits from the constants that have a [Limit], and from the settings for a maximum.
public final class LimitList {
    /// Several tests need them, and the search reads every class.
    private static final List<Field> CONSTANTS = List.copyOf(findConstants());

    private LimitList() {}

    static GeneratedList read() throws IllegalAccessException {
        var rows = new TreeSet<Row>(Comparator.comparing(row -> String.join(" | ", row.cells())));
        for (Field field : constants()) {
            rows.add(row(field));
        }
        rows.addAll(settings());
        return new GeneratedList(
                "| area | limit of | value | counted per | beyond it |\n|---|---|--:|---|---|", List.copyOf(rows), "");
    }

    /// Returns the constants that have a [Limit].
    public static List<Field> constants() {
        return CONSTANTS;
    }

    private static List<Field> findConstants() {
        var constants = new ArrayList<Field>();
        var classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(LimitList::namesTheAnnotation)
                .importPackages("io.althing");
        for (var type : classes) {
            for (var field : type.getFields()) {
                if (field.isAnnotatedWith(Limit.class)) {
                    constants.add(field.reflect());
                }
            }
        }
        return constants;
    }

    /// To search the bytes of all classes takes a fraction of the time to import them.
    private static boolean namesTheAnnotation(Location location) {
        try (InputStream in = location.asURI().toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(Limit.class.descriptorString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Row row(Field field) throws IllegalAccessException {
        field.setAccessible(true);
        Limit limit = field.getAnnotation(Limit.class);
        String[] packages = field.getDeclaringClass().getPackageName().split("\\.", -1);
        String area = List.of("feature", "protocol").contains(packages[2]) ? packages[3] : "all";
        String of = limit.flag().isEmpty()
                ? limit.of()
                : limit.of() + " (`--" + limit.flag().replaceFirst("^--", "") + "`)";
        String beyond = limit.harmless().isEmpty() ? limit.beyond() : limit.beyond() + "; " + limit.harmless();
        String per = limit.per().name().toLowerCase(Locale.ROOT)
                + (limit.shared() ? ", with fair shares" : "")
                + (limit.unshared().isEmpty() ? "" : ", without shares: " + limit.unshared());
        return row(area, of, value(field.get(null), limit.unit()), per, beyond);
    }

    private static Row row(String area, String of, String value, String per, String beyond) {
        return Row.of(area, area, of, value, per, beyond);
    }

    private static List<Row> settings() {
        var rows = new ArrayList<Row>();
        for (Setting each : Setting.values()) {
            addSetting(rows, "all", each.flag, each.defaultValue, each.help);
        }
        for (ProtocolFlags.Flag each : ProtocolFlags.all()) {
            var setting = each.setting();
            addSetting(rows, each.module().name(), each.name(), setting.defaultValue(), setting.description());
        }
        return rows;
    }

    private static void addSetting(List<Row> rows, String area, String flag, String value, String help) {
        if (help.matches("(most|maximum|longest) .*") && !help.contains("per second")) {
            rows.add(row(
                    area,
                    help + " (`--" + flag + "`)",
                    value,
                    "see the flag",
                    help.startsWith("longest") ? "shortened" : "refused"));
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
