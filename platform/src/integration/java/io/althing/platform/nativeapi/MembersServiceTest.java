package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.MembersGrpc;
import io.althing.api.v1.ReplaceMemberRequest;
import io.althing.api.v1.ReplaceMemberResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MembersServiceTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    @Test
    @Tag("extended")
    void aReplacementKeepsThePeerUrlsUnlessTheRequestNamesOthers() {
        MembersGrpc.MembersBlockingStub members = MembersGrpc.newBlockingStub(fixture.channel());
        long old = ClusterGrpc.newBlockingStub(fixture.channel())
                .memberAdd(MemberAddRequest.newBuilder()
                        .setIsLearner(true)
                        .addPeerURLs("http://a:1")
                        .build())
                .getMember()
                .getID();
        ReplaceMemberRequest request = ReplaceMemberRequest.newBuilder()
                .setMember(Long.toHexString(old))
                .build();

        ReplaceMemberResponse replaced = members.replace(request);

        assertThat(replaced.getReplaced()).isEqualTo(old);
        assertThat(replaced.getId()).isNotIn(0L, old);
        assertThat(replaced.getPeerUrlsList()).containsExactly("http://a:1");
        assertThatThrownBy(() -> members.replace(request))
                .hasMessage("FAILED_PRECONDITION: this member is already being replaced; see member list");
        assertThatThrownBy(() -> members.replace(ReplaceMemberRequest.getDefaultInstance()))
                .hasMessage("NOT_FOUND: etcdserver: member not found");
        assertThatThrownBy(() ->
                        members.replace(request.toBuilder().addPeerUrls("a:1").build()))
                .hasMessage("INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
    }
}
