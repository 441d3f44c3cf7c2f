package io.althing.protocol.rocketmq;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.util.List;

/// The name and the settings of the protocol.
public final class RocketMqProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 8081, "where clients of RocketMQ 5 connect, with and without TLS");
    static final ProtocolSetting<List<ListenUrl>> CLASSIC_LISTEN_URLS = ProtocolSetting.tcp(
            "classic-listen-urls", 9876, "where classic clients connect: their name server and their broker");

    static final ProtocolSetting<String> BROKER_ADDRESS = new ProtocolSetting<>(
            "broker-address",
            "",
            "host:port of the broker in the routes of classic clients; by default the address that they connect to",
            RocketMqProtocolModule::parseAddress);

    static final ProtocolSetting<Boolean> CREATE_TOPICS = ProtocolSetting.flag(
            "create-topics", false, "whether a missing topic is created when a RocketMQ client uses it");

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, CLASSIC_LISTEN_URLS, BROKER_ADDRESS, CREATE_TOPICS);
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        return new RocketMqProtocol(context, settings.get(CREATE_TOPICS), settings.get(BROKER_ADDRESS));
    }

    private static String parseAddress(String value) {
        if (!value.isEmpty() && !value.matches("([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}")) {
            throw new IllegalArgumentException("must be host:port, not \"" + value + "\"");
        }
        return value;
    }
}
