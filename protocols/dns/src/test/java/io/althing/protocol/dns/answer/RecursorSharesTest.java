package io.althing.protocol.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.TargetNetworks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.AbstractList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

class RecursorSharesTest {

    @Test
    @Timeout(120)
    void hangingQueriesOfOneAddressLeaveSlotsForAnother() throws Exception {
        Message query = Message.newQuery(Record.newRecord(Name.fromString("example.org."), Type.A, DClass.IN));
        byte[] asked = query.toWire();
        byte[] own = DnsResponder.begin(query, Rcode.REFUSED).toWire();
        var started = new Semaphore(0);
        var mayEnd = new CompletableFuture<Boolean>();
        // A silent recursor would free the slots after its timeout, so the queries hang in the list of recursors.
        var servers = new AbstractList<InetSocketAddress>() {
            @Override
            public InetSocketAddress get(int index) {
                started.release();
                mayEnd.join();
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }

            @Override
            public int size() {
                return 1;
            }
        };
        var recursors = new Recursors(servers, TargetNetworks.NONE, _ -> false);
        var flood = recursors.completion(asked, own, InetAddress.ofLiteral("127.0.0.2"), false);
        try {
            IntStream.range(0, 224).forEach(_ -> Thread.startVirtualThread(flood::get));
            started.acquire(224);
            byte[] refusal = CompletableFuture.supplyAsync(flood).get();
            assertThat(new Message(refusal).getRcode()).isEqualTo(Rcode.SERVFAIL);

            Thread.startVirtualThread(recursors.completion(asked, own, InetAddress.ofLiteral("127.0.0.3"), false)::get);
            started.acquire();
        } finally {
            mayEnd.complete(true);
        }
    }
}
