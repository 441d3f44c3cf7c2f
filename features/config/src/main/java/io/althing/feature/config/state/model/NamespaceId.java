package io.althing.feature.config.state.model;

import java.util.List;

/// Names a namespace: one file of configuration, which is released and read as a whole. All
/// protocols share the namespaces:
///
/// | | Apollo | Nacos |
/// |---|---|---|
/// | organisation | setting of the protocol | setting of the protocol |
/// | application | appId | group |
/// | environment | first segment of the path, if any | tenant; the public one is `default` |
/// | cluster | cluster | `default` |
/// | name | namespace, without `.properties` | dataId |
public record NamespaceId(String organisation, String application, String environment, String cluster, String name) {
    /// The organisation, environment and cluster of requests that name none.
    public static final String DEFAULT = "default";

    private static final int NAME_LENGTH_MAX = 256;
    private static final int NAMES = 5;

    /// @throws IllegalArgumentException if a part is empty, longer than 256 characters, or has a
    ///     slash or control characters
    public NamespaceId {
        check("organisation", organisation);
        check("application", application);
        check("environment", environment);
        check("cluster", cluster);
        check("namespace", name);
    }

    /// Whether a text can be one of the names. Half of a surrogate pair would be stored as `?`.
    public static boolean isName(String text) {
        return !text.isEmpty()
                && text.length() <= NAME_LENGTH_MAX
                && text.codePoints()
                        .noneMatch(each -> each == '/'
                                || Character.isISOControl(each)
                                || Character.getType(each) == Character.SURROGATE);
    }

    private static void check(String what, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("the name of the " + what + " must have 1 to " + NAME_LENGTH_MAX
                    + " characters, without slashes and control characters, not \"" + name + "\"");
        }
    }

    /// A namespace of the default organisation, environment and cluster.
    public static NamespaceId of(String application, String name) {
        return new NamespaceId(DEFAULT, application, DEFAULT, DEFAULT, name);
    }

    /// @param path as [#path] returns it
    /// @throws IllegalArgumentException if it has not five names
    public static NamespaceId parse(String path) {
        var names = List.of(path.split("/", -1));
        if (names.size() != NAMES) {
            throw new IllegalArgumentException(
                    "must be organisation/application/environment/cluster/namespace, not \"" + path + "\"");
        }
        return new NamespaceId(names.get(0), names.get(1), names.get(2), names.get(3), names.get(4));
    }

    /// The same namespace in another cluster.
    public NamespaceId inCluster(String other) {
        return new NamespaceId(organisation, application, environment, other, name);
    }

    /// For permissions, the audit log and people:
    /// `organisation/application/environment/cluster/name`.
    public String path() {
        return String.join("/", organisation, application, environment, cluster, name);
    }
}
