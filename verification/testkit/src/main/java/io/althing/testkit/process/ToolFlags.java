package io.althing.testkit.process;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The flags of a tool such as `./althing bench`, each of which is followed by its value. All
/// methods throw an [IllegalArgumentException] that names a wrong argument.
public final class ToolFlags {
    private final Map<String, String> values = new HashMap<>();

    /// Parses the arguments.
    ///
    /// @param known the accepted flags, separated by spaces
    public ToolFlags(List<String> arguments, String known) {
        for (int i = 0; i < arguments.size(); i += 2) {
            String flag = arguments.get(i);
            if (!List.of(known.split(" ", -1)).contains(flag)) {
                throw new IllegalArgumentException("unknown flag " + flag + "; known flags: " + known);
            }
            if (i + 1 == arguments.size() || arguments.get(i + 1).isEmpty()) {
                throw new IllegalArgumentException(flag + " needs a value");
            }
            values.put(flag, arguments.get(i + 1));
        }
    }

    public boolean has(String flag) {
        return values.containsKey(flag);
    }

    public Optional<String> text(String flag) {
        return Optional.ofNullable(values.get(flag));
    }

    /// Returns the comma-separated words of a value, or an empty list if the flag is absent.
    public List<String> words(String flag) {
        return text(flag).map(value -> List.of(value.split(" *, *", -1))).orElse(List.of());
    }

    /// Returns the items that the words of a value name, or an empty list if the flag is absent.
    ///
    /// @param noun what an item is called in the error message
    public <T> List<T> choices(String flag, String noun, List<T> known, Function<T, String> name) {
        return words(flag).stream().map(word -> named(word, noun, known, name)).toList();
    }

    /// Returns the item with a name.
    public static <T> T named(String word, String noun, List<T> known, Function<T, String> name) {
        List<String> names = known.stream().map(name).toList();
        if (!names.contains(word)) {
            throw new IllegalArgumentException(
                    "unknown " + noun + " " + word + "; known " + noun + "s: " + String.join(", ", names));
        }
        return known.get(names.indexOf(word));
    }

    /// Returns whether the value is `yes`. The only other value is `no`.
    public boolean isYes(String flag) {
        return named(text(flag).orElse("no"), flag + " value", List.of("yes", "no"), word -> word)
                .equals("yes");
    }

    public double number(String flag, double least, double most, double byDefault) {
        return text(flag).map(value -> parse(flag, value, least, most)).orElse(byDefault);
    }

    public List<Double> numbers(String flag, double least, double most) {
        return words(flag).stream().map(word -> parse(flag, word, least, most)).toList();
    }

    private static double parse(String flag, String value, double least, double most) {
        double number = value.matches("\\d*\\.?\\d+(e\\d+)?") ? Double.parseDouble(value) : Double.NaN;
        if (number >= least && number <= most) {
            return number;
        }
        throw new IllegalArgumentException(
                String.format(Locale.ROOT, "%s must be a number from %.0f to %.0f, not %s", flag, least, most, value));
    }
}
