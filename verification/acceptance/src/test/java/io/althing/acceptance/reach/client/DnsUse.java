package io.althing.acceptance.reach.client;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Uses dnsjava's resolver, with every entrance as a name server.
public final class DnsUse implements ClientUse {
    @Override
    public void run(Target target, String value) throws Exception {
        List<Resolver> servers = new ArrayList<>();
        for (String address : target.addresses(8600)) {
            InetSocketAddress socket = Target.socket(address);
            if (socket.isUnresolved()) {
                // A stopped container has no name. A real resolver is given addresses, and skips one that is silent.
                continue;
            }
            var server = new SimpleResolver(socket);
            server.setTCP(target.client().equals("dns-tcp"));
            server.setTimeout(Duration.ofSeconds(2));
            servers.add(server);
        }
        var question = Record.newRecord(Name.fromString("consul."), Type.SOA, DClass.IN);
        Message response = new ExtendedResolver(servers).send(Message.newQuery(question));
        Target.expect(
                "NOERROR with 1 record",
                () -> Rcode.string(response.getRcode()) + " with "
                        + response.getSection(Section.ANSWER).size() + " record");
    }
}
