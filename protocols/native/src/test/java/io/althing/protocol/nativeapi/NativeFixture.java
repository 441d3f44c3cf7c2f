package io.althing.protocol.nativeapi;

import io.althing.api.v1.Claimant;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.SessionsGrpc;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.TargetNetworks;
import io.althing.protocol.etcd.EtcdOptions;
import io.althing.protocol.etcd.GrpcFixture;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The native services and etcd's over one member on a free port.
final class NativeFixture extends GrpcFixture {
    private NativeProtocol protocol;

    NativeFixture() {}

    NativeFixture(EtcdOptions options, ProtocolOptions protocolOptions) {
        super(options, protocolOptions);
    }

    @Override
    protected List<ServerServiceDefinition> moreServices(ProtocolContext protocols) {
        var defaults = NativeOptions.DEFAULT;
        var options = new NativeOptions(
                defaults.healthCheckNetworks(),
                TargetNetworks.parse("127.0.0.1"),
                defaults.transactionRetention(),
                defaults.znodeCleanupInterval());
        protocol = new NativeProtocol(protocols, options);
        return protocol.services();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        protocol.close();
        super.afterEach(context);
    }

    SessionsGrpc.SessionsBlockingStub sessions() {
        return SessionsGrpc.newBlockingStub(channel());
    }

    LocksGrpc.LocksBlockingStub locks() {
        return LocksGrpc.newBlockingStub(channel());
    }

    long openSession() {
        return sessions().open(OpenSessionRequest.getDefaultInstance()).getSession();
    }

    static Claimant claimant(long session) {
        return Claimant.newBuilder().setSession(session).setOwner("main").build();
    }
}
