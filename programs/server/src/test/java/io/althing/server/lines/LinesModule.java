package io.althing.server.lines;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.util.List;

/// A protocol for tests, and an example for new ones: requests and responses are lines.
public final class LinesModule implements ProtocolModule {
    public static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 7079, "where clients of lines connect");
    public static final ProtocolSetting<List<ListenUrl>> LISTEN_UDP =
            ProtocolSetting.udp("listen-udp", 7079, "where lines are echoed");
    public static final ProtocolSetting<List<ListenUrl>> LISTEN_HTTP =
            ProtocolSetting.tcp("listen-http", 7080, "where lines are read with HTTP");
    public static final ProtocolSetting<Integer> LENGTH_MAX =
            ProtocolSetting.number("length-max", 80, 10, 1000, "most characters of a line");
    public static final ProtocolSetting<String> PATH =
            new ProtocolSetting<>("path", "/lines", "where the client port serves lines", path -> path);

    @Override
    public String name() {
        return "lines";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, LISTEN_UDP, LISTEN_HTTP, LENGTH_MAX, PATH);
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        return new LinesProtocol(context, settings.get(LENGTH_MAX), settings.get(PATH));
    }
}
