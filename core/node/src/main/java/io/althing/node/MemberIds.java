package io.althing.node;

import io.althing.raft.membership.MemberId;
import io.althing.store.data.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/// Computes the ids of members and clusters in the same way as etcd. The initial members each
/// compute the same ids from the list of their peer URLs, without any communication.
public final class MemberIds {
    private MemberIds() {}

    /// Returns the id of an initial member: the first eight bytes of the SHA-1 over its sorted peer
    /// URLs and the cluster's token.
    public static MemberId initialMember(List<String> peerUrls, String token) {
        return member(peerUrls, token);
    }

    /// Returns the id of a member that is added to a running cluster. The time is part of the hash,
    /// so the id differs from that of an earlier member at the same URLs.
    public static MemberId addedMember(List<String> peerUrls, long unixSeconds) {
        return member(peerUrls, Long.toString(unixSeconds));
    }

    private static MemberId member(List<String> peerUrls, String suffix) {
        StringBuilder text = new StringBuilder();
        peerUrls.stream().sorted().forEach(text::append);
        text.append(suffix);
        return new MemberId(firstEight(text.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /// Returns the id of a cluster: the first eight bytes of the SHA-1 over the sorted ids of its
    /// initial members.
    public static long cluster(Collection<MemberId> initialMembers) {
        ByteBuffer ids = ByteBuffer.allocate(initialMembers.size() * Long.BYTES);
        initialMembers.stream().sorted().forEach(id -> ids.putLong(id.value()));
        return firstEight(ids.array());
    }

    private static long firstEight(byte[] bytes) {
        return ByteBuffer.wrap(Digests.of("SHA-1").digest(bytes)).getLong();
    }
}
