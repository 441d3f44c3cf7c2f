package io.althing.cli.state;

import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.client.stack.StackSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Formats stacks, their locks and their runs as text.
final class StateFormat {
    private StateFormat() {}

    static String word(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static String cell(String text) {
        return text.isEmpty() ? "-" : EscapedText.cell(text);
    }

    static String operation(String text) {
        return cell(text.startsWith("OperationType") ? word(text.substring("OperationType".length())) : text);
    }

    /// Returns the name that a client has given itself, followed by its user if it has logged in.
    static String client(String who, String user) {
        return user.isEmpty() || who.isEmpty() ? cell(who + user) : cell(who) + " as " + cell(user);
    }

    static String describe(StackSummary.Holder lock) {
        return client(lock.who(), lock.user()) + " (" + operation(lock.operation()) + ") for "
                + InstantFormat.since(lock.since(), Instant.now());
    }

    /// Returns notes about what needs an operator's attention: an interrupted apply, plans to
    /// approve, or drift.
    static List<String> remarks(StackSummary stack) {
        List<String> remarks = new ArrayList<>();
        if (stack.isInterrupted()) {
            remarks.add("an apply was interrupted: run `althing ctl stack recover` in its folder");
        }
        if (stack.pendingPlans() > 0) {
            remarks.add("plans to approve: " + stack.pendingPlans());
        }
        stack.drift().filter(drift -> drift.count() > 0).ifPresent(drift -> remarks.add("drifted: " + drift.count()));
        stack.drift()
                .filter(drift -> !drift.error().isEmpty())
                .ifPresent(_ -> remarks.add("the check for drift fails"));
        return remarks;
    }
}
