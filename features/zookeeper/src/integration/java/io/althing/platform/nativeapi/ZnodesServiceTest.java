package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CreateZnode;
import io.althing.api.v1.GetZnodeRequest;
import io.althing.api.v1.ImportZnodesRequest;
import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZnodesResponse;
import io.althing.api.v1.WriteZnodesRequest;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZnodeKind;
import io.althing.api.v1.ZnodeOperation;
import io.althing.api.v1.ZnodeStat;
import io.althing.api.v1.ZnodesGrpc;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ZnodesServiceTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private ZnodesGrpc.ZnodesBlockingStub znodes() {
        return ZnodesGrpc.newBlockingStub(fixture.channel());
    }

    private static CreateZnode.Builder node(String path) {
        return CreateZnode.newBuilder().setPath(path);
    }

    private void create(CreateZnode.Builder... nodes) {
        var request = WriteZnodesRequest.newBuilder();
        for (CreateZnode.Builder each : nodes) {
            request.addOperations(ZnodeOperation.newBuilder().setCreate(each));
        }
        znodes().write(request.build());
    }

    /// Reads all pages, and returns how many nodes each had.
    private List<Integer> sizes(ListZnodesRequest request, List<String> paths) {
        List<Integer> sizes = new ArrayList<>();
        ListZnodesResponse page = ListZnodesResponse.getDefaultInstance();
        do {
            page = znodes().list(request.toBuilder().setPage(page.getNextPage()).build());
            sizes.add(page.getNodesCount());
            page.getNodesList().forEach(each -> paths.add(each.getPath()));
        } while (!page.getNextPage().isEmpty());
        return sizes;
    }

    @Test
    void pagesEndAtTheLimitAndBeforeTheyAreTooLargeForClients() {
        create(node("/a"));
        ByteString large = ByteString.copyFrom(new byte[600_000]);
        for (int i = 0; i < 5; i++) {
            create(node("/a/" + i).setData(large));
        }
        ListZnodesRequest all = ListZnodesRequest.newBuilder().setPath("/a").build();
        for (List<Integer> expected : List.of(List.of(2, 2, 1), List.of(5), List.of(3, 2))) {
            ListZnodesRequest request = all.toBuilder()
                    .setStatOnly(expected.getFirst() != 2)
                    .setLimit(expected.getFirst() == 3 ? 3 : 0)
                    .build();
            List<String> paths = new ArrayList<>();
            assertThat(sizes(request, paths)).isEqualTo(expected);
            assertThat(paths).containsExactly("/a/0", "/a/1", "/a/2", "/a/3", "/a/4");
        }
    }

    @Test
    void aRequestTakesEffectAsAWholeAndNamesTheNodeThatFails() {
        assertThatThrownBy(() -> create(node("/a"), node("/b/c"))).hasMessageEndingWith("there is no node /b");
        assertThatThrownBy(() ->
                        znodes().get(GetZnodeRequest.newBuilder().setPath("/a").build()))
                .hasMessageContaining("NOT_FOUND: there is no node /a");
        assertThatThrownBy(() -> create(node("/a").setKind(ZnodeKind.EPHEMERAL)))
                .hasMessageContaining("INVALID_ARGUMENT: ephemeral nodes need a session");
    }

    @Test
    void importsReplaceAndDeleteNodes() {
        create(node("/a"), node("/a/old"), node("/a/old/below"));
        Znode parent = Znode.newBuilder()
                .setPath("/a")
                .setStat(ZnodeStat.newBuilder().setVersion(7).setCversion(9).setNumChildren(1))
                .build();
        ImportZnodesRequest request = ImportZnodesRequest.newBuilder()
                .addNodes(parent)
                .addDeleted("/a/old/below")
                .addDeleted("/a/old")
                .build();
        for (int i = 0; i < 2; i++) {
            znodes().importNodes(request);
            ZnodeStat stat = znodes().get(
                            GetZnodeRequest.newBuilder().setPath("/a").build())
                    .getStat();
            assertThat(stat.getVersion()).isEqualTo(7);
            // Five children were ever created, and none is left.
            assertThat(stat.getCversion()).isEqualTo(10);
            assertThat(stat.getNumChildren()).isZero();
        }
    }
}
