package io.althing.example.demo.client;

import io.althing.example.demo.scene.KeysScene;
import io.althing.example.demo.scene.Waiting;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Reads and writes keys through etcd's API with jetcd.
public final class JetcdKeys implements KeysScene.KeyClient {
    private final KV kv;

    public JetcdKeys(List<String> endpoints) {
        kv = Client.builder()
                .endpoints(endpoints.stream().map("http://"::concat).toArray(String[]::new))
                .loadBalancerPolicy("round_robin")
                .build()
                .getKVClient();
    }

    @Override
    public void put(String key, String value) throws Exception {
        await(kv.put(bytes(key), bytes(value)));
    }

    @Override
    public Optional<String> get(String key) throws Exception {
        return await(kv.get(bytes(key))).getKvs().stream()
                .findFirst()
                .map(found -> found.getValue().toString(StandardCharsets.UTF_8));
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static <T> T await(Future<T> response) throws Exception {
        return response.get(Waiting.CALL_LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
