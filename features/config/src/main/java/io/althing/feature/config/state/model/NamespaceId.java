package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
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
public record NamespaceId(String organisation, String application, String environment, String cluster, String name)
        implements Validated {
    /// The name of the organisation, environment or cluster when a request does not specify it.
    public static final String DEFAULT = "default";

    @Limit(of = "each part of the name of a namespace", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int NAME_LENGTH_MAX = 256;

    /// Validates the names from a request, and returns the namespace.
    ///
    /// @throws IllegalArgumentException if a part is empty, longer than 256 characters, or has a
    ///     slash or control characters
    public static NamespaceId checked(
            String organisation, String application, String environment, String cluster, String name) {
        var id = new NamespaceId(organisation, application, environment, cluster, name);
        id.validate();
        return id;
    }

    @Override
    public void validate() {
        check("organisation", organisation);
        check("application", application);
        check("environment", environment);
        check("cluster", cluster);
        check("namespace", name);
    }

    /// Returns whether a text is valid as one of the five names. An unpaired surrogate is not
    /// allowed, because it would be stored as `?`.
    public static boolean isName(String text) {
        if (text.isEmpty() || text.length() > NAME_LENGTH_MAX) {
            return false;
        }
        // This runs for each name of each decoded request, where a stream would take several times as long.
        for (int at = 0; at < text.length(); ) {
            int each = text.codePointAt(at);
            if (each == '/'
                    || Character.isISOControl(each)
                    || each >= Character.MIN_SURROGATE && each <= Character.MAX_SURROGATE) {
                return false;
            }
            at += Character.charCount(each);
        }
        return true;
    }

    private static void check(String what, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("the name of the " + what + " must have 1 to " + NAME_LENGTH_MAX
                    + " characters, without slashes and control characters, not \"" + name + "\"");
        }
    }

    /// Returns a namespace of the default organisation, environment and cluster.
    public static NamespaceId of(String application, String name) {
        return new NamespaceId(DEFAULT, application, DEFAULT, DEFAULT, name);
    }

    /// Returns the same namespace in another cluster.
    public NamespaceId inCluster(String other) {
        return new NamespaceId(organisation, application, environment, other, name);
    }

    /// Returns the five names in order, starting with the organisation.
    public List<String> names() {
        return List.of(organisation, application, environment, cluster, name);
    }

    /// Returns the full name that permissions, the audit log and messages use:
    /// `organisation/application/environment/cluster/name`.
    public String path() {
        return String.join("/", organisation, application, environment, cluster, name);
    }
}
