package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The definition of a branch, as an application adds it to a transaction.
///
/// @param name a name that is unique in the transaction; 1 to 128 characters. Adding a branch again
///     with the same content has no effect
/// @param after the names of the saga steps that must be done first, at most [#LINKS_MAX]; empty to
///     run at once. They must have been added earlier, so there are no cycles
/// @param forward the forward call: a saga step, `confirm`, `commit`, or the delivery of a message;
///     null if there is nothing to do
/// @param backward the backward call: a compensation, `cancel` or `rollback`; null if there is
///     nothing to undo
/// @param input the data that is sent with each call; at most [#INPUT_BYTES_MAX] bytes
/// @param locks for [TransactionKind#AT], the names of the rows that no other transaction may
///     change: at most [#LOCKS_MAX] names of at most [#LOCK_LENGTH_MAX] characters. The branch is
///     refused unless it acquires all of them
public record BranchSpec(
        String name,
        List<String> after,
        @Nullable BranchCall forward,
        @Nullable BranchCall backward,
        Bytes input,
        List<String> locks)
        implements Validated {
    @Limit(of = "input of a branch", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int INPUT_BYTES_MAX = 65_536;

    /// How many steps a step can directly follow, and how many can directly follow it.
    @Limit(of = "steps directly before or after a step", per = Limit.Per.REQUEST)
    public static final int LINKS_MAX = 100;

    @Limit(of = "row locks of a branch", per = Limit.Per.REQUEST)
    public static final int LOCKS_MAX = 1_000;

    public static final int LOCK_LENGTH_MAX = 1_024;

    /// Separates the resource, the table and the row in the name of a row lock, as in Seata's server.
    public static final String LOCK_SEPARATOR = "^^^";

    public BranchSpec {
        after = List.copyOf(after);
        locks = List.copyOf(locks);
    }

    @Override
    public void validate() {
        Names.check("branch", name);
        if (after.size() > LINKS_MAX || new TreeSet<>(after).size() < after.size()) {
            throw new IllegalArgumentException("branch \"" + name + "\" must follow at most " + LINKS_MAX
                    + " others, each named once: to wait for more steps, put steps without a call"
                    + " in between");
        }
        checkInput(name, input);
        if (locks.size() > LOCKS_MAX
                || locks.stream().anyMatch(each -> each.isEmpty() || each.length() > LOCK_LENGTH_MAX)) {
            throw new IllegalArgumentException("branch \"" + name + "\" must have at most " + LOCKS_MAX
                    + " row locks of 1 to " + LOCK_LENGTH_MAX + " characters: change fewer rows at once");
        }
    }

    /// Checks the size of a branch's input.
    ///
    /// @throws IllegalArgumentException if the input has more than [#INPUT_BYTES_MAX] bytes
    public static void checkInput(String branch, Bytes input) {
        if (input.length() > INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("the input of branch \"" + branch + "\" has " + input.length()
                    + " bytes, and at most " + INPUT_BYTES_MAX + " are possible: send a reference");
        }
    }

    /// Returns the resource of a row lock, such as the URL of a database.
    public static String resourceOf(String lock) {
        int end = lock.indexOf(LOCK_SEPARATOR);
        return end < 0 ? lock : lock.substring(0, end);
    }
}
