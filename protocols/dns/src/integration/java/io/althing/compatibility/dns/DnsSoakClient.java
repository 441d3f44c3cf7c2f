package io.althing.compatibility.dns;

import static io.althing.testkit.soak.SoakSession.check;

import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.directory.InitialDirContext;

/// Resolves a service with the JDK's DNS client. Each session registers a new service.
public final class DnsSoakClient implements SoakClient {
    @Override
    @SuppressWarnings("JdkObsolete") // JNDI takes its settings as a Hashtable.
    public void run(SoakSession session) throws Exception {
        try (Althing althing = session.connect()) {
            althing.services()
                    .register(InstanceOptions.of(session.name(), "10.0.0.1", 80))
                    .started()
                    .await();
            // A member answers from its own state, so it must have applied the registration.
            try (Althing atMember = session.connect(List.of("http://" + session.address("listen-client-urls")))) {
                atMember.kv().get("any").await();
            }
            var resolver = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    "dns://" + session.address("dns-listen-udp"))));
            String host = session.name() + ".service.consul";
            session.rounds(_ -> check(
                    resolver.getAttributes(host, new String[] {"A"}).get("A").get(), "10.0.0.1"));
            resolver.close();
        }
    }
}
