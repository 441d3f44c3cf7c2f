package io.althing.example.demo.client;

import com.ecwid.consul.ConsulException;
import com.ecwid.consul.v1.ConsistencyMode;
import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.kv.model.GetValue;
import io.althing.example.demo.scene.KeysScene;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads and writes Consul's keys with `consul-api`. That library accepts only one address, usually
/// a local agent, so this class switches to the next member after a failure.
public final class ConsulApiKeys implements KeysScene.KeyClient {
    private final Deque<ConsulClient> members = new ArrayDeque<>();

    public ConsulApiKeys(List<String> addresses) {
        for (String address : addresses) {
            URI uri = URI.create("http://" + address);
            members.add(new ConsulClient(uri.getHost(), uri.getPort()));
        }
    }

    @Override
    public void put(String key, String value) {
        call(consul -> consul.setKVValue(key, value));
    }

    @Override
    public Optional<String> get(String key) {
        var consistent = new QueryParams(ConsistencyMode.CONSISTENT);
        return Optional.ofNullable(
                        call(consul -> consul.getKVValue(key, consistent)).getValue())
                .map(GetValue::getDecodedValue);
    }

    private <T> T call(Function<ConsulClient, T> request) {
        try {
            return request.apply(members.getFirst());
        } catch (ConsulException e) {
            members.addLast(members.removeFirst());
            throw e;
        }
    }
}
