package io.althing.acceptance.reach.client;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import java.net.URI;

/// Uses the client of Spring Cloud Consul, which accepts one address.
public final class ConsulUse implements ClientUse {
    private ConsulClient consul;

    @Override
    public void run(Target target, String value) throws Exception {
        if (consul == null) {
            URI url = URI.create(target.urls(8500, "/consul").getFirst());
            consul = new ConsulClient(ConsulRawClient.Builder.builder()
                    .setHost(url.getScheme() + "://" + url.getHost())
                    .setPort(url.getPort())
                    .setPath(url.getPath())
                    .build());
        }
        consul.setKVValue(target.name(), value);
        Target.expect(value, () -> consul.getKVValue(target.name()).getValue().getDecodedValue());
    }
}
