package io.althing.client.config;

import java.util.SortedMap;

/// Makes the value that a program uses of a file. Immutable values are best: all threads read them.
///
/// ```java
/// ConfigParser<Limits> limits = ConfigParser.record(Limits.class);
/// ConfigParser<Routes> routes = file -> jackson.readValue(file.text(), Routes.class);
/// ```
///
/// @param <T> type of the value
@FunctionalInterface
public interface ConfigParser<T> {
    /// @throws Exception if the file is not acceptable. The program keeps the value that it has,
    ///     and the message is reported to the cluster, so it must not have secrets
    T parse(ConfigFile file) throws Exception;

    /// The text.
    static ConfigParser<String> text() {
        return ConfigFile::text;
    }

    /// The [items][ConfigFile#items()] of properties, YAML or JSON by key.
    static ConfigParser<SortedMap<String, String>> items() {
        return ConfigFile::items;
    }

    /// A record whose components have the names of the items. The component
    /// `perSecond` is the item `perSecond`, `per-second` or `per_second`; a component of a record
    /// type has the items that begin with its name and a dot. Further types are texts, numbers,
    /// booleans, enums, [java.time.Duration] (such as `10s`), [java.util.Optional],
    /// [java.util.List] (divided by commas, or the items `name[0]`, `name[1]` and so on) and
    /// [java.util.Map] with texts as keys.
    ///
    /// The file is refused if an item is missing, except for an `Optional`, a `List` or a `Map`,
    /// and if the constructor throws an exception: check the values there.
    static <T extends Record> ConfigParser<T> record(Class<T> type) {
        return file -> new RecordBinder(file.items()).bind(type, null);
    }

    /// As [#record(Class)], but missing items have the values of this object.
    static <T extends Record> ConfigParser<T> record(T defaults) {
        @SuppressWarnings("unchecked") // The class of an object is that of its type.
        Class<T> type = (Class<T>) defaults.getClass();
        return file -> new RecordBinder(file.items()).bind(type, defaults);
    }
}
