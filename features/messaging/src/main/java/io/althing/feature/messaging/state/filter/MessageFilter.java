package io.althing.feature.messaging.state.filter;

import io.althing.feature.messaging.state.model.Message;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Limit;
import io.althing.store.data.WorkBudget;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// A filter that selects messages. Its text has one of three forms:
///
/// - a list of tags, such as `paid || cancelled`
/// - a condition on properties, such as `sql:price > 10 AND region = 'EU'`
/// - `*` or an empty text, which selects all messages
public final class MessageFilter implements Predicate<Message> {
    public static final String ALL = "";

    /// The prefix of a filter that is an SQL condition; see [SqlCondition].
    public static final String SQL = "sql:";

    @Limit(of = "filter of a consumer group", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int LENGTH_MAX = 4_096;

    private static final int PARSE_STEPS_PER_CHARACTER = 4;

    private final Predicate<Message> condition;

    /// The alternatives that [#covers] compares: the tags, or the text of the condition with the
    /// prefix `||`, which no tag can have. The set is empty if the filter selects all messages.
    private final Set<String> alternatives;

    private MessageFilter(Predicate<Message> condition, Set<String> alternatives) {
        this.condition = condition;
        this.alternatives = alternatives;
    }

    /// Parses a filter.
    ///
    /// @throws IllegalArgumentException if the text is not valid; the message names the wrong part
    public static MessageFilter parse(String text) {
        return parse(text, WorkBudget.NONE, FeatureLevel.NEWEST);
    }

    /// Parses a filter, and charges the budget for the parsing and for each later test of an SQL
    /// condition. The time of a test is proportional to the length of the filter and of the few texts
    /// that it searches, so no message can make a test too expensive.
    ///
    /// @param featureLevel decides the syntax of conditions: level 3 has all of RocketMQ's literals,
    ///     its comments, and its searches in texts
    public static MessageFilter parse(String text, WorkBudget budget, int featureLevel) {
        if (text.length() > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a filter has at most " + LENGTH_MAX + " characters, not " + text.length());
        }
        budget.step((long) PARSE_STEPS_PER_CHARACTER * text.length());
        if (text.isBlank() || text.strip().equals("*")) {
            return new MessageFilter(_ -> true, new TreeSet<>());
        }
        if (text.startsWith(SQL)) {
            var condition =
                    SqlCondition.parse(text.substring(SQL.length()), budget, featureLevel >= FeatureLevel.THIRD);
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
                throw new IllegalArgumentException(
                        "the filter \"" + text + "\" has an empty tag: write tags as in paid || cancelled");
            }
            tags.add(tag.strip());
        }
        return new MessageFilter(message -> tags.contains(message.tag()), tags);
    }

    /// Returns whether this filter certainly selects all messages that the other filter selects.
    /// SQL conditions are compared only by their text.
    public boolean covers(MessageFilter other) {
        return alternatives.isEmpty() || !other.alternatives.isEmpty() && alternatives.containsAll(other.alternatives);
    }

    @Override
    public boolean test(Message message) {
        return condition.test(message);
    }
}
