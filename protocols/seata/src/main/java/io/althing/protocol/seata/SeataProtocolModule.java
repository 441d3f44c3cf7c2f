package io.althing.protocol.seata;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.address.AddressSettings;
import io.althing.platform.address.Addresses;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.protocol.seata.discovery.Coordinator;
import io.althing.protocol.seata.discovery.Registry;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Declares the name, the settings and the port of the Seata protocol, and starts the protocol.
public final class SeataProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 8091, "where Seata's clients connect");
    static final ProtocolSetting<Set<Registry>> REGISTRIES = new ProtocolSetting<>(
            "registries",
            "",
            "where this member registers itself as a coordinator: nacos, consul, zk, etcd3, comma-separated",
            Registry::parse);
    static final ProtocolSetting<String> CLUSTER = new ProtocolSetting<>(
            "cluster",
            "default",
            "cluster in those registries, to which clients map their transaction group",
            Coordinator::parseCluster);
    static final ProtocolSetting<List<String>> NACOS_SERVICES = new ProtocolSetting<>(
            "nacos-services",
            "public@@SEATA_GROUP@@seata-server,public@@DEFAULT_GROUP@@seata-server",
            "services in Nacos' registry, as NAMESPACE@@GROUP@@NAME, comma-separated",
            Coordinator::parseServices);
    static final ProtocolSetting<String> ADVERTISE_ADDRESS = AddressSettings.ownAddress(
            "advertise-address", "host:port in the registries for all clients, in place of --advertise");

    @Override
    public String name() {
        return "seata";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, REGISTRIES, CLUSTER, NACOS_SERVICES, ADVERTISE_ADDRESS);
    }

    @Override
    public Map<ProtocolSetting<?>, ProtocolSetting<?>> prerequisites() {
        return Map.of(CLUSTER, REGISTRIES, NACOS_SERVICES, REGISTRIES, ADVERTISE_ADDRESS, REGISTRIES);
    }

    @Override
    public List<ProtocolPort> ports() {
        return List.of(ProtocolPort.of(LISTEN_URLS)
                .withHint("grouplist=", "", ";")
                .withVariable("SEATA_GROUPLIST", "", ";")
                .withOwnAddress(ADVERTISE_ADDRESS));
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Begin application-id with {team}-, and log in with a certificate. For AT mode, root "
                        + "must grant transaction-resource/JDBC-URL.")
                .reserve("seata");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        var coordinator = new Coordinator(
                settings.get(REGISTRIES),
                settings.get(CLUSTER),
                settings.get(NACOS_SERVICES),
                Addresses.of(context).otherPort("seata"));
        return new SeataProtocol(context, coordinator);
    }
}
