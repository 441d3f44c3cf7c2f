package io.althing.client.config;

import java.util.SortedMap;

/// Parses a configuration file into the object that the application uses. All threads share that
/// object, so it should be immutable.
///
/// ```java
/// ConfigParser<Limits> limits = ConfigParser.record(Limits.class);
/// ConfigParser<Routes> routes = file -> jackson.readValue(file.text(), Routes.class);
/// ```
///
/// @param <T> the type of the parsed value
@FunctionalInterface
public interface ConfigParser<T> {
    /// Parses and validates a file. The result must not be null.
    ///
    /// @throws Exception to reject the file. The application then keeps its previous value. The
    ///     exception's message is reported to the cluster, so it must not contain secrets.
    T parse(ConfigFile file) throws Exception;

    /// Returns a parser that yields the file's text unchanged.
    static ConfigParser<String> text() {
        return ConfigFile::text;
    }

    /// Returns a parser that yields the [keys and values][ConfigFile#items()] of a properties, YAML
    /// or JSON file.
    static ConfigParser<SortedMap<String, String>> items() {
        return ConfigFile::items;
    }

    /// Returns a parser that binds the file's items to the components of a record, by name. For
    /// example, the component `perSecond` matches the item `perSecond`, `per-second` or
    /// `per_second`. A component can have these types:
    ///
    /// - a string, number, boolean or enum
    /// - [java.time.Duration], written like `10s`
    /// - another record, which is bound to the items that begin with the component's name and a dot
    /// - [java.util.List], written with commas or as the items `name[0]`, `name[1]` and so on
    /// - [java.util.Map] with string keys
    /// - [java.util.Optional]
    ///
    /// The parser rejects a file that lacks an item, unless the component is an `Optional`, `List`
    /// or `Map`. It also rejects the file if the record's constructor throws, so validate the
    /// values there.
    static <T extends Record> ConfigParser<T> record(Class<T> type) {
        return file -> new RecordBinder(file.items()).bind(type, null);
    }

    /// Returns a parser like [#record(Class)] that takes the values of missing items from
    /// `defaults`.
    static <T extends Record> ConfigParser<T> record(T defaults) {
        @SuppressWarnings("unchecked") // The class of an object is that of its type.
        Class<T> type = (Class<T>) defaults.getClass();
        return file -> new RecordBinder(file.items()).bind(type, defaults);
    }
}
