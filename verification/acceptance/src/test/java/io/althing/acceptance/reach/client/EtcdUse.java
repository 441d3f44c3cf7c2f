package io.althing.acceptance.reach.client;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Uses jetcd. It also dials the list of members, which `etcdctl --cluster` and clients with
/// automatic synchronisation use.
public final class EtcdUse implements ClientUse {
    private @Nullable Client etcd;

    @Override
    public void run(Target target, String value) throws Exception {
        if (etcd == null) {
            var builder = Client.builder().endpoints(target.urls(2379, "").toArray(String[]::new));
            if (target.isHttpProxy()) {
                builder.sslContext(_ -> {}).authority(target.addresses(2379).getFirst());
            }
            String addresses = String.join(",", target.addresses(2379));
            if (addresses.contains("[")) {
                // From its endpoints, jetcd builds this URI without escaping the brackets.
                builder.target("ip:///" + addresses.replace("[", "%5B").replace("]", "%5D"));
            }
            etcd = builder.build();
        }
        var keys = etcd.getKVClient();
        var key = ByteSequence.from(target.name(), StandardCharsets.UTF_8);
        var bytes = ByteSequence.from(value, StandardCharsets.UTF_8);
        await(keys.put(key, bytes));
        Target.expect(bytes, () -> await(keys.get(key)).getKvs().getFirst().getValue());
        target.dial(
                await(etcd.getClusterClient().listMember()).getMembers().stream()
                        .flatMap(member -> member.getClientURIs().stream())
                        .map(url -> new InetSocketAddress(url.getHost(), url.getPort() < 0 ? 443 : url.getPort()))
                        .toList(),
                true);
    }

    private static <T> T await(CompletableFuture<T> response) throws Exception {
        return response.get(Target.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
