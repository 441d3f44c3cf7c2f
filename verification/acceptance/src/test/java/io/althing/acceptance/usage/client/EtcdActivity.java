package io.althing.acceptance.usage.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.concurrent.Callable;

/// Uses jetcd.
public final class EtcdActivity implements KnownActivity {
    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        Client etcd = Client.builder()
                .endpoints("http://" + player.address("client"))
                .user(bytes(player.user()))
                .password(bytes(Player.PASSWORD))
                .build();
        var keys = etcd.getKVClient();
        Player.repeat(
                WRITES, () -> keys.put(bytes("shop/etcd/data"), bytes("v")).get());
        Player.repeat(READS, () -> keys.get(bytes("shop/etcd/data")).get());
        etcd.getWatchClient().watch(bytes("shop/etcd/followed"), _ -> {});
        long lease = etcd.getLeaseClient().grant(600).get().getID();
        etcd.getLockClient().lock(bytes("shop/etcd/lock"), lease).get();
        long second = etcd.getLeaseClient().grant(600).get().getID();
        Player.inBackground(
                () -> etcd.getLockClient().lock(bytes("shop/etcd/lock"), second).get());
        useAgain = () -> keys.get(bytes("shop/etcd/data")).get();
        Player.expectRefusal(() -> keys.get(bytes("bank/secret")).get());
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
