package io.althing.cli.terminal;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/// Formats a JSON object, such as one from [Json], as a YAML document.
public final class Yaml {
    private static final DumpSettings SETTINGS = DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setExplicitStart(true)
            .setUseUnicodeEncoding(true)
            .setWidth(10_000)
            .build();

    private Yaml() {}

    public static String of(Json object) {
        return new Dump(SETTINGS).dumpToString(plain(object.toMap())).stripTrailing();
    }

    /// Converts decimal numbers to the types that YAML prints without a tag.
    private static @Nullable Object plain(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> object -> {
                Map<Object, @Nullable Object> map = new LinkedHashMap<>();
                object.forEach((name, each) -> map.put(name, plain(each)));
                yield map;
            }
            case List<?> list -> list.stream().map(Yaml::plain).toList();
            case BigDecimal number -> number.scale() <= 0 ? number.toBigIntegerExact() : number.doubleValue();
            case null, default -> value;
        };
    }
}
