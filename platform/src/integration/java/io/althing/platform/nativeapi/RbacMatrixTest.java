package io.althing.platform.nativeapi;

import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActorDefinition;
import io.althing.api.v1.AddBranchRequest;
import io.althing.api.v1.AdjustInstanceRequest;
import io.althing.api.v1.AwaitCounterRequest;
import io.althing.api.v1.AwaitRequest;
import io.althing.api.v1.AwaitTransactionsRequest;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.BeginZnodeImportRequest;
import io.althing.api.v1.BranchSpec;
import io.althing.api.v1.CanaryRule;
import io.althing.api.v1.CancelRequest;
import io.althing.api.v1.CancelScheduledRequest;
import io.althing.api.v1.ChangeCanaryRequest;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.CheckConfigRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigSource;
import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumerGroup;
import io.althing.api.v1.CounterChange;
import io.althing.api.v1.CreateActorRequest;
import io.althing.api.v1.CreatePlacementGroupRequest;
import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.DeleteConsulKeyRequest;
import io.althing.api.v1.DeleteDraftRequest;
import io.althing.api.v1.DeleteGroupRequest;
import io.althing.api.v1.DeleteTopicRequest;
import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.DiscardDeadLettersRequest;
import io.althing.api.v1.DrainInstanceRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.EnterBarrierRequest;
import io.althing.api.v1.ExportAuditRequest;
import io.althing.api.v1.ExtendRequest;
import io.althing.api.v1.FetchRequest;
import io.althing.api.v1.FindMessagesRequest;
import io.althing.api.v1.FindNamesRequest;
import io.althing.api.v1.FinishShardRequest;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.GetConsulKeyRequest;
import io.althing.api.v1.GetCounterRequest;
import io.althing.api.v1.GetRedisKeyRequest;
import io.althing.api.v1.GetRoleRequest;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.GetZnodeRequest;
import io.althing.api.v1.GrantPermissionRequest;
import io.althing.api.v1.ImportZnodesRequest;
import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.InstanceState;
import io.althing.api.v1.KeepSessionAliveRequest;
import io.althing.api.v1.KeyRead;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.ListAuditRequest;
import io.althing.api.v1.ListBroadPermissionsRequest;
import io.althing.api.v1.ListCountersRequest;
import io.althing.api.v1.ListDatacentersRequest;
import io.althing.api.v1.ListEnvironmentsRequest;
import io.althing.api.v1.ListGroupsRequest;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListLimitsRequest;
import io.althing.api.v1.ListNamespacesRequest;
import io.althing.api.v1.ListNodesRequest;
import io.althing.api.v1.ListPermissionFeaturesRequest;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListScheduledRequest;
import io.althing.api.v1.ListServicesRequest;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListTeamsRequest;
import io.althing.api.v1.ListTopicsRequest;
import io.althing.api.v1.ListTransactionsRequest;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZooKeeperSessionsRequest;
import io.althing.api.v1.LockKeyRequest;
import io.althing.api.v1.LookActivityRequest;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.MethodPolicy;
import io.althing.api.v1.MoveLeaderRequest;
import io.althing.api.v1.NamespaceSettings;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.OpenTaskSessionRequest;
import io.althing.api.v1.Options;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.PlacementDefinition;
import io.althing.api.v1.PrewriteRequest;
import io.althing.api.v1.ProclaimRequest;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.api.v1.PutConsulKeyRequest;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadTeamDataRequest;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.RegisterTaskNodeRequest;
import io.althing.api.v1.ReleaseDraftRequest;
import io.althing.api.v1.ReleaseHeldLockRequest;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.RemoveConfigRequest;
import io.althing.api.v1.ReplayDeadLettersRequest;
import io.althing.api.v1.ReplaySelectedRequest;
import io.althing.api.v1.ReportConfigRequest;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ReportTryRequest;
import io.althing.api.v1.ReportedRelease;
import io.althing.api.v1.ReserveWorkerRequest;
import io.althing.api.v1.ResizeRequest;
import io.althing.api.v1.ResolveBranchRequest;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceBundle;
import io.althing.api.v1.RestoreVersionRequest;
import io.althing.api.v1.RetryBranchRequest;
import io.althing.api.v1.ReviewClaimsRequest;
import io.althing.api.v1.ReviewDraftRequest;
import io.althing.api.v1.RollbackConfigRequest;
import io.althing.api.v1.RolledBackConfig;
import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.SaveGroupRequest;
import io.althing.api.v1.SaveTopicRequest;
import io.althing.api.v1.SearchConfigsRequest;
import io.althing.api.v1.SeekRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SetInstanceStateRequest;
import io.althing.api.v1.SetLimitsRequest;
import io.althing.api.v1.SetZnode;
import io.althing.api.v1.SettleRequest;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.StackRequest;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.TakePermitsRequest;
import io.althing.api.v1.TakeRequest;
import io.althing.api.v1.TakeWorkerRequest;
import io.althing.api.v1.TaskNode;
import io.althing.api.v1.TasksGrpc;
import io.althing.api.v1.TeamName;
import io.althing.api.v1.Topic;
import io.althing.api.v1.TopicMessage;
import io.althing.api.v1.TraceMessageRequest;
import io.althing.api.v1.TransactionKind;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.api.v1.ValidateReadsRequest;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchedConfig;
import io.althing.api.v1.WriteTeamDataRequest;
import io.althing.api.v1.WriteZnodesRequest;
import io.althing.api.v1.ZnodeOperation;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.protocol.etcd.EtcdOptions;
import io.althing.protocol.etcd.EtcdProtocol;
import io.althing.protocol.etcd.GrpcFixture;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Calls every method as every kind of user. The methods are those that are served: one without a
/// rule here fails the test.
@Tag("extended")
class RbacMatrixTest {
    private static final long LEASE = 77;

    /// Callers: one without login, and a user for each kind of permission.
    private enum Caller {
        ANONYMOUS,
        UNPRIVILEGED,
        READER,
        WRITER,
        ROOT
    }

    /// The permission that a method needs.
    private enum Needs {
        NOTHING,
        LOGIN,
        READ,
        WRITE,
        READ_AND_WRITE,
        ROOT
    }

    private record Rule(Needs needs, Message request) {}

    private static final Map<String, Rule> RULES = rules();

    private static Map<String, Rule> rules() {
        Map<String, Rule> rules = new TreeMap<>();
        Empty nothing = Empty.getDefaultInstance();
        PutRequest put = PutRequest.newBuilder().setKey(bytes("k")).build();
        rules.put(
                "etcdserverpb.KV/Range",
                new Rule(
                        Needs.READ, RangeRequest.newBuilder().setKey(bytes("k")).build()));
        rules.put(
                "etcdserverpb.KV/RangeStream",
                new Rule(
                        Needs.READ, RangeRequest.newBuilder().setKey(bytes("k")).build()));
        rules.put("etcdserverpb.KV/Put", new Rule(Needs.WRITE, put));
        rules.put(
                "etcdserverpb.KV/DeleteRange",
                new Rule(
                        Needs.WRITE,
                        DeleteRangeRequest.newBuilder().setKey(bytes("k")).build()));
        rules.put(
                "etcdserverpb.KV/Txn",
                new Rule(
                        Needs.WRITE,
                        TxnRequest.newBuilder().addFailure(GrpcFixture.op(put)).build()));
        rules.put("etcdserverpb.KV/Compact", new Rule(Needs.ROOT, nothing));
        rules.put(
                "etcdserverpb.Watch/Watch",
                new Rule(
                        Needs.READ,
                        WatchRequest.newBuilder()
                                .setCreateRequest(
                                        WatchCreateRequest.newBuilder().setKey(bytes("k")))
                                .build()));
        rules.put(
                "etcdserverpb.Lease/LeaseGrant",
                new Rule(Needs.LOGIN, LeaseGrantRequest.newBuilder().setTTL(60).build()));
        rules.put(
                "etcdserverpb.Lease/LeaseRevoke",
                new Rule(
                        Needs.WRITE,
                        LeaseRevokeRequest.newBuilder().setID(LEASE).build()));
        rules.put(
                "etcdserverpb.Lease/LeaseKeepAlive",
                new Rule(
                        Needs.WRITE,
                        LeaseKeepAliveRequest.newBuilder().setID(LEASE).build()));
        rules.put(
                "etcdserverpb.Lease/LeaseTimeToLive",
                new Rule(
                        Needs.READ,
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(LEASE)
                                .setKeys(true)
                                .build()));
        rules.put("etcdserverpb.Lease/LeaseLeases", new Rule(Needs.READ, nothing));
        rules.put("etcdserverpb.Cluster/MemberList", new Rule(Needs.LOGIN, nothing));
        rules.put("etcdserverpb.Maintenance/Status", new Rule(Needs.LOGIN, nothing));
        rules.put(
                "etcdserverpb.Maintenance/Alarm",
                new Rule(
                        Needs.ROOT,
                        AlarmRequest.newBuilder()
                                .setActionValue(2)
                                .setAlarmValue(1)
                                .build()));
        for (String call : List.of("Defragment", "Hash", "HashKV", "MoveLeader", "Downgrade")) {
            rules.put("etcdserverpb.Maintenance/" + call, new Rule(Needs.ROOT, nothing));
        }
        for (String call : List.of(
                "AuthEnable",
                "AuthDisable",
                "UserList",
                "UserDelete",
                "UserGrantRole",
                "UserRevokeRole",
                "RoleList",
                "RoleDelete",
                "RoleRevokePermission")) {
            rules.put("etcdserverpb.Auth/" + call, new Rule(Needs.ROOT, nothing));
        }
        rules.put("etcdserverpb.Maintenance/Snapshot", new Rule(Needs.ROOT, nothing));
        rules.put("etcdserverpb.Auth/AuthStatus", new Rule(Needs.NOTHING, nothing));
        rules.put("etcdserverpb.Auth/Authenticate", new Rule(Needs.NOTHING, nothing));
        rules.put(
                "etcdserverpb.Auth/UserAdd",
                new Rule(
                        Needs.ROOT, AuthUserAddRequest.newBuilder().setName("x").build()));
        rules.put(
                "etcdserverpb.Auth/UserGet",
                new Rule(
                        Needs.ROOT,
                        AuthUserGetRequest.newBuilder().setName("root").build()));
        rules.put(
                "etcdserverpb.Auth/UserChangePassword",
                new Rule(
                        Needs.ROOT,
                        AuthUserChangePasswordRequest.newBuilder().setName("x").build()));
        rules.put(
                "etcdserverpb.Auth/RoleAdd",
                new Rule(
                        Needs.ROOT, AuthRoleAddRequest.newBuilder().setName("x").build()));
        rules.put(
                "etcdserverpb.Auth/RoleGet",
                new Rule(
                        Needs.ROOT,
                        AuthRoleGetRequest.newBuilder().setRole("root").build()));
        rules.put(
                "etcdserverpb.Auth/RoleGrantPermission",
                new Rule(
                        Needs.ROOT,
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName("x")
                                .setPerm(Permission.newBuilder().setKey(bytes("k")))
                                .build()));
        // A lock is a key below "k/". A waiting call also reads the keys of others.
        rules.put(
                "v3lockpb.Lock/Lock",
                new Rule(
                        Needs.READ_AND_WRITE,
                        LockRequest.newBuilder()
                                .setName(bytes("k"))
                                .setLease(LEASE)
                                .build()));
        rules.put(
                "v3lockpb.Lock/Unlock",
                new Rule(
                        Needs.WRITE,
                        UnlockRequest.newBuilder().setKey(bytes("k")).build()));
        LeaderKey leader = LeaderKey.newBuilder().setKey(bytes("k")).build();
        rules.put(
                "v3electionpb.Election/Campaign",
                new Rule(
                        Needs.READ_AND_WRITE,
                        CampaignRequest.newBuilder()
                                .setName(bytes("k"))
                                .setLease(LEASE)
                                .build()));
        rules.put(
                "v3electionpb.Election/Proclaim",
                new Rule(
                        Needs.READ_AND_WRITE,
                        io.etcd.jetcd.api.ProclaimRequest.newBuilder()
                                .setLeader(leader)
                                .build()));
        rules.put(
                "v3electionpb.Election/Resign",
                new Rule(
                        Needs.READ_AND_WRITE,
                        ResignRequest.newBuilder().setLeader(leader).build()));
        // This election has a leader, see prepare().
        LeaderRequest election = LeaderRequest.newBuilder().setName(bytes("ko")).build();
        rules.put("v3electionpb.Election/Leader", new Rule(Needs.READ, election));
        rules.put("v3electionpb.Election/Observe", new Rule(Needs.READ, election));
        rules.put("grpc.health.v1.Health/Check", new Rule(Needs.NOTHING, nothing));
        rules.put("grpc.health.v1.Health/List", new Rule(Needs.NOTHING, nothing));
        rules.put("grpc.health.v1.Health/Watch", new Rule(Needs.NOTHING, nothing));
        rules.put(
                "etcdserverpb.Cluster/MemberAdd",
                new Rule(
                        Needs.ROOT,
                        MemberAddRequest.newBuilder()
                                .addPeerURLs("http://127.0.0.1:1")
                                .build()));
        rules.put(
                "etcdserverpb.Cluster/MemberUpdate",
                new Rule(
                        Needs.ROOT,
                        MemberUpdateRequest.newBuilder()
                                .addPeerURLs("http://127.0.0.1:2")
                                .build()));
        rules.put("etcdserverpb.Cluster/MemberRemove", new Rule(Needs.ROOT, nothing));
        rules.put("althing.v1.Members/AcceptClockJump", new Rule(Needs.ROOT, nothing));
        rules.put("althing.v1.Members/SkipCommand", new Rule(Needs.ROOT, nothing));
        rules.put("althing.v1.Members/Readiness", new Rule(Needs.LOGIN, nothing));
        rules.put("althing.v1.Standbys/Status", new Rule(Needs.LOGIN, nothing));
        for (String method : List.of("Promote", "Rejoin", "Exchange")) {
            rules.put("althing.v1.Standbys/" + method, new Rule(Needs.ROOT, nothing));
        }
        for (String method : "List Begin Claim Report Move RecordComparison Finish Read Write Changes".split(" ", -1)) {
            rules.put("althing.v1.Migrations/" + method, new Rule(Needs.ROOT, nothing));
        }
        rules.put("althing.v1.Members/Replace", new Rule(Needs.ROOT, nothing));
        nativeRules(rules);
        rules.put("etcdserverpb.Cluster/MemberPromote", new Rule(Needs.ROOT, nothing));
        rules.put("etcdserverpb.Watch/Progress", new Rule(Needs.NOTHING, nothing));
        return rules;
    }

    /// A resource is authorised like the key of the same name.
    private static void nativeRules(Map<String, Rule> rules) {
        Claimant claimant = Claimant.newBuilder().setSession(LEASE).build();
        Resource lock = Resource.newBuilder().setName("k").build();
        rules.put("althing.v1.Sessions/Open", new Rule(Needs.LOGIN, OpenSessionRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Sessions/KeepAlive",
                new Rule(
                        Needs.WRITE,
                        KeepSessionAliveRequest.newBuilder().setSession(LEASE).build()));
        rules.put(
                "althing.v1.Sessions/Review",
                new Rule(
                        Needs.WRITE,
                        ReviewClaimsRequest.newBuilder().setSession(LEASE).build()));
        rules.put(
                "althing.v1.Sessions/Close",
                new Rule(
                        Needs.WRITE,
                        CloseSessionRequest.newBuilder().setSession(LEASE).build()));
        rules.put("althing.v1.Sessions/List", new Rule(Needs.LOGIN, ListSessionsRequest.getDefaultInstance()));
        lockRules(rules, claimant, lock);
        counterRules(rules, claimant);
        transactionRules(rules);
        messagingRules(rules);
        stackRules(rules);
        taskRules(rules);
        keyTransactionRules(rules);
        znodeRules(rules);
        consulRules(rules);
        rules.put("althing.v1.RedisKeys/List", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        rules.put(
                "althing.v1.RedisKeys/Get",
                new Rule(
                        Needs.READ,
                        GetRedisKeyRequest.newBuilder().setName(bytes("k")).build()));
        rules.put("althing.v1.RedisKeys/ListLocks", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        rules.put(
                "althing.v1.Search/Find",
                new Rule(Needs.LOGIN, FindNamesRequest.newBuilder().setText("k").build()));
        // Roles of Kubernetes can grant these, too. ObjectHistoryTest tries who may see what.
        for (String call : List.of("Kinds", "List", "History", "Restore", "Rollout")) {
            rules.put("althing.v1.Kubernetes/" + call, new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        }
        rules.put("althing.v1.HeldLocks/List", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        var hold = ReleaseHeldLockRequest.newBuilder()
                .setKind("lock")
                .setName(bytes("k"))
                .setHolder("1");
        rules.put("althing.v1.HeldLocks/Release", new Rule(Needs.WRITE, hold.build()));
        rules.put("althing.v1.Changes/List", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        rules.put(
                "althing.v1.Changes/Versions",
                new Rule(
                        Needs.READ,
                        ListVersionsRequest.newBuilder().setName(bytes("k")).build()));
        rules.put(
                "althing.v1.Changes/Restore",
                new Rule(
                        Needs.READ_AND_WRITE,
                        RestoreVersionRequest.newBuilder().setName(bytes("k")).build()));
        serviceRules(rules);
        configRules(rules);
        rules.put("althing.v1.Audit/List", new Rule(Needs.ROOT, ListAuditRequest.getDefaultInstance()));
        rules.put("althing.v1.Audit/Export", new Rule(Needs.ROOT, ExportAuditRequest.getDefaultInstance()));
        rules.put("althing.v1.Members/MoveLeader", new Rule(Needs.ROOT, MoveLeaderRequest.getDefaultInstance()));
        rules.put("althing.v1.Limits/Set", new Rule(Needs.ROOT, SetLimitsRequest.getDefaultInstance()));
        for (String call : List.of("CreateToken", "ListTokens", "RotateToken", "RevokeToken", "ChangePassword")) {
            rules.put("althing.v1.Logins/" + call, new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        }
        rules.put("althing.v1.Limits/List", new Rule(Needs.ROOT, ListLimitsRequest.getDefaultInstance()));
        teamRules(rules);
        for (String view : List.of("Load", "Space", "Map")) {
            rules.put("althing.v1.Activity/" + view, new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        }
        // One name needs the permission to read or to write it, which WhoUsesWhatTest checks.
        rules.put(
                "althing.v1.Activity/Use",
                new Rule(
                        Needs.LOGIN,
                        ActivityUseRequest.newBuilder()
                                .setKind("key")
                                .setIsPrefix(true)
                                .build()));
        rules.put("althing.v1.Activity/Look", new Rule(Needs.ROOT, LookActivityRequest.getDefaultInstance()));
    }

    private static void teamRules(Map<String, Rule> rules) {
        for (String call : List.of("Add", "Update", "Delete", "Get")) {
            rules.put(
                    "althing.v1.Teams/" + call,
                    new Rule(Needs.ROOT, TeamName.newBuilder().setName("x").build()));
        }
        rules.put("althing.v1.Roles/Grant", new Rule(Needs.ROOT, GrantPermissionRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Roles/Get",
                new Rule(Needs.ROOT, GetRoleRequest.newBuilder().setRole("x").build()));
        rules.put(
                "althing.v1.Roles/ListFeatures",
                new Rule(Needs.LOGIN, ListPermissionFeaturesRequest.getDefaultInstance()));
        rules.put("althing.v1.Roles/ListBroad", new Rule(Needs.ROOT, ListBroadPermissionsRequest.getDefaultInstance()));
        rules.put("althing.v1.Teams/ReadData", new Rule(Needs.ROOT, ReadTeamDataRequest.getDefaultInstance()));
        rules.put("althing.v1.Teams/WriteData", new Rule(Needs.ROOT, WriteTeamDataRequest.getDefaultInstance()));
        rules.put("althing.v1.Teams/List", new Rule(Needs.LOGIN, ListTeamsRequest.getDefaultInstance()));
    }

    private static void keyTransactionRules(Map<String, Rule> rules) {
        var id = KeyTransactionId.newBuilder().setId(1).setDeadlineMillis(1).build();
        var write = KeyWrite.newBuilder().setKey(bytes("k"));
        var finish = FinishShardRequest.newBuilder().setTransaction(id).build();
        String keys = "althing.v1.KeyTransactions/";
        rules.put(
                keys + "Read",
                new Rule(
                        Needs.READ,
                        ReadKeysRequest.newBuilder().setKey(bytes("k")).build()));
        rules.put(
                keys + "Lock",
                new Rule(
                        Needs.WRITE,
                        LockKeyRequest.newBuilder()
                                .setTransaction(id)
                                .setKey(bytes("k"))
                                .build()));
        rules.put(
                keys + "Commit",
                new Rule(
                        Needs.READ_AND_WRITE,
                        CommitKeysRequest.newBuilder()
                                .setTransaction(id)
                                .addWrites(write)
                                .addReads(KeyRead.newBuilder().setKey(bytes("k")))
                                .build()));
        rules.put(keys + "Rollback", new Rule(Needs.LOGIN, id));
        rules.put(keys + "List", new Rule(Needs.ROOT, Empty.getDefaultInstance()));
        ShardsGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(method ->
                        rules.put(method.getFullMethodName(), new Rule(Needs.ROOT, Empty.getDefaultInstance())));
        Map.<String, Message>of(
                        "Timestamp",
                        Empty.getDefaultInstance(),
                        "GetMap",
                        Empty.getDefaultInstance(),
                        "Prewrite",
                        PrewriteRequest.newBuilder()
                                .setTransaction(id)
                                .setPrimaryCluster("k")
                                .addWrites(write)
                                .build(),
                        "CommitPrimary",
                        finish,
                        "Finish",
                        finish,
                        "GetOutcome",
                        id,
                        "Forget",
                        id)
                .forEach((call, request) -> rules.put("althing.v1.Shards/" + call, new Rule(Needs.WRITE, request)));
        rules.put(
                "althing.v1.Shards/Validate",
                new Rule(
                        Needs.READ_AND_WRITE,
                        ValidateReadsRequest.newBuilder()
                                .setTransaction(id)
                                .addReads(KeyRead.newBuilder().setKey(bytes("k")))
                                .build()));
    }

    /// All calls are authorised like the key `task-workers`.
    private static void stackRules(Map<String, Rule> rules) {
        Set<String> reads = Set.of("Describe", "Read", "Compare", "ReadJournal", "GetRun", "GetPlan", "GetDrift");
        for (var method : StackRequest.getDescriptor()
                .getFile()
                .findServiceByName("Stacks")
                .getMethods()) {
            var request = DynamicMessage.newBuilder(method.getInputType());
            for (var field : method.getInputType().getFields()) {
                if (Set.of("name", "lock_id").contains(field.getName())) {
                    request.setField(field, "k");
                }
            }
            Needs needs = switch (method.getName()) {
                case "List" -> Needs.LOGIN;
                case "Restore" -> Needs.READ_AND_WRITE;
                default -> reads.contains(method.getName()) ? Needs.READ : Needs.WRITE;
            };
            rules.put("althing.v1.Stacks/" + method.getName(), new Rule(needs, request.build()));
        }
    }

    private static void taskRules(Map<String, Rule> rules) {
        var group = PlacementDefinition.newBuilder().setId("k").addBundles(ResourceBundle.getDefaultInstance());
        Map<String, Message> requests = Map.of(
                "Open", OpenTaskSessionRequest.newBuilder().setTtlMillis(1).build(),
                "RegisterNode",
                        RegisterTaskNodeRequest.newBuilder()
                                .setNode(TaskNode.newBuilder().setId("k"))
                                .build(),
                "CreateActor",
                        CreateActorRequest.newBuilder()
                                .setDefinition(ActorDefinition.newBuilder().setId("k"))
                                .build(),
                "CreateGroup",
                        CreatePlacementGroupRequest.newBuilder()
                                .setDefinition(group)
                                .build());
        for (var method : TasksGrpc.getServiceDescriptor().getMethods()) {
            String call = String.valueOf(method.getBareMethodName());
            Needs needs = Set.of("View", "ListReports").contains(call) ? Needs.READ : Needs.WRITE;
            rules.put(
                    method.getFullMethodName(),
                    new Rule(needs, requests.getOrDefault(call, Empty.getDefaultInstance())));
        }
    }

    private static void lockRules(Map<String, Rule> rules, Claimant claimant, Resource lock) {
        AcquireRequest acquire = AcquireRequest.newBuilder()
                .setClaimant(claimant)
                .setRequest(1)
                .addResources(lock)
                .build();
        rules.put("althing.v1.Locks/Acquire", new Rule(Needs.WRITE, acquire));
        ReleaseRequest release = ReleaseRequest.newBuilder()
                .setClaimant(claimant)
                .setRequest(2)
                .addResources(lock)
                .build();
        rules.put("althing.v1.Locks/Release", new Rule(Needs.WRITE, release));
        CancelRequest cancel = CancelRequest.newBuilder()
                .setClaimant(claimant)
                .setRequest(1)
                .addResources(lock)
                .build();
        rules.put("althing.v1.Locks/Cancel", new Rule(Needs.WRITE, cancel));
        rules.put(
                "althing.v1.Locks/Proclaim",
                new Rule(
                        Needs.WRITE,
                        ProclaimRequest.newBuilder()
                                .setClaimant(claimant)
                                .setElection("k")
                                .build()));
        rules.put(
                "althing.v1.Locks/Resize",
                new Rule(
                        Needs.WRITE,
                        ResizeRequest.newBuilder()
                                .setSemaphore("k")
                                .setPermits(3)
                                .build()));
        rules.put("althing.v1.Locks/List", new Rule(Needs.LOGIN, ListResourcesRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Locks/ForceRelease",
                new Rule(
                        Needs.WRITE,
                        ForceReleaseRequest.newBuilder()
                                .setName("k")
                                .setClaimant(claimant)
                                .build()));
        LookRequest look = LookRequest.newBuilder().setName("k").build();
        rules.put("althing.v1.Locks/Look", new Rule(Needs.READ, look));
        rules.put("althing.v1.Locks/Observe", new Rule(Needs.READ, look));
        rules.put(
                "althing.v1.Locks/Await",
                new Rule(
                        Needs.READ,
                        AwaitRequest.newBuilder()
                                .setName("k")
                                .setUntil(AwaitRequest.Until.FREE)
                                .build()));
    }

    /// So is a node. What concerns all nodes needs the permission for all of them.
    private static void znodeRules(Map<String, Rule> rules) {
        rules.put(
                "althing.v1.Znodes/Get",
                new Rule(Needs.READ, GetZnodeRequest.newBuilder().setPath("k").build()));
        rules.put(
                "althing.v1.Znodes/List",
                new Rule(Needs.READ, ListZnodesRequest.newBuilder().setPath("k").build()));
        ZnodeOperation set = ZnodeOperation.newBuilder()
                .setSet(SetZnode.newBuilder().setPath("k"))
                .build();
        rules.put(
                "althing.v1.Znodes/Write",
                new Rule(
                        Needs.WRITE,
                        WriteZnodesRequest.newBuilder().addOperations(set).build()));
        rules.put("althing.v1.Znodes/BeginImport", new Rule(Needs.ROOT, BeginZnodeImportRequest.getDefaultInstance()));
        rules.put("althing.v1.Znodes/ImportNodes", new Rule(Needs.ROOT, ImportZnodesRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Znodes/ListSessions",
                new Rule(Needs.ROOT, ListZooKeeperSessionsRequest.getDefaultInstance()));
    }

    /// A key of Consul's clients is authorised like the key `key/KEY`.
    private static void consulRules(Map<String, Rule> rules) {
        String service = "althing.v1.ConsulKeys/";
        rules.put(
                service + "Get",
                new Rule(
                        Needs.READ, GetConsulKeyRequest.newBuilder().setKey("k").build()));
        rules.put(service + "List", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        rules.put(
                service + "Put",
                new Rule(
                        Needs.WRITE,
                        PutConsulKeyRequest.newBuilder().setKey("k").build()));
        rules.put(
                service + "Delete",
                new Rule(
                        Needs.WRITE,
                        DeleteConsulKeyRequest.newBuilder().setKey("k").build()));
    }

    private static RegisterInstanceRequest registration(InstanceId id) {
        return RegisterInstanceRequest.newBuilder()
                .setInstance(Instance.newBuilder().setId(id).setService("k").setHost("h"))
                .build();
    }

    /// A service is authorised like the key `service/NAME`.
    private static void serviceRules(Map<String, Rule> rules) {
        // Registered, see prepare().
        InstanceId id = InstanceId.newBuilder().setNode("sdk-k").setName("1").build();
        rules.put("althing.v1.Services/Register", new Rule(Needs.WRITE, registration(id)));
        rules.put(
                "althing.v1.Services/Deregister",
                new Rule(
                        Needs.WRITE,
                        DeregisterInstanceRequest.newBuilder().setId(id).build()));
        rules.put(
                "althing.v1.Services/SetState",
                new Rule(
                        Needs.WRITE,
                        SetInstanceStateRequest.newBuilder()
                                .setId(id)
                                .setState(InstanceState.UP)
                                .build()));
        rules.put(
                "althing.v1.Services/ReportHealth",
                new Rule(
                        Needs.WRITE,
                        ReportHealthRequest.newBuilder()
                                .setId(id)
                                .setHealth(InstanceHealth.PASSING)
                                .build()));
        rules.put(
                "althing.v1.Services/Drain",
                new Rule(
                        Needs.WRITE, DrainInstanceRequest.newBuilder().setId(id).build()));
        rules.put(
                "althing.v1.Services/Adjust",
                new Rule(
                        Needs.WRITE,
                        AdjustInstanceRequest.newBuilder().setId(id).build()));
        rules.put("althing.v1.Services/ListNodes", new Rule(Needs.LOGIN, ListNodesRequest.getDefaultInstance()));
        rules.put("althing.v1.Datacenters/List", new Rule(Needs.LOGIN, ListDatacentersRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Datacenters/ReadRegistry", new Rule(Needs.LOGIN, ReadRegistryRequest.getDefaultInstance()));
        rules.put("althing.v1.Services/List", new Rule(Needs.LOGIN, ListServicesRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Services/ListInstances",
                new Rule(
                        Needs.READ,
                        ListInstancesRequest.newBuilder().setService("k").build()));
        rules.put(
                "althing.v1.Services/Subscribe",
                new Rule(
                        Needs.READ,
                        SubscribeRequest.newBuilder().setService("k").build()));
    }

    /// A namespace is authorised like keys with its path: see config.proto.
    private static void configRules(Map<String, Rule> rules) {
        ConfigNamespace id = ConfigNamespace.newBuilder()
                .setApplication("k")
                .setName("application")
                .build();
        Map<String, Message> writes = Map.ofEntries(
                Map.entry(
                        "Publish",
                        PublishConfigRequest.newBuilder()
                                .addConfigs(PublishedConfig.newBuilder()
                                        .setFile(ConfigFile.getDefaultInstance())
                                        .setNamespace(id))
                                .build()),
                Map.entry(
                        "Rollback",
                        RollbackConfigRequest.newBuilder()
                                .addConfigs(RolledBackConfig.newBuilder().setNamespace(id))
                                .build()),
                Map.entry(
                        "Remove",
                        RemoveConfigRequest.newBuilder().setNamespace(id).build()),
                Map.entry(
                        "StartCanary",
                        StartCanaryRequest.newBuilder()
                                .setFile(ConfigFile.getDefaultInstance())
                                .setRule(CanaryRule.getDefaultInstance())
                                .setNamespace(id)
                                .build()),
                Map.entry(
                        "ChangeCanary",
                        ChangeCanaryRequest.newBuilder()
                                .setRule(CanaryRule.getDefaultInstance())
                                .setNamespace(id)
                                .build()),
                Map.entry(
                        "EndCanary",
                        EndCanaryRequest.newBuilder()
                                .setPromote(false)
                                .setNamespace(id)
                                .build()),
                Map.entry(
                        "DeleteDraft",
                        DeleteDraftRequest.newBuilder().setNamespace(id).build()),
                Map.entry(
                        "ReviewDraft",
                        ReviewDraftRequest.newBuilder()
                                .setApprove(false)
                                .setNamespace(id)
                                .build()),
                Map.entry(
                        "ReleaseDraft",
                        ReleaseDraftRequest.newBuilder().setNamespace(id).build()),
                Map.entry(
                        "PutSettings",
                        PutNamespaceSettingsRequest.newBuilder()
                                .setSettings(NamespaceSettings.getDefaultInstance())
                                .setNamespace(id)
                                .build()));
        writes.forEach((call, request) -> rules.put("althing.v1.Configs/" + call, new Rule(Needs.WRITE, request)));
        configReadRules(rules, id);
    }

    private static void configReadRules(Map<String, Rule> rules, ConfigNamespace id) {
        var check = CheckConfigRequest.newBuilder().setNamespace(id).setFile(ConfigFile.getDefaultInstance());
        rules.put("althing.v1.Configs/Check", new Rule(Needs.WRITE, check.build()));
        rules.put(
                "althing.v1.Configs/SaveDraft",
                new Rule(
                        Needs.READ_AND_WRITE,
                        SaveDraftRequest.newBuilder()
                                .setFile(ConfigFile.getDefaultInstance())
                                .setNamespace(id)
                                .build()));
        rules.put(
                "althing.v1.Configs/Report",
                new Rule(
                        Needs.READ,
                        ReportConfigRequest.newBuilder()
                                .addReleases(ReportedRelease.newBuilder()
                                        .setSource(ConfigSource.newBuilder().setNamespace(id)))
                                .build()));
        rules.put(
                "althing.v1.Configs/Get",
                new Rule(
                        Needs.READ,
                        GetConfigRequest.newBuilder().setNamespace(id).build()));
        rules.put(
                "althing.v1.Configs/Watch",
                new Rule(
                        Needs.READ,
                        WatchConfigRequest.newBuilder()
                                .addAdd(WatchedConfig.newBuilder().setNamespace(id))
                                .build()));
        rules.put("althing.v1.Configs/List", new Rule(Needs.LOGIN, ListNamespacesRequest.getDefaultInstance()));
        rules.put("althing.v1.Configs/Search", new Rule(Needs.LOGIN, SearchConfigsRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Configs/ListEnvironments",
                new Rule(Needs.LOGIN, ListEnvironmentsRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Configs/Describe",
                new Rule(
                        Needs.READ,
                        DescribeNamespaceRequest.newBuilder().setNamespace(id).build()));
        rules.put(
                "althing.v1.Configs/History",
                new Rule(
                        Needs.READ,
                        ConfigHistoryRequest.newBuilder().setNamespace(id).build()));
    }

    private static void transactionRules(Map<String, Rule> rules) {
        var branch = BranchSpec.newBuilder().setName("k");
        Map.of(
                        "Begin",
                        beginOf("k2"),
                        "AddBranch",
                        AddBranchRequest.newBuilder()
                                .setId("k")
                                .setBranch(branch)
                                .build(),
                        "ReportTry",
                        ReportTryRequest.newBuilder()
                                .setDone(false)
                                .setId("k")
                                .setBranch("k")
                                .build(),
                        "Decide",
                        DecideTransactionRequest.newBuilder()
                                .setCommit(false)
                                .setId("k")
                                .build(),
                        "Retry",
                        RetryBranchRequest.newBuilder().setId("k").build(),
                        "Resolve",
                        ResolveBranchRequest.newBuilder()
                                .setId("k")
                                .setBranch("k")
                                .setReason("by hand")
                                .build(),
                        "EnterBarrier",
                        EnterBarrierRequest.newBuilder()
                                .setUndo(false)
                                .setId("k")
                                .setBranch("k")
                                .setAction("try")
                                .build(),
                        "Participate",
                        ParticipateRequest.newBuilder().setParticipant("k").build())
                .forEach((method, request) ->
                        rules.put("althing.v1.Transactions/" + method, new Rule(Needs.WRITE, request)));
        rules.put(
                "althing.v1.Transactions/Get",
                new Rule(
                        Needs.READ,
                        GetTransactionRequest.newBuilder().setId("k").build()));
        rules.put(
                "althing.v1.Transactions/AwaitAny",
                new Rule(
                        Needs.READ,
                        AwaitTransactionsRequest.newBuilder().addIds("k").build()));
        // Each change of a batch is refused alone; see TransactionsServiceTest.
        rules.put("althing.v1.Transactions/Batch", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        rules.put("althing.v1.Transactions/CountOutcomes", new Rule(Needs.LOGIN, Empty.getDefaultInstance()));
        rules.put("althing.v1.Transactions/List", new Rule(Needs.LOGIN, ListTransactionsRequest.getDefaultInstance()));
    }

    private static void messagingRules(Map<String, Rule> rules) {
        Map.of(
                        "SaveTopic",
                        SaveTopicRequest.newBuilder()
                                .setTopic(Topic.newBuilder().setName("k"))
                                .build(),
                        "DeleteTopic",
                        DeleteTopicRequest.newBuilder().setTopic("k").build(),
                        "SaveGroup",
                        SaveGroupRequest.newBuilder()
                                .setGroup(ConsumerGroup.newBuilder().setName("k"))
                                .build(),
                        "DeleteGroup",
                        DeleteGroupRequest.newBuilder().setGroup("k").build(),
                        "Publish",
                        publishTo("k"),
                        "Commit",
                        CommitRequest.newBuilder().addMessages(publishTo("k")).build())
                .forEach((method, request) ->
                        rules.put("althing.v1.Messaging/" + method, new Rule(Needs.WRITE, request)));
        consumerRules(rules);
    }

    private static void consumerRules(Map<String, Rule> rules) {
        // To consume, a caller reads the topic and changes what its group has left of it.
        Map.of(
                        "Consume",
                        ConsumeRequest.newBuilder()
                                .setTopic("k")
                                .setGroup("k")
                                .setMoreMessages(1)
                                .setMoreBytes(1)
                                .build(),
                        "Take",
                        TakeRequest.newBuilder().setTopic("k").setGroup("k").build(),
                        "Settle",
                        SettleRequest.newBuilder()
                                .setTopic("k")
                                .setGroup("k")
                                .addSettle(Settlement.newBuilder().setOutcome(Settlement.Outcome.ACKNOWLEDGED))
                                .build(),
                        "Extend",
                        ExtendRequest.newBuilder()
                                .setTopic("k")
                                .setGroup("k")
                                .setHandle("1-0-0-1")
                                .build(),
                        "Seek",
                        SeekRequest.newBuilder()
                                .setTimeMillis(0)
                                .setTopic("k")
                                .setGroup("k")
                                .build(),
                        "ReplaySelected",
                        ReplaySelectedRequest.newBuilder()
                                .setTopic("k")
                                .setGroup("k")
                                .addOffsets(0)
                                .build(),
                        "DiscardDeadLetters",
                        DiscardDeadLettersRequest.newBuilder()
                                .setGroup("k")
                                .addOffsets(0)
                                .build(),
                        "ReplayDeadLetters",
                        ReplayDeadLettersRequest.newBuilder()
                                .setTopic("k")
                                .setGroup("k")
                                .build())
                .forEach((method, request) ->
                        rules.put("althing.v1.Messaging/" + method, new Rule(Needs.READ_AND_WRITE, request)));
        messageReadingRules(rules);
    }

    private static void messageReadingRules(Map<String, Rule> rules) {
        rules.put(
                "althing.v1.Messaging/Fetch",
                new Rule(Needs.READ, FetchRequest.newBuilder().setTopic("k").build()));
        rules.put(
                "althing.v1.Messaging/Find",
                new Rule(
                        Needs.READ,
                        FindMessagesRequest.newBuilder().setTopic("k").build()));
        rules.put(
                "althing.v1.Messaging/ListScheduled",
                new Rule(
                        Needs.READ,
                        ListScheduledRequest.newBuilder().setTopic("k").build()));
        rules.put(
                "althing.v1.Messaging/Trace",
                new Rule(
                        Needs.READ,
                        TraceMessageRequest.newBuilder().setTopic("k").build()));
        // Needs the permission to send to the topic of the message; here there is none.
        rules.put(
                "althing.v1.Messaging/CancelScheduled",
                new Rule(Needs.LOGIN, CancelScheduledRequest.getDefaultInstance()));
        rules.put("althing.v1.Messaging/ListTopics", new Rule(Needs.LOGIN, ListTopicsRequest.getDefaultInstance()));
        rules.put("althing.v1.Messaging/ListGroups", new Rule(Needs.LOGIN, ListGroupsRequest.getDefaultInstance()));
    }

    private static PublishRequest publishTo(String topic) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .addMessages(TopicMessage.getDefaultInstance())
                .build();
    }

    private static BeginTransactionRequest beginOf(String id) {
        return BeginTransactionRequest.newBuilder()
                .setId(id)
                .setKind(TransactionKind.TCC)
                .setApplication("k")
                .addBranches(BranchSpec.newBuilder().setName("k"))
                .build();
    }

    private static void counterRules(Map<String, Rule> rules, Claimant claimant) {
        rules.put("althing.v1.Counters/List", new Rule(Needs.LOGIN, ListCountersRequest.getDefaultInstance()));
        rules.put(
                "althing.v1.Counters/Change",
                new Rule(
                        Needs.WRITE,
                        ChangeCounterRequest.newBuilder()
                                .setChange(CounterChange.ADD)
                                .setName("k")
                                .setRequest(1)
                                .build()));
        rules.put(
                "althing.v1.Counters/Get",
                new Rule(Needs.READ, GetCounterRequest.newBuilder().setName("k").build()));
        rules.put(
                "althing.v1.Counters/Await",
                new Rule(
                        Needs.READ,
                        AwaitCounterRequest.newBuilder().setName("k").build()));
        rules.put(
                "althing.v1.RateLimits/Take",
                new Rule(
                        Needs.WRITE,
                        TakePermitsRequest.newBuilder()
                                .setName("k")
                                .setPermits(5)
                                .setPeriodMillis(1_000)
                                .setWanted(1)
                                .build()));
        rules.put(
                "althing.v1.WorkerNumbers/Take",
                new Rule(
                        Needs.WRITE,
                        TakeWorkerRequest.newBuilder()
                                .setClaimant(claimant)
                                .setPool("k")
                                .setLimit(4)
                                .build()));
        rules.put(
                "althing.v1.WorkerNumbers/Reserve",
                new Rule(
                        Needs.WRITE,
                        ReserveWorkerRequest.newBuilder()
                                .setClaimant(claimant)
                                .setPool("k")
                                .build()));
    }

    @RegisterExtension
    final NativeFixture fixture = new NativeFixture(
            new EtcdOptions("3.6.14", 1_572_864, 128, 1, Duration.ofMinutes(10), 0), TestOptions.DEFAULT);

    /// The state hash of the member when it was prepared.
    private OptionalLong preparedHash = OptionalLong.empty();

    private boolean hasOnlyRead;

    private static boolean isAllowed(Caller caller, Needs needs) {
        return switch (needs) {
            case NOTHING -> true;
            case LOGIN -> caller != Caller.ANONYMOUS;
            case READ -> caller == Caller.READER || caller == Caller.ROOT;
            case WRITE -> caller == Caller.WRITER || caller == Caller.ROOT;
            // Both permissions would be enough, but only root has them here.
            case READ_AND_WRITE, ROOT -> caller == Caller.ROOT;
        };
    }

    private void prepare() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(fixture.channel());
        for (Caller caller : Caller.values()) {
            if (caller != Caller.ANONYMOUS) {
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName(name(caller))
                        .setPassword("p")
                        .build());
            }
        }
        grant(auth, Caller.READER, Permission.Type.READ);
        grant(auth, Caller.WRITER, Permission.Type.WRITE);
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        fixture.leases()
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(60).setID(LEASE).build());
        fixture.kv()
                .put(PutRequest.newBuilder().setKey(bytes("k")).setLease(LEASE).build());
        fixture.put("ko/1", "candidate");
        ServicesGrpc.newBlockingStub(fixture.channel())
                .register(registration(InstanceId.newBuilder().setName("1").build()));
        TransactionsGrpc.newBlockingStub(fixture.channel()).begin(beginOf("k"));
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static void grant(AuthGrpc.AuthBlockingStub auth, Caller caller, Permission.Type type) {
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name(caller)).build());
        for (String prefix : List.of(
                "",
                "service/",
                "config/default/",
                "config-draft/default/",
                "config-review/default/",
                "config-settings/default/",
                "stacks/state/",
                "stacks/admin/",
                "stacks/approve/",
                "topic/",
                "topic-settings/",
                "consumer-group/",
                "shards/keys/",
                "redis/keys/",
                "transaction/",
                "transaction-worker/")) {
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(name(caller))
                    .setPerm(Permission.newBuilder()
                            .setPermType(type)
                            .setKey(bytes(prefix + "k"))
                            .setRangeEnd(bytes(prefix + "l")))
                    .build());
        }
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(name(caller))
                .setPerm(Permission.newBuilder().setPermType(type).setKey(bytes("task-workers")))
                .build());
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(name(caller))
                .setPerm(Permission.newBuilder().setPermType(type).setKey(bytes("shards/transactions")))
                .build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name(caller))
                .setRole(name(caller))
                .build());
    }

    private static String name(Caller caller) {
        return caller.name().toLowerCase(Locale.ROOT);
    }

    @TestFactory
    Stream<DynamicTest> everyMethodForEveryUser() {
        List<MethodDescriptor<?, ?>> served = new ArrayList<>();
        try (SoloMember member = new SoloMember();
                ProtocolContext protocols = new ProtocolContext(member, ProtocolOptions.DEFAULT);
                EtcdProtocol etcd = new EtcdProtocol(protocols, EtcdOptions.DEFAULT, member.temporary);
                Protocol own = NativeFixture.start(protocols)) {
            Stream.concat(etcd.services().stream(), own.services().stream())
                    .forEach(service -> service.getMethods().stream()
                            .map(ServerMethodDefinition::getMethodDescriptor)
                            .forEach(served::add));
        }
        return served.stream()
                .map(method -> DynamicTest.dynamicTest(method.getFullMethodName(), () -> callAsEveryUser(method)));
    }

    private OptionalLong stateHash() {
        return OptionalLong.of(fixture.member().store().stateHash());
    }

    private void callAsEveryUser(MethodDescriptor<?, ?> method) throws Exception {
        Rule rule = RULES.get(method.getFullMethodName());
        assertThat(rule).as("a rule for %s", method.getFullMethodName()).isNotNull();
        if (method.getFullMethodName().startsWith("althing.")) {
            assertDeclared(method, rule.needs());
        }
        // All methods find the same state: after one that has changed it, the next gets a new member.
        if (!hasOnlyRead && !preparedHash.equals(stateHash())) {
            fixture.afterEach(null);
            fixture.beforeEach(null);
            prepare();
            preparedHash = stateHash();
        }
        hasOnlyRead = rule.needs().compareTo(Needs.READ) <= 0;
        for (Caller caller : Caller.values()) {
            String error = call(method, rule.request(), caller);
            if (isAllowed(caller, rule.needs())) {
                assertThat(error)
                        .as("%s", caller)
                        .doesNotContain("permission denied")
                        .doesNotContain("name is empty");
            } else {
                assertThat(error)
                        .as("%s", caller)
                        .contains(
                                caller == Caller.ANONYMOUS
                                        ? "etcdserver: user name is empty"
                                        : "etcdserver: permission denied");
            }
        }
    }

    /// The `.proto` file, and so the OpenAPI document, names the permission that the method really
    /// needs.
    private static void assertDeclared(MethodDescriptor<?, ?> method, Needs needs) {
        MethodPolicy policy = ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
                .getMethodDescriptor()
                .getOptions()
                .getExtension(Options.method);
        Needs declared = switch (policy.getAccess()) {
            case USER -> Needs.LOGIN;
            case READ -> Needs.READ;
            case WRITE -> Needs.WRITE;
            case READ_WRITE -> Needs.READ_AND_WRITE;
            case ROOT -> Needs.ROOT;
            case UNDECLARED, UNRECOGNIZED -> Needs.NOTHING;
        };
        if (Set.of("althing/audit/", "the prefix /").contains(policy.getKeys())
                || method.getFullMethodName().matches(".*\\.(Teams/Get|Roles/Get|Roles/Grant)")) {
            // Only root has these keys here, and no user is in a team.
            declared = Needs.ROOT;
        } else if (method.getFullMethodName().endsWith("/CancelScheduled")) {
            declared = Needs.LOGIN;
        }
        assertThat(declared).isEqualTo(needs);
    }

    /// Returns the error of the call; empty if there was a response.
    private <Q, A> String call(MethodDescriptor<Q, A> method, Message request, Caller caller) throws Exception {
        Metadata headers = new Metadata();
        if (caller != Caller.ANONYMOUS) {
            headers.put(
                    Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                    AuthGrpc.newBlockingStub(fixture.channel())
                            .authenticate(AuthenticateRequest.newBuilder()
                                    .setName(name(caller))
                                    .setPassword("p")
                                    .build())
                            .getToken());
        }
        CompletableFuture<String> outcome = new CompletableFuture<>();
        ClientCall<Q, A> call = fixture.channel().newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<A>() {
                    @Override
                    public void onMessage(A response) {
                        // The served method joins watch responses in a list.
                        Object first = response instanceof List<?> joined ? joined.getFirst() : response;
                        outcome.complete(first instanceof WatchResponse watch ? watch.getCancelReason() : "");
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(status.isOk() ? "" : String.valueOf(status.getDescription()));
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(method.parseRequest(request.toByteString().newInput()));
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        try {
            return outcome.get(60, TimeUnit.SECONDS);
        } finally {
            call.cancel("enough", null);
        }
    }
}
