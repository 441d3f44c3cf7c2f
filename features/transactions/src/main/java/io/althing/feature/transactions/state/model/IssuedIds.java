package io.althing.feature.transactions.state.model;

/// Creates and parses the ids that members issue to Seata's clients. Such an id is an address, a
/// colon and a number. The high bits of the number are the time at which the id was issued, so the
/// id alone locates a transaction in a table that is sorted by time.
public final class IssuedIds {
    /// The remaining 42 bits of a positive number hold the milliseconds until the year 2109.
    private static final int RANDOM_BITS = 21;

    private static final int DIGITS_MAX = 19;

    private IssuedIds() {}

    /// Returns an id. Two ids of the same address and millisecond can be equal, so begin the
    /// transaction with a request that is refused if its id exists.
    ///
    /// @param dateMillis the cluster's date
    public static String of(String address, long dateMillis, long random) {
        return address + ":" + (dateMillis << RANDOM_BITS | random & ((1L << RANDOM_BITS) - 1));
    }

    /// Returns the time in an id, or -1 if the id does not end with a colon and a number. The result
    /// is arbitrary for an id that has this form, but is not from [#of].
    public static long millisOf(String id) {
        int start = id.lastIndexOf(':') + 1;
        if (start == 0 || start == id.length() || id.length() - start > DIGITS_MAX) {
            return -1;
        }
        long number = 0;
        for (int i = start; i < id.length(); i++) {
            char digit = id.charAt(i);
            if (digit < '0' || digit > '9') {
                return -1;
            }
            number = 10 * number + digit - '0';
        }
        return number >>> RANDOM_BITS;
    }
}
