package io.althing.protocol.consul.http;

import java.util.zip.CRC32C;

/// Computes the index of a blocking query from its result, for a caller who must not see the
/// revision. A revision such as that of all nodes would reveal that data of others exists, and when
/// it changes.
///
/// The lower 32 bits of such an index are a checksum of the result. So every member can tell whether
/// a client has the current result, and keeps no state for that. The upper bits count the results
/// that this client has received, because clients expect that the index grows with each change.
final class ContentIndex {
    /// The largest count, with which an index is still exact as a number of JavaScript. The count
    /// then starts again. Clients of Consul must accept a lower index, as after a restore.
    private static final long COUNT_MAX = (1L << (53 - Integer.SIZE)) - 1;

    private ContentIndex() {}

    /// Returns the index for a response. It equals `known` if the client already has this result.
    ///
    /// @param known the index that the client has sent; 0 for none
    static long of(ApiResponse response, long known) {
        var crc = new CRC32C();
        crc.update(response.status());
        crc.update(response.body().array());
        long count = known >>> Integer.SIZE;
        if (count > 0 && (int) known == (int) crc.getValue()) {
            return known;
        }
        return ((count < COUNT_MAX ? count + 1 : 1) << Integer.SIZE) | crc.getValue();
    }
}
