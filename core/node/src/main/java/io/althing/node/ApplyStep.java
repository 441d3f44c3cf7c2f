package io.althing.node;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies the work that `ctl skip-command` skips; the text form is the argument of that
/// command. Usually a *step* is one command of a log entry.
///
/// When a command ends a lease, each state machine module also cleans up its own data of that
/// lease. Each such clean-up is a step too, so an operator can skip it alone, and the lease still
/// ends.
///
/// @param index the index of the log entry
/// @param position the position of the command in that entry, counted from 0
/// @param check a checksum of the entry, so that a mistyped value, or a value from another cluster,
///     matches nothing
/// @param module the number of the state machine module that handles the end of the lease; 0 for
///     the whole command
/// @param lease the id of the lease that ends; 0 for the whole command
public record ApplyStep(long index, int position, int check, int module, long lease) {
    private static final Pattern TEXT =
            Pattern.compile("(\\d{1,18}):(\\d{1,9}):(\\p{XDigit}{1,8})(?::(\\d{1,3}):(\\p{XDigit}{1,16}))?");

    /// Parses the text form that [#toString] returns.
    ///
    /// @throws IllegalArgumentException if the text is not in that form
    public static ApplyStep parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("\"" + text
                    + "\" does not name a command: copy the value from `ctl doctor` or from the log of a member");
        }
        var command = new ApplyStep(
                Long.parseLong(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Integer.parseUnsignedInt(parts.group(3), 16),
                0,
                0);
        return parts.group(4) == null
                ? command
                : command.endOfLease(Integer.parseInt(parts.group(4)), Long.parseUnsignedLong(parts.group(5), 16));
    }

    public ApplyStep endOfLease(int inModule, long id) {
        return new ApplyStep(index, position, check, inModule, id);
    }

    /// Returns whether skipping this step also skips `other`.
    public boolean covers(ApplyStep other) {
        return equals(other) || equals(other.endOfLease(0, 0));
    }

    public boolean isInEntryOf(ApplyStep other) {
        return index == other.index && check == other.check;
    }

    @Override
    public String toString() {
        String command = index + ":" + position + ":" + Integer.toHexString(check);
        return module == 0 ? command : command + ":" + module + ":" + Long.toHexString(lease);
    }
}
