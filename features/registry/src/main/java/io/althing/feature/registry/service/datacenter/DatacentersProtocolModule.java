package io.althing.feature.registry.service.datacenter;

import io.althing.platform.Datacenters;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.io.IOException;
import java.util.List;

/// Copies the services of other data centres, and tells all protocols the name of this one.
public final class DatacentersProtocolModule implements ProtocolModule {
    static final ProtocolSetting<String> NAME = new ProtocolSetting<>(
            "datacenter",
            Datacenters.DEFAULT.local(),
            "name of this cluster's data centre, the same for all members",
            DatacenterOptions::parseName);

    static final ProtocolSetting<List<FollowedDatacenter>> FOLLOWED = new ProtocolSetting<>(
            "follow-datacenters",
            "",
            "other clusters whose services are copied, as name=url,name=url, or a YAML file with users and TLS",
            DatacenterOptions::parseFollowed);

    @Override
    public String name() {
        return "datacenters";
    }

    @Override
    public boolean isBuiltIn() {
        return true;
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(NAME, FOLLOWED);
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        var options = new DatacenterOptions(settings.get(NAME), settings.get(FOLLOWED));
        options.check(context.options().isPlaintextAllowed());
        context.provide(Datacenters.class, options.forProtocols());
        var followers = new DatacenterFollowers(context.member(), options);
        try {
            followers.start();
        } catch (IOException e) {
            followers.close();
            throw e;
        }
        return followers;
    }
}
