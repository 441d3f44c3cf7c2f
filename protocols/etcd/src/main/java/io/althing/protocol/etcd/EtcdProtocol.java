package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.RouteInterceptor;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.protocol.etcd.gateway.EtcdRoutes;
import io.althing.protocol.etcd.lock.EtcdElectionService;
import io.althing.protocol.etcd.lock.EtcdLockQueues;
import io.althing.protocol.etcd.lock.EtcdLockService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/// The running etcd v3 API of one member. It assembles etcd's gRPC services, their JSON routes, and
/// gRPC's health service.
public final class EtcdProtocol implements Protocol {
    private final ProtocolContext context;
    private final EtcdOptions options;
    private final SnapshotService snapshots;
    private final HealthStatusManager health = new HealthStatusManager();

    /// @param temporary the directory that holds snapshots while they are sent. Old snapshot files
    ///     in it are deleted
    public EtcdProtocol(ProtocolContext context, EtcdOptions options, Path temporary) {
        this.context = context;
        this.options = options;
        context.waitingCalls().register("etcd_line", context.member().metrics().lockQueueWaits);
        this.snapshots = new SnapshotService(context, temporary);
    }

    @Override
    public List<ServerServiceDefinition> services() {
        Member member = context.member();
        EtcdLockQueues lockQueues = new EtcdLockQueues(member, context.waitingCalls(), context.revocations());
        List<ServerServiceDefinition> services = List.of(
                new KvService(context, options).definition(),
                new EtcdLeaseService(member, context.arrivalOrder(), new RenewedKeys(member, context.cacheFirstReads()))
                        .definition(),
                new WatchService(context, options).definition(),
                ServerInterceptors.intercept(
                        new ClusterService(member, Addresses.of(context), options, InstantSource.system()),
                        new RouteInterceptor()),
                new MaintenanceService(context, options, snapshots).definition(),
                new AuthService(member, context.passwordHasher(), new EtcdLogins(context)).definition(),
                new EtcdLockService(member, lockQueues).bindService(),
                new EtcdElectionService(member, CallbackExecutor.on(context.watchExecutor()), lockQueues).bindService(),
                health.getHealthService().bindService());
        ClientVersionInterceptor clientVersion = new ClientVersionInterceptor();
        return context.intercept("etcd", services, new EtcdMethodPolicy()).stream()
                .map(BlockingDeletions::install)
                .map(service -> ServerInterceptors.intercept(service, clientVersion))
                .toList();
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        return new EtcdMethodPolicy().access();
    }

    @Override
    public List<JsonRoute> jsonRoutes() {
        return EtcdRoutes.withFormerPaths();
    }

    @Override
    public void close() {
        health.enterTerminalState();
        snapshots.close();
    }
}
