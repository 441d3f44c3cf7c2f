package io.althing.platform.nativeapi;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.sso.SingleSignOn;
import io.althing.platform.team.TeamNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The built-in protocol module of the native API. It starts all features, and its settings are the
/// settings of single sign-on and of all features together.
public final class NativeModule implements ProtocolModule {
    private static final System.Logger LOG = System.getLogger(NativeModule.class.getName());

    private static final ProtocolSetting<Boolean> CONTROLLERS = ProtocolSetting.flag(
            "controllers", true, "do background work and call other systems; false for inspecting a restored copy");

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
        return Stream.concat(
                        Stream.concat(Stream.of(CONTROLLERS), SingleSignOn.SETTINGS.stream()),
                        Features.installed().stream().flatMap(feature -> feature.settings().stream()))
                .toList();
    }

    @Override
    public Map<ProtocolSetting<?>, ProtocolSetting<?>> prerequisites() {
        return SingleSignOn.PREREQUISITES;
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Log in as a user of the team, and use the names of the features.")
                .reserve("althing", "root", "anonymous");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        if (!settings.get(CONTROLLERS)) {
            context.controllers().disable();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=controllers_off note=\"this member does no background work, such as health checks and"
                            + " calls to participants; use --controllers=false only for a copy\"");
        }
        SingleSignOn singleSignOn = SingleSignOn.start(context, settings);
        List<RunningFeature> started = new ArrayList<>();
        Protocol protocol;
        try {
            for (Feature feature : Features.installed()) {
                started.add(feature.start(context, settings));
            }
            protocol = new NativeProtocol(context, List.copyOf(started), singleSignOn.routes());
        } catch (IOException | IllegalArgumentException e) {
            started.reversed().forEach(RunningFeature::close);
            throw e instanceof IOException failure ? failure : new IOException(e.getMessage(), e);
        }
        Features.installed().forEach(feature -> context.controllers().start(feature.name(), feature.controllers()));
        return protocol;
    }
}
