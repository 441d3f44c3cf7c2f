package io.althing.node.transport;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Requests the status of another member, to show the whole cluster in one place. Nothing else
/// depends on the response.
///
/// The request is 24 bytes on a separate connection, big-endian: a magic number, the cluster, and
/// the code of a [Topic]. The response has the format of a [ClusterInfo]: a length (4 bytes), the
/// CRC32C of the rest (4), and a text in UTF-8. A member that does not support the request closes
/// the connection.
///
/// @param clusterId the cluster of the requesting member; members of other clusters get no response
public record MemberInfoRequest(long clusterId, Topic topic) {
    static final long MAGIC = 0x414c5448_54454c4cL; // "ALTHTELL"
    static final int BYTES = 3 * Long.BYTES;

    /// The requested information.
    public enum Topic {
        /// Role, term and log positions, as a JSON object.
        STATUS(1),
        /// The metrics page.
        METRICS(2),
        /// The recent values of the metrics that the console draws. The requesting member must filter
        /// them like the metrics page.
        HISTORY(8),
        /// The member's recent activity, as a JSON object. The requesting member must show it to
        /// root only.
        ACTIVITY(3),
        /// The counts of the protocols, as a JSON object.
        TRAFFIC(4),
        /// The connected clients, as a JSON array. The requesting member must show it to root only.
        CLIENTS(5),
        /// The ports for clients, and how they are advertised, as a JSON object.
        PORTS(6);

        private final long code;

        Topic(long code) {
            this.code = code;
        }

        private static @Nullable Topic of(long code) {
            for (Topic topic : values()) {
                if (topic.code == code) {
                    return topic;
                }
            }
            return null;
        }
    }

    /// Requests a member's part of a view of who uses what. It has its own magic number, the cluster,
    /// the length of the query (4 bytes), and the query in ASCII. The response has the same format as
    /// for a topic.
    ///
    /// @param query the transport does not interpret it
    public record ViewQuery(long clusterId, String query) {
        static final long MAGIC = 0x414c5448_56494557L; // "ALTHVIEW"
        private static final int HEAD_BYTES = 2 * Long.BYTES + Integer.BYTES;
        private static final int QUERY_BYTES_MAX = 16 << 10;

        void encode(ByteBuf out) {
            byte[] text = query.getBytes(StandardCharsets.US_ASCII);
            out.writeLong(MAGIC).writeLong(clusterId).writeInt(text.length).writeBytes(text);
        }

        /// Returns whether more bytes must arrive before [#decode] can be called.
        static boolean isIncomplete(ByteBuf in) {
            return in.readableBytes() < HEAD_BYTES || isValid(in) && in.readableBytes() < HEAD_BYTES + length(in);
        }

        /// Decodes a request. Returns null if its length is not valid.
        static @Nullable ViewQuery decode(ByteBuf in) {
            int start = in.readerIndex();
            return isValid(in)
                    ? new ViewQuery(
                            in.getLong(start + Long.BYTES),
                            in.toString(start + HEAD_BYTES, length(in), StandardCharsets.US_ASCII))
                    : null;
        }

        private static int length(ByteBuf in) {
            return in.getInt(in.readerIndex() + 2 * Long.BYTES);
        }

        private static boolean isValid(ByteBuf in) {
            return length(in) >= 0 && length(in) <= QUERY_BYTES_MAX;
        }
    }

    void encode(ByteBuf out) {
        out.writeLong(MAGIC).writeLong(clusterId).writeLong(topic.code);
    }

    /// Decodes a request. Returns null if this version does not know its topic.
    ///
    /// @param in the bytes after the magic number
    static @Nullable MemberInfoRequest decode(ByteBuf in) {
        long clusterId = in.readLong();
        Topic topic = Topic.of(in.readLong());
        return topic == null ? null : new MemberInfoRequest(clusterId, topic);
    }
}
