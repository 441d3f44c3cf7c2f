package io.althing.compatibility.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import java.util.Hashtable;
import java.util.Map;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class DnsRestartTest {
    @Test
    @SuppressWarnings("JdkObsolete") // JNDI takes its settings as a Hashtable.
    void noQueryOfTheJdkFailsInARollingRestart() throws Exception {
        try (var members = RestartingCluster.start("dns");
                Althing althing = members.cluster().connect()) {
            TestCluster cluster = members.cluster();
            althing.services().register(InstanceOptions.of("web", "10.0.0.1", 80));
            for (int member = 0; member < cluster.size(); member++) {
                // A member answers from its own state, so it must have applied the registration.
                try (Althing atMember = Althing.connect(cluster.endpoint(member).toString())) {
                    atMember.kv().get("any").await();
                }
            }
            var resolver = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    members.addresses("dns").stream()
                            .map(each -> "dns://" + each)
                            .collect(Collectors.joining(" ")))));
            new RestartLoad(
                            "JNDI",
                            _ -> assertThat(resolver.getAttributes("web.service.consul", new String[] {"A"})
                                            .get("A")
                                            .get())
                                    .isEqualTo("10.0.0.1"))
                    .during(members::step)
                    .requireNoFailure();
            resolver.close();
        }
    }
}
