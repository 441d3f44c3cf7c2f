package io.althing.acceptance.usage.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Uses dnsjava's resolver.
public final class DnsActivity implements KnownActivity {
    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        var resolver = new SimpleResolver(new InetSocketAddress("127.0.0.1", player.port("dns")));
        resolver.setTCP(player.id().equals("dns-tcp"));
        resolver.setTimeout(Duration.ofMillis(Player.TIMEOUT_MILLIS));
        Player.repeat(READS, () -> resolver.send(query("shop-" + player.id() + ".service.consul.")));
        useAgain = () -> resolver.send(query("shop-" + player.id() + ".service.consul."));
        // A name outside of the served domains is refused.
        resolver.send(query("example.org."));
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private static Message query(String name) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
    }
}
