package io.althing.protocol.etcd.message;

import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import java.util.Locale;

/// Errors that only etcd's API returns. Codes and texts are those of etcd, because clients match
/// on both; errors that etcd does not have begin with `althing:`.
public final class EtcdErrors {
    // Reasons why a watcher was not created. They are sent in the watch response.
    public static final String WATCH_RANGE_EMPTY = "mvcc: watcher range is empty";
    public static final String WATCH_ID_IN_USE = "mvcc: duplicate watch ID provided on the WatchStream";
    public static final String TOO_MANY_WATCHERS_IN_STREAM =
            "althing: too many watchers on one stream; open another stream";
    public static final String TOO_MANY_WATCHERS_ON_MEMBER =
            "althing: too many watchers on this member; it needs more memory";

    private EtcdErrors() {}

    public static RequestException emptyKey() {
        return invalid("etcdserver: key is not provided");
    }

    public static RequestException valueProvided() {
        return invalid("etcdserver: value is provided");
    }

    public static RequestException leaseProvided() {
        return invalid("etcdserver: lease is provided");
    }

    public static RequestException tooManyOperations() {
        return invalid("etcdserver: too many operations in txn request");
    }

    public static RequestException duplicateKey() {
        return invalid("etcdserver: duplicate key given in txn request");
    }

    public static RequestException invalidSortOption() {
        return invalid("etcdserver: invalid sort option");
    }

    /// Returns the error for a compare with an unknown target or relation. etcd treats such a
    /// compare as true, but rejecting it is safer.
    public static RequestException invalidCompare() {
        return invalid("althing: unknown target or result in a compare: upgrade the server");
    }

    public static RequestException queueTooLarge() {
        return ErrorKind.RESOURCE_EXHAUSTED.because("althing: this member has no memory for the queue of this lock or"
                + " election: delete keys below its name, or give the member more memory");
    }

    public static RequestException cannotStreamSorted() {
        return ErrorKind.UNIMPLEMENTED.because("RangeStream does not support custom sort orders");
    }

    public static RequestException cannotStreamFiltered() {
        return ErrorKind.UNIMPLEMENTED.because("RangeStream does not support revision filters");
    }

    public static RequestException invalidClientApiVersion() {
        return invalid("etcdserver: invalid client api version");
    }

    /// Returns the error for an unexpected failure of a watch stream. After this error code,
    /// clients reconnect and resume from the last revision that they received.
    public static RequestException watchFailed() {
        return ErrorKind.INTERNAL.because("althing: the watch stream failed, see the member's log");
    }

    /// Formats an error as gRPC for Go does. Clients search for this format in the cancel reason of
    /// a watch.
    public static String goErrorText(RequestException error) {
        StringBuilder code = new StringBuilder();
        for (String word : error.kind().name().split("_", -1)) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + code + " desc = " + error.getMessage();
    }

    // etcd's lock and election services return no specific codes: clients match on the texts.

    public static RequestException sessionExpired() {
        return ErrorKind.UNKNOWN.because("mutex: session is expired");
    }

    public static RequestException notElectionLeader() {
        return ErrorKind.UNKNOWN.because("election: not leader");
    }

    public static RequestException noElectionLeader() {
        return ErrorKind.UNKNOWN.because("election: no leader");
    }

    public static RequestException leaderFieldMissing() {
        return ErrorKind.UNKNOWN.because("\"leader\" field must be provided");
    }

    public static RequestException notLeader() {
        return failedPrecondition("etcdserver: not leader");
    }

    public static RequestException downgradeFormat() {
        return invalid("etcdserver: wrong downgrade target version format");
    }

    public static RequestException downgradeTarget() {
        return invalid("etcdserver: invalid downgrade target version");
    }

    public static RequestException noDowngradeJob() {
        return failedPrecondition("etcdserver: no inflight downgrade job");
    }

    public static RequestException snapshotFailed(Exception cause) {
        return ErrorKind.INTERNAL.because("althing: cannot create a snapshot: " + cause.getMessage());
    }

    public static RequestException defragmentationIncomplete() {
        return ErrorKind.RESOURCE_EXHAUSTED.because(
                "althing: the member's disk has too little space to finish the defragmentation: delete more keys and"
                        + " compact, or free disk space");
    }

    public static RequestException badPassword(String reason) {
        return invalid("althing: " + reason);
    }

    public static RequestException emptyRole() {
        return invalid("etcdserver: role name is empty");
    }

    public static RequestException permissionNotGiven() {
        return invalid("etcdserver: permission not given");
    }

    public static RequestException authenticationFailed() {
        return invalid("etcdserver: authentication failed, invalid user ID or password");
    }

    public static RequestException authNotEnabled() {
        return failedPrecondition("etcdserver: authentication is not enabled");
    }

    private static RequestException invalid(String text) {
        return ErrorKind.INVALID_ARGUMENT.because(text);
    }

    private static RequestException failedPrecondition(String text) {
        return ErrorKind.FAILED_PRECONDITION.because(text);
    }
}
