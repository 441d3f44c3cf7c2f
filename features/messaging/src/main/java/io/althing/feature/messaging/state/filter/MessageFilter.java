package io.althing.feature.messaging.state.filter;

import io.althing.feature.messaging.state.model.Message;
import io.althing.store.data.Limit;
import io.althing.store.data.WorkBudget;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Selects messages: by tags, such as `paid || cancelled`; by properties, such as
/// `sql:price > 10 AND region = 'EU'`; all with `*` or an empty text.
public final class MessageFilter implements Predicate<Message> {
    public static final String ALL = "";

    /// Begins a condition in SQL: see [SqlCondition].
    public static final String SQL = "sql:";

    @Limit(of = "filter of a consumer group", unit = Limit.Unit.CHARACTERS)
    private static final int LENGTH_MAX = 4_096;

    private static final int PARSE_STEPS_PER_CHARACTER = 4;

    private final Predicate<Message> condition;

    /// The tags, or the text of the condition after `||`, which no tag has. Empty for all messages.
    private final Set<String> alternatives;

    private MessageFilter(Predicate<Message> condition, Set<String> alternatives) {
        this.condition = condition;
        this.alternatives = alternatives;
    }

    /// @throws IllegalArgumentException that names the part that is wrong
    public static MessageFilter parse(String text) {
        return parse(text, WorkBudget.NONE);
    }

    /// Charges the parsing, and each test of a message. A test takes time in proportion to the length of the
    /// filter, so no message is too expensive for a filter.
    public static MessageFilter parse(String text, WorkBudget budget) {
        if (text.length() > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a filter has at most " + LENGTH_MAX + " characters, not " + text.length());
        }
        budget.step((long) PARSE_STEPS_PER_CHARACTER * text.length());
        if (text.isBlank() || text.strip().equals("*")) {
            return new MessageFilter(_ -> true, new TreeSet<>());
        }
        if (text.startsWith(SQL)) {
            var condition = SqlCondition.parse(text.substring(SQL.length()));
            return new MessageFilter(
                    message -> {
                        budget.step(text.length());
                        return condition.test(message) == Truth.TRUE;
                    },
                    Collections.singleton("||" + text.substring(SQL.length()).strip()));
        }
        Set<String> tags = new TreeSet<>();
        for (String tag : text.split("\\|\\|", -1)) {
            if (tag.isBlank()) {
                throw new IllegalArgumentException("a filter names tags between ||, not \"" + text + "\"");
            }
            tags.add(tag.strip());
        }
        return new MessageFilter(message -> tags.contains(message.tag()), tags);
    }

    /// Whether this filter certainly selects all messages that the other one does. Conditions are
    /// compared by their text.
    public boolean covers(MessageFilter other) {
        return alternatives.isEmpty() || !other.alternatives.isEmpty() && alternatives.containsAll(other.alternatives);
    }

    @Override
    public boolean test(Message message) {
        return condition.test(message);
    }
}
