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
    static final ProtocolSetting<Boolean> CREATE_TOPICS = ProtocolSetting.flag(
            "create-topics", false, "whether a missing topic is created when a RocketMQ client uses it");

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, CREATE_TOPICS);
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        return new RocketMqProtocol(context, settings.get(CREATE_TOPICS));
    }
}
