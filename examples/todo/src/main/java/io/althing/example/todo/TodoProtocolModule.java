package io.althing.example.todo;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

public final class TodoProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 7600, "where clients of the to-do list connect");
    static final ProtocolSetting<Integer> LINE_MAX =
            ProtocolSetting.number("line-max", 200, 20, 10_000, "most bytes of a request");

    @Override
    public String name() {
        return "todo";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, LINE_MAX);
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        return new TodoProtocol(context, settings.get(LINE_MAX), new LongAdder());
    }
}
