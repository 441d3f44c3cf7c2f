package io.althing.feature.messaging.state.model;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.regex.Pattern;

/// Names of topics and consumer groups, and the keys that stand for them in permissions.
public final class MessagingNames {
    @Limit(of = "name of a topic or group", unit = Limit.Unit.CHARACTERS)
    public static final int LENGTH_MAX = 200;

    private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9._%|-]{1," + LENGTH_MAX + "}");

    private MessagingNames() {}

    /// Returns the key that callers need permission for: write to send, read to consume.
    public static Bytes permissionOfTopic(String topic) {
        return Bytes.utf8("topic/" + topic);
    }

    /// Returns the key that callers need write permission for to consume as a group.
    public static Bytes permissionOfGroup(String group) {
        return Bytes.utf8("consumer-group/" + group);
    }

    /// Returns the key that callers need write permission for to create, change and delete a topic.
    public static Bytes permissionOfSettings(String topic) {
        return Bytes.utf8("topic-settings/" + topic);
    }

    /// @param what is named, for the error
    /// @return the name
    /// @throws IllegalArgumentException if it cannot be one
    public static String check(String what, String name) {
        if (!ALLOWED.matcher(name).matches()) {
            throw new IllegalArgumentException("the name of the " + what + " must have 1 to " + LENGTH_MAX
                    + " letters, digits and the characters . _ - % |, not \"" + name + "\"");
        }
        return name;
    }

    /// For texts that are part of a key, such as order keys: none of their characters is a control
    /// character.
    ///
    /// @throws IllegalArgumentException if the text cannot be used
    public static String checkText(String what, String text, int lengthMax) {
        if (text.length() > lengthMax || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the " + what + " must have at most " + lengthMax
                    + " characters, without control characters, not \""
                    + text.substring(0, Math.min(text.length(), 40)) + "\"");
        }
        return text;
    }
}
