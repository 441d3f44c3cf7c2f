package io.althing.platform.nativeapi;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The built-in protocol module of the native API. It starts all features, and its settings are the
/// settings of all features together.
public final class NativeModule implements ProtocolModule {
    @Override
    public String name() {
        return "native";
    }

    @Override
    public boolean isBuiltIn() {
        return true;
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return Features.installed().stream()
                .flatMap(feature -> feature.settings().stream())
                .toList();
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        List<RunningFeature> started = new ArrayList<>();
        Protocol protocol;
        try {
            for (Feature feature : Features.installed()) {
                started.add(feature.start(context, settings));
            }
            protocol = new NativeProtocol(context, List.copyOf(started));
        } catch (IOException | IllegalArgumentException e) {
            started.reversed().forEach(RunningFeature::close);
            throw e instanceof IOException failure ? failure : new IOException(e.getMessage(), e);
        }
        Features.installed().forEach(feature -> context.controllers().start(feature.name(), feature.controllers()));
        return protocol;
    }
}
