package io.althing.feature.messaging.state.model;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.regex.Pattern;

/// Validates the names of topics and consumer groups, and maps them to the keys that permissions
/// refer to.
public final class MessagingNames {
    @Limit(of = "name of a topic or group", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int LENGTH_MAX = 200;

    private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9._%|-]{1," + LENGTH_MAX + "}");

    /// The maximum length of a producer's name. It is long enough for the id of a transaction
    /// and the name of a branch.
    @Limit(of = "name of a producer", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int PRODUCER_LENGTH_MAX = 300;

    private MessagingNames() {}

    /// Returns the permission key of a topic. Sending requires write permission for it, and
    /// consuming requires read permission.
    public static Bytes permissionOfTopic(String topic) {
        return Bytes.utf8("topic/" + topic);
    }

    /// Returns the permission key of a group. Consuming as that group requires write permission for
    /// it.
    public static Bytes permissionOfGroup(String group) {
        return Bytes.utf8("consumer-group/" + group);
    }

    /// Returns the permission key of a topic's settings. Creating, changing and deleting the topic
    /// require write permission for it.
    public static Bytes permissionOfSettings(String topic) {
        return Bytes.utf8("topic-settings/" + topic);
    }

    /// Validates the name of a topic or group, and returns it.
    ///
    /// @param what the kind of thing that is named, for the error message
    /// @throws IllegalArgumentException if the name is not valid
    public static String check(String what, String name) {
        if (!ALLOWED.matcher(name).matches()) {
            throw new IllegalArgumentException("the name of the " + what + " must have 1 to " + LENGTH_MAX
                    + " letters, digits and the characters . _ - % |, not \"" + name + "\"");
        }
        return name;
    }

    /// Validates a text that becomes part of a stored key, such as an order key, and returns it.
    ///
    /// @throws IllegalArgumentException if the text is too long or contains a control character
    public static String checkText(String what, String text, int lengthMax) {
        if (text.length() > lengthMax || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the " + what + " must have at most " + lengthMax
                    + " characters, without control characters, not \""
                    + text.substring(0, Math.min(text.length(), 40)) + "\"");
        }
        return text;
    }
}
