package io.althing.node.transport;

import io.netty.buffer.ByteBuf;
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
