package io.althing.bench.harness;

import io.althing.testkit.process.ToolFlags;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The values of some settings. The other settings have their defaults.
public record LoadSettings(Map<LoadSetting, Double> values) {
    public static final LoadSettings NONE = new LoadSettings(Map.of());
    public static final String FLAGS =
            Stream.of(LoadSetting.values()).map(LoadSetting::flag).collect(Collectors.joining(" "));

    /// Parses flags such as `--members 1 --keys 10`.
    public static LoadSettings of(String flags) {
        return flags.isEmpty()
                ? NONE
                : combinations(new ToolFlags(List.of(flags.split(" ", -1)), FLAGS))
                        .getFirst();
    }

    /// Returns all combinations of the values of flags such as `--members 1,3`.
    public static List<LoadSettings> combinations(ToolFlags flags) {
        List<LoadSettings> all = List.of(NONE);
        for (LoadSetting setting : LoadSetting.values()) {
            List<Double> numbers = flags.numbers(setting.flag(), setting.least, setting.most);
            if (!numbers.isEmpty()) {
                all = all.stream()
                        .flatMap(each -> numbers.stream().map(number -> each.with(setting, number)))
                        .toList();
            }
        }
        return all;
    }

    public double get(LoadSetting setting) {
        return values.getOrDefault(setting, setting.byDefault);
    }

    public LoadSettings with(LoadSetting setting, double value) {
        return with(new LoadSettings(Map.of(setting, value)));
    }

    public LoadSettings with(LoadSettings overrides) {
        var all = new TreeMap<>(values);
        all.putAll(overrides.values);
        return new LoadSettings(all);
    }

    /// Returns the settings as flags, each with a leading space.
    public String flags() {
        return values.entrySet().stream()
                .map(each -> " " + each.getKey().flag() + " " + Figures.exact(each.getValue()))
                .collect(Collectors.joining());
    }
}
