package io.althing.cli.command;

/// Parses and formats the ids of leases and sessions. They are hexadecimal, as in etcd's tools.
public final class LeaseId {
    private LeaseId() {}

    public static long read(String text) {
        try {
            long id = Long.parseUnsignedLong(text, 16);
            if (id != 0) {
                return id;
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw CommandFailure.misused(
                "'" + text + "' is not the id of a lease or session: ids are hexadecimal numbers, as"
                        + " in `lease list` and `session list`");
    }

    public static String show(long id) {
        return Long.toHexString(id);
    }
}
