package io.althing.node.transport;

import io.althing.node.environment.KnownPeers;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The cluster id and the members of a cluster. A member that is about to join requests it from a
/// running one before it knows its own id.
///
/// The request is eight bytes on a separate connection. The response is a length (4 bytes), the
/// CRC32C of the rest (4), and lines of text: `cluster=<id>`, then `member=<id> <started> <url>
/// <url>...` for each member, `responder=<id>`, and `removed=<id>` for each removed member; or
/// `refused=<reason>`.
///
/// @param clusterId the cluster of the responding member; 0 if the process still waits to join one
/// @param responder the id of the responding member; 0 if it runs version 1.0
public record ClusterInfo(long clusterId, long responder, List<ListedMember> members, List<MemberId> removed) {
    /// The same request, which also asks a process that waits to join to create a cluster.
    static final long CREATE_MAGIC = 0x414c5448_494e4954L; // "ALTHINIT"

    static final long MAGIC = 0x414c5448_4a4f494eL; // "ALTHJOIN"
    static final int HEAD_BYTES = 2 * Integer.BYTES;
    static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final String CLUSTER = "cluster=";
    private static final String MEMBER = "member=";
    private static final String RESPONDER = "responder=";
    private static final String REMOVED = "removed=";
    private static final String REFUSED = "refused=";

    public ClusterInfo {
        members = List.copyOf(members);
        removed = List.copyOf(removed);
    }

    /// One member of the cluster.
    ///
    /// @param hasStarted whether the member has started before, and so has a known data directory
    public record ListedMember(MemberId id, boolean hasStarted, List<String> peerUrls) {
        public ListedMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// Returns the member with these URLs. If a member is being replaced, two have the same URLs;
    /// the one that has not started is returned.
    public Optional<ListedMember> memberAt(List<String> peerUrls) {
        List<String> sorted = peerUrls.stream().sorted().toList();
        return members.stream()
                .filter(member -> member.peerUrls().stream().sorted().toList().equals(sorted))
                .min(Comparator.comparing(ListedMember::hasStarted));
    }

    public Optional<ListedMember> member(MemberId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /// Returns the responding member, or null unless it has this URL. An outdated DNS record can
    /// lead to another member.
    public @Nullable ListedMember responderAt(String url) {
        return members.stream()
                .filter(member ->
                        member.id().value() == responder && member.peerUrls().contains(url))
                .findFirst()
                .orElse(null);
    }

    /// Returns whether the response comes from this cluster, and says that it has removed this member.
    public boolean hasRemoved(long cluster, long member) {
        return clusterId == cluster && removed.contains(new MemberId(member));
    }

    /// Returns whether the responding process still waits to join a cluster.
    public boolean isApplicant() {
        return clusterId == 0;
    }

    /// Creates the response of a process that waits to join a cluster under the given id.
    public static ClusterInfo ofApplicant(MemberId id, List<String> peerUrls) {
        return new ClusterInfo(0, id.value(), List.of(new ListedMember(id, false, peerUrls)), List.of());
    }

    /// Creates the response from the known members.
    public static ClusterInfo of(long clusterId, MemberId self, KnownPeers knownPeers) {
        List<ListedMember> members = new ArrayList<>();
        knownPeers.urls().forEach((id, urls) -> members.add(new ListedMember(id, knownPeers.hasStarted(id), urls)));
        return new ClusterInfo(clusterId, self.value(), members, List.copyOf(knownPeers.removed()));
    }

    /// Encodes the response with its length and checksum.
    byte[] encode() {
        StringBuilder text =
                new StringBuilder(CLUSTER).append(Long.toHexString(clusterId)).append('\n');
        for (ListedMember member : members) {
            text.append(MEMBER)
                    .append(member.id())
                    .append(' ')
                    .append(member.hasStarted())
                    .append(' ')
                    .append(String.join(" ", member.peerUrls()))
                    .append('\n');
        }
        text.append(RESPONDER).append(Long.toHexString(responder)).append('\n');
        removed.forEach(id -> text.append(REMOVED).append(id).append('\n'));
        return withHead(text.toString());
    }

    static byte[] withHead(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(HEAD_BYTES + bytes.length)
                .putInt(bytes.length)
                .putInt(checksum(bytes))
                .put(bytes)
                .array();
    }

    static int checksum(byte[] text) {
        CRC32C crc = new CRC32C();
        crc.update(text);
        return (int) crc.getValue();
    }

    /// Encodes a refusal with its reason.
    static byte[] refusal(String reason) {
        return withHead(REFUSED + reason.replace('\n', ' '));
    }

    /// Parses a response.
    ///
    /// @param text the text after the checksum
    /// @throws IOException if the response is a refusal
    /// @throws IllegalArgumentException if the text is not a valid response
    static ClusterInfo decode(String text) throws IOException {
        if (text.startsWith(REFUSED)) {
            throw new IOException(text.substring(REFUSED.length()));
        }
        List<String> lines = List.of(text.split("\n", -1));
        String cluster = lines.getFirst();
        if (!cluster.startsWith(CLUSTER)) {
            throw new IllegalArgumentException("the line cluster= is missing");
        }
        List<ListedMember> members = new ArrayList<>();
        List<MemberId> removed = new ArrayList<>();
        long responder = 0;
        for (String line : lines) {
            if (line.startsWith(RESPONDER)) {
                responder = Long.parseUnsignedLong(line.substring(RESPONDER.length()), 16);
            } else if (line.startsWith(REMOVED)) {
                removed.add(new MemberId(Long.parseUnsignedLong(line.substring(REMOVED.length()), 16)));
            } else if (line.startsWith(MEMBER)) {
                List<String> words = List.of(line.substring(MEMBER.length()).split(" ", -1));
                if (words.size() < 2) {
                    throw new IllegalArgumentException("invalid line: " + line);
                }
                members.add(new ListedMember(
                        new MemberId(Long.parseUnsignedLong(words.get(0), 16)),
                        Boolean.parseBoolean(words.get(1)),
                        words.subList(2, words.size())));
            }
        }
        return new ClusterInfo(
                Long.parseUnsignedLong(cluster.substring(CLUSTER.length()), 16), responder, members, removed);
    }
}
