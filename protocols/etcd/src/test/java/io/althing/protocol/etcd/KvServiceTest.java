package io.althing.protocol.etcd;

import static io.althing.protocol.etcd.GrpcFixture.always;
import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static io.althing.protocol.etcd.GrpcFixture.op;
import static io.althing.protocol.etcd.GrpcFixture.putOf;
import static io.althing.protocol.etcd.GrpcFixture.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.platform.SoloMember;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Ranges, puts, deletes and compactions from the view of a client.
class KvServiceTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    private static RangeRequest.Builder everything() {
        return RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
    }

    private static List<String> keys(RangeResponse response) {
        return response.getKvsList().stream()
                .map(pair -> pair.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void anEmptyStoreIsAtRevisionOneAndTheFirstPutMakesTwo() {
        assertThat(fixture.get("a").getHeader().getRevision()).isEqualTo(1);
        assertThat(fixture.put("a", "1").getHeader().getRevision()).isEqualTo(2);
        assertThat(fixture.put("a", "1").getHeader().getRevision()).isEqualTo(3);
    }

    @Test
    void headersContainTheRespondingMember() {
        ResponseHeader header = fixture.put("a", "1").getHeader();
        assertThat(header)
                .isEqualTo(ResponseHeader.newBuilder()
                        .setClusterId(SoloMember.CLUSTER_ID)
                        .setMemberId(SoloMember.ID)
                        .setRaftTerm(SoloMember.TERM)
                        .setRevision(2)
                        .build());
    }

    @Test
    void aPairHasItsRevisionsVersionAndLease() {
        fixture.put("a", "1");
        fixture.put("a", "2");
        assertThat(fixture.get("a").getKvsList())
                .containsExactly(KeyValue.newBuilder()
                        .setKey(bytes("a"))
                        .setValue(bytes("2"))
                        .setCreateRevision(2)
                        .setModRevision(3)
                        .setVersion(2)
                        .build());
    }

    @Test
    void aMissingKeyReturnsAnEmptyResponse() {
        RangeResponse response = fixture.get("a");
        assertThat(response.getKvsCount()).isZero();
        assertThat(response.getCount()).isZero();
        assertThat(response.getMore()).isFalse();
    }

    @Test
    void aRangeThatEndsBeforeItBeginsIsEmpty() {
        fixture.put("b", "1");
        RangeRequest inverted = RangeRequest.newBuilder()
                .setKey(bytes("c"))
                .setRangeEnd(bytes("a"))
                .build();
        assertThat(fixture.kv().range(inverted).getCount()).isZero();
    }

    @Test
    void deletingNothingKeepsTheRevision() {
        fixture.put("a", "1");
        DeleteRangeResponse response = fixture.kv()
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("x")).build());
        assertThat(response.getDeleted()).isZero();
        assertThat(response.getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void aRangeDeleteReturnsThePreviousPairsInKeyOrder() {
        fixture.put("b", "2");
        fixture.put("a", "1");
        DeleteRangeResponse response = fixture.kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setPrevKv(true)
                        .build());
        assertThat(response.getDeleted()).isEqualTo(2);
        assertThat(response.getHeader().getRevision()).isEqualTo(4);
        assertThat(response.getPrevKvsList())
                .extracting(pair -> pair.getValue().toStringUtf8())
                .containsExactly("1", "2");
    }

    @Test
    void aPutReturnsThePreviousPairIfRequested() {
        PutRequest request = putOf("a", "2").toBuilder().setPrevKv(true).build();
        assertThat(fixture.kv().put(request).hasPrevKv()).isFalse();
        assertThat(fixture.kv().put(request).getPrevKv().getVersion()).isEqualTo(1);
        assertThat(fixture.put("a", "3").hasPrevKv()).isFalse();
    }

    @Test
    void aPutMayKeepTheValue() {
        fixture.put("a", "1");
        fixture.kv()
                .put(PutRequest.newBuilder()
                        .setKey(bytes("a"))
                        .setIgnoreValue(true)
                        .build());
        assertThat(fixture.value("a")).isEqualTo("1");
        assertThat(fixture.get("a").getKvs(0).getVersion()).isEqualTo(2);
    }

    @Test
    void theLimitAppliesAfterTheFilterAndTheCountIgnoresBoth() {
        for (String key : List.of("a", "b", "c", "d", "e")) {
            fixture.put(key, key);
        }
        RangeResponse response =
                fixture.kv().range(everything().setLimit(2).setMinModRevision(4).build());
        assertThat(keys(response)).containsExactly("c", "d");
        assertThat(response.getCount()).isEqualTo(5);
        assertThat(response.getMore()).isTrue();
        RangeResponse all =
                fixture.kv().range(everything().setLimit(3).setMinModRevision(4).build());
        assertThat(all.getMore()).isFalse();
        assertThat(fixture.kv().range(everything().setLimit(-1).build()).getKvsCount())
                .isEqualTo(5);
    }

    @Test
    void filtersByRevisionOfCreationAndOfChangeHaveBothBounds() {
        fixture.put("a", "1");
        fixture.put("b", "1");
        fixture.put("c", "1");
        fixture.put("a", "2");
        assertThat(keys(fixture.kv().range(everything().setMaxModRevision(4).build())))
                .containsExactly("b", "c");
        assertThat(keys(fixture.kv()
                        .range(everything()
                                .setMinCreateRevision(3)
                                .setMaxCreateRevision(3)
                                .build())))
                .containsExactly("b");
    }

    @Test
    void rangesAreSortedByTargetAndAscendByDefault() {
        fixture.put("a", "3");
        fixture.put("b", "1");
        fixture.put("c", "2");
        fixture.put("b", "0");
        assertThat(keys(fixture.kv()
                        .range(everything().setSortTarget(SortTarget.VALUE).build())))
                .containsExactly("b", "c", "a");
        assertThat(keys(fixture.kv()
                        .range(everything().setSortOrder(SortOrder.DESCEND).build())))
                .containsExactly("c", "b", "a");
        assertThat(keys(fixture.kv()
                        .range(everything()
                                .setSortTarget(SortTarget.MOD)
                                .setSortOrder(SortOrder.DESCEND)
                                .setLimit(2)
                                .build())))
                .containsExactly("b", "c");
        assertThat(keys(fixture.kv()
                        .range(everything().setSortTarget(SortTarget.CREATE).build())))
                .containsExactly("a", "b", "c");
        assertThat(keys(fixture.kv()
                        .range(everything()
                                .setSortTarget(SortTarget.VERSION)
                                .setSortOrder(SortOrder.DESCEND)
                                .setLimit(1)
                                .build())))
                .containsExactly("b");
    }

    @Test
    void keysOnlyDropsTheValuesAndCountOnlyThePairs() {
        fixture.put("a", "1");
        RangeResponse keysOnly =
                fixture.kv().range(everything().setKeysOnly(true).build());
        assertThat(keysOnly.getKvs(0).getValue()).isEqualTo(ByteString.EMPTY);
        assertThat(keysOnly.getKvs(0).getModRevision()).isEqualTo(2);
        RangeResponse countOnly =
                fixture.kv().range(everything().setCountOnly(true).build());
        assertThat(countOnly.getKvsCount()).isZero();
        assertThat(countOnly.getCount()).isEqualTo(1);
    }

    @Test
    void aReadOfAnOldRevisionHasTheCurrentRevisionInItsHeader() {
        fixture.put("a", "1");
        fixture.put("a", "2");
        fixture.put("a", "3");
        fixture.kv().compact(CompactionRequest.newBuilder().setRevision(3).build());
        RangeResponse response =
                fixture.kv().range(rangeOf("a").toBuilder().setRevision(3).build());
        assertThat(response.getKvs(0).getValue()).isEqualTo(bytes("2"));
        assertThat(response.getHeader().getRevision()).isEqualTo(4);
    }

    @Test
    void onlySerializableReadsNeedNoQuorum() {
        fixture.put("a", "1");
        long before = fixture.member().confirmed.get();
        fixture.kv().range(rangeOf("a").toBuilder().setSerializable(true).build());
        assertThat(fixture.member().confirmed.get()).isEqualTo(before);
        fixture.kv().range(rangeOf("a"));
        assertThat(fixture.member().confirmed.get()).isEqualTo(before + 1);
    }

    @Test
    void keysAndValuesAreArbitraryBytes() {
        ByteString key = ByteString.copyFrom(new byte[] {0, (byte) 0xff, (byte) 0x80});
        ByteString value = ByteString.copyFrom(new byte[] {(byte) 0xfe, 0});
        fixture.kv().put(PutRequest.newBuilder().setKey(key).setValue(value).build());
        KeyValue pair = fixture.kv()
                .range(RangeRequest.newBuilder().setKey(key).build())
                .getKvs(0);
        assertThat(pair.getKey()).isEqualTo(key);
        assertThat(pair.getValue()).isEqualTo(value);
    }

    @Test
    void aValueOfMaximumSizeIsStoredAndReturned() {
        ByteString value = ByteString.copyFrom(new byte[EtcdOptions.DEFAULT.requestMaxBytes() - 64]);
        fixture.kv()
                .put(PutRequest.newBuilder().setKey(bytes("a")).setValue(value).build());
        assertThat(fixture.get("a").getKvs(0).getValue()).isEqualTo(value);
    }

    @Test
    void aTransactionWithOnePutStoresTheValue() {
        fixture.kv().txn(always(op(putOf("a", "1"))));
        assertThat(fixture.value("a")).isEqualTo("1");
    }
}
