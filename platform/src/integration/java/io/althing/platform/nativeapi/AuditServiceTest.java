package io.althing.platform.nativeapi;

import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.althing.api.v1.AuditFilter;
import io.althing.api.v1.AuditGrpc;
import io.althing.api.v1.AuditRecord;
import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.ExportAuditRequest;
import io.althing.api.v1.ListAuditRequest;
import io.althing.api.v1.ListAuditResponse;
import io.althing.api.v1.ListChangesRequest;
import io.althing.api.v1.ListChangesResponse;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.protocol.etcd.EtcdOptions;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.Command;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Permission;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class AuditServiceTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture(
            new EtcdOptions("3.6.14", 1_572_864, 128, 1, Duration.ofMinutes(10), 0), TestOptions.DEFAULT);

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(fixture.channel());
    }

    private AuditGrpc.AuditBlockingStub audit() {
        return AuditGrpc.newBlockingStub(fixture.channel());
    }

    private void addUser(String name) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword("the-password")
                .build());
    }

    private static List<String> actions(List<AuditRecord> records) {
        return records.stream()
                .map(each -> each.getAction() + " " + each.getSubject())
                .toList();
    }

    @Test
    void recordsContainAddressMemberAndTime() {
        long before = System.currentTimeMillis();
        addUser("ann");
        fixture.put("k", "v");
        fixture.kv().compact(CompactionRequest.newBuilder().setRevision(2).build());
        MaintenanceGrpc.newBlockingStub(fixture.channel()).defragment(DefragmentRequest.getDefaultInstance());
        List<AuditRecord> records =
                audit().list(ListAuditRequest.getDefaultInstance()).getRecordsList();
        assertThat(actions(records))
                .containsExactly(
                        "defragment member " + Long.toHexString(SoloMember.ID), "compact revision 2", "user.add ann");
        assertThat(records).allSatisfy(each -> {
            assertThat(each.getAddress()).isEqualTo("127.0.0.1");
            assertThat(each.getUser()).isEmpty();
            assertThat(each.getMember()).isEqualTo(SoloMember.ID);
            assertThat(each.getAtMillis()).isBetween(before, System.currentTimeMillis());
            assertThat(each.toString()).doesNotContain("the-password").doesNotContain("$2");
        });
        assertThat(records).extracting(AuditRecord::getPlace).containsExactly(3L, 2L, 1L);
    }

    /// The records have several times the size that gRPC buffers for a client.
    @Test
    void anExportContinuesWhenItsClientHasCaughtUp() {
        var origin = new RequestOrigin(1, 1, "");
        var action = new AuditAction("test", "s".repeat(1_000), "d".repeat(1_000));
        var written = new ArrayList<CompletableFuture<?>>();
        for (int i = 0; i < 2_000; i++) {
            var done = new CompletableFuture<Object>();
            fixture.member()
                    .write(new Command.Audited(origin, action, new Command.RecordAudit(action)), done::complete);
            written.add(done);
        }
        written.forEach(CompletableFuture::join);
        var places = new ArrayList<Long>();
        audit().export(ExportAuditRequest.getDefaultInstance()).forEachRemaining(each -> places.add(each.getPlace()));
        assertThat(places).isEqualTo(LongStream.rangeClosed(1, 2_000).boxed().toList());
    }

    /// A real client rarely hits this moment, so the test takes the place of gRPC's transport.
    @Test
    void anExportThatIsCancelledJustBeforeARecordIsNoDefect() {
        addUser("ann");
        var listener = new CompletableFuture<ServerCall.Listener<ExportAuditRequest>>();
        var closed = new CompletableFuture<Status>();
        var call = new ServerCall<ExportAuditRequest, AuditRecord>() {
            @Override
            public boolean isReady() {
                listener.join().onCancel();
                return true;
            }

            @Override
            public void close(Status status, Metadata trailers) {
                closed.complete(status);
            }

            @Override
            public MethodDescriptor<ExportAuditRequest, AuditRecord> getMethodDescriptor() {
                return AuditGrpc.getExportMethod();
            }

            @Override
            public boolean isCancelled() {
                return false;
            }

            @Override
            public void request(int messages) {}

            @Override
            public void sendHeaders(Metadata headers) {}

            @Override
            public void sendMessage(AuditRecord message) {}
        };
        var service =
                new AuditService(fixture.member(), Thread.ofPlatform().daemon().factory());
        listener.complete(ServerCalls.asyncServerStreamingCall(service::export).startCall(call, new Metadata()));
        listener.join().onMessage(ExportAuditRequest.getDefaultInstance());
        listener.join().onHalfClose();
        assertThat(closed.join()).extracting(Status::getCode).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void theLogIsListedInPagesFilteredAndExported() {
        for (int i = 1; i <= 5; i++) {
            addUser("u" + i);
            auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("r" + i).build());
        }
        AuditFilter users = AuditFilter.newBuilder().setAction("user.").build();
        List<AuditRecord> found = new ArrayList<>();
        ListAuditResponse page;
        long from = 0;
        do {
            page = audit().list(ListAuditRequest.newBuilder()
                    .setFilter(users)
                    .setLimit(2)
                    .setBefore(from)
                    .build());
            found.addAll(page.getRecordsList());
            from = found.getLast().getPlace();
        } while (page.getMore());
        assertThat(actions(found))
                .containsExactly("user.add u5", "user.add u4", "user.add u3", "user.add u2", "user.add u1");

        List<AuditRecord> exported = new ArrayList<>();
        audit().export(ExportAuditRequest.newBuilder().setAfter(8).build()).forEachRemaining(exported::add);
        assertThat(actions(exported)).containsExactly("user.add u5", "role.add r5");
        long now = System.currentTimeMillis();
        AuditFilter past = AuditFilter.newBuilder().setToMillis(now - 3_600_000).build();
        assertThat(audit().list(ListAuditRequest.newBuilder().setFilter(past).build())
                        .getRecordsList())
                .isEmpty();
    }

    @Test
    void readPermissionForThePrefixAllowsReadingTheLog() {
        for (String name : List.of("root", "ann", "bob")) {
            addUser(name);
        }
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("auditor").build());
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("auditor")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READ)
                        .setKey(bytes("althing/"))
                        .setRangeEnd(bytes("althing0")))
                .build());
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("ann")
                .setRole("auditor")
                .build());
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
        assertThat(as("ann").list(ListAuditRequest.getDefaultInstance()).getRecordsList())
                .isNotEmpty();
        assertThatThrownBy(() -> as("bob").list(ListAuditRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("permission denied");
        // Records contain the user while auth is on.
        AuthGrpc.newBlockingStub(fixture.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")))
                .roleAdd(AuthRoleAddRequest.newBuilder().setName("late").build());
        AuditFilter byRoot = AuditFilter.newBuilder().setUser("root").build();
        assertThat(actions(as("root")
                        .list(ListAuditRequest.newBuilder().setFilter(byRoot).build())
                        .getRecordsList()))
                .containsExactly("role.add late");
    }

    /// Turns authentication on, with `ann` as the administrator of a team.
    private void addTeam() {
        for (String role : List.of("shop:team", "shop:admin")) {
            auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        }
        Map.of("root", "root", "ann", "shop:admin").forEach((user, role) -> {
            addUser(user);
            auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole(role)
                    .build());
        });
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @Test
    void aTeamReadsItsRecordsWithoutTheThreadThatWritesSnapshots() {
        addTeam();
        var release = new CompletableFuture<Void>();
        fixture.protocolContext.backgroundExecutor().execute(release::join);
        try {
            assertThat(actions(as("ann")
                            .withDeadlineAfter(Duration.ofSeconds(20))
                            .list(ListAuditRequest.getDefaultInstance())
                            .getRecordsList()))
                    .contains("user.grant ann")
                    .doesNotContain("user.grant root");
        } finally {
            release.complete(null);
        }
    }

    @Test
    void aTeamCannotSetAHashWhoseCheckWouldBlockAllLogins() {
        addTeam();

        assertThatThrownBy(() -> setHashOfAnn("ann", "31")).hasMessageContaining("the cost of the hashed password");

        setHashOfAnn("ann", "04");
        setHashOfAnn("root", "31");
    }

    private void setHashOfAnn(String caller, String cost) {
        var hash = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(bytes("$2a$" + cost + "$abcdefghijklmnopqrstuu" + "0".repeat(31)));
        auth().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token(caller)))
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("ann")
                        .setUnknownFields(UnknownFieldSet.newBuilder()
                                .addField(3, hash.build())
                                .build())
                        .build());
    }

    private AuditGrpc.AuditBlockingStub as(String name) {
        return audit().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token(name)));
    }

    private Metadata token(String name) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth().authenticate(AuthenticateRequest.newBuilder()
                                .setName(name)
                                .setPassword("the-password")
                                .build())
                        .getToken());
        return headers;
    }

    /// A call that read the damaged first record would fail.
    @Test
    void theChangesOfATeamAreListedWithoutReadingOlderRecords() {
        addTeam();
        var old = new io.althing.store.cluster.AuditRecord(
                "", new RequestOrigin(1, 1, ""), new AuditAction("old", "", ""), "", 1);
        var engine = fixture.member().store().engine();
        var batch = engine.newBatch();
        batch.put(Column.META, MetaRows.auditKey(1), new byte[] {9});
        batch.put(Column.META, MetaRows.auditKey(2), old.encode());
        engine.write(batch);

        assertThat(changesOfAnn("").getChangesList())
                .anyMatch(each -> each.getAction().equals("user.grant"));
    }

    @Test
    void aPageOfChangesExaminesOnlyAPartOfAFloodOfRecords() {
        addTeam();
        fixture.member().write(new Command.RaiseFeatureLevel(FeatureLevel.SECOND), _ -> {});
        Command record = new Command.RecordAudit(new AuditAction("flood", "", ""))
                .onBehalfOf(Caller.of("root").withOrigin(new RequestOrigin(System.currentTimeMillis(), 1, "")));
        var done = new CompletableFuture<Object>();
        fixture.member().write(Collections.nCopies(10_001, record), done::complete);
        done.join();

        var first = changesOfAnn("");
        assertThat(first.getChangesList()).isEmpty();
        var second = changesOfAnn(first.getNextPage());
        assertThat(second.getChangesList()).anyMatch(each -> each.getAction().equals("user.grant"));
        assertThat(second.getNextPage()).isEmpty();
    }

    private ListChangesResponse changesOfAnn(String page) {
        return ChangesGrpc.newBlockingStub(fixture.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("ann")))
                .list(ListChangesRequest.newBuilder().setPage(page).build());
    }
}
