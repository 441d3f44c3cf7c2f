package io.althing.protocol.rocketmq;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.address.AddressSettings;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.protocol.rocketmq.classic.BrokerAddresses;
import java.util.List;
import java.util.Map;

/// Declares the name, the settings and the ports of the RocketMQ protocol, and starts it.
public final class RocketMqProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 8081, "where clients of RocketMQ 5 connect, with and without TLS");
    static final ProtocolSetting<List<ListenUrl>> CLASSIC_LISTEN_URLS = ProtocolSetting.tcp(
            "classic-listen-urls", 9876, "where classic clients connect: their name server and their broker");

    static final ProtocolSetting<String> BROKER_ADDRESS = AddressSettings.ownAddress(
            "broker-address", "host:port of the broker for all classic clients, in place of --advertise");

    static final ProtocolSetting<Map<String, ServerAddress>> ADVERTISED_ADDRESSES = AddressSettings.memberAddresses(
            "advertised-addresses",
            "NAME=host:port of all members for all classic clients, comma-separated, in place of --advertise");

    static final ProtocolSetting<Boolean> CREATE_TOPICS = ProtocolSetting.flag(
            "create-topics", false, "whether a missing topic is created when a RocketMQ client uses it");

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, CLASSIC_LISTEN_URLS, BROKER_ADDRESS, ADVERTISED_ADDRESSES, CREATE_TOPICS);
    }

    @Override
    public List<ProtocolPort> ports() {
        return List.of(
                ProtocolPort.of(LISTEN_URLS)
                        .withHint("gRPC endpoints ", "", ";")
                        .withVariable("ROCKETMQ_ENDPOINTS", "", ""),
                ProtocolPort.of(CLASSIC_LISTEN_URLS)
                        .withHint("namesrvAddr=", "", ";")
                        .withVariable("NAMESRV_ADDR", "", ";")
                        .named("namesrv")
                        .withMemberAddresses(ADVERTISED_ADDRESSES)
                        .withOwnAddress(BROKER_ADDRESS));
    }

    @Override
    public List<String> localFlags() {
        return List.of("--rocketmq-create-topics");
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Set the namespace {team}, and sign with the access key of a user of the team.");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        var addresses = new BrokerAddresses(context, settings.get(ADVERTISED_ADDRESSES));
        return new RocketMqProtocol(context, settings.get(CREATE_TOPICS), addresses);
    }
}
