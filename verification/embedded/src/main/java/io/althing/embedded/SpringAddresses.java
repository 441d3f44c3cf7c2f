package io.althing.embedded;

import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/// Supplies the addresses of a cluster to Spring, in place of those in the application's own files.
final class SpringAddresses {
    private static final String NAME = "embeddedAlthing";
    private static final String RETAINED = "spring.cloud.refresh.additional-property-sources-to-retain";

    /// The settings of the test that runs on this thread. [SpringTestSupport] sets them, because Spring
    /// Boot's listeners do not know the test for which an application starts.
    static final ThreadLocal<ClusterSettings> OF_CURRENT_TEST = new ThreadLocal<>();

    private SpringAddresses() {}

    /// Gives the addresses the highest precedence in an environment. It may be called again.
    static void addTo(ConfigurableEnvironment environment, ClusterSettings settings) {
        Map<String, Object> properties =
                new HashMap<>(SharedClusters.OF_JVM.get(settings).springProperties());
        // A URL has precedence over a host, so the application would otherwise use its real Redis.
        // The URL names only the first member. Failover still works, because Spring Boot prefers Sentinel to a URL.
        for (String prefix : new String[] {"spring.redis.", "spring.data.redis."}) {
            if (environment.containsProperty(prefix + "url") && properties.containsKey(prefix + "host")) {
                properties.put(
                        prefix + "url",
                        "redis://" + properties.get(prefix + "host") + ":" + properties.get(prefix + "port"));
            }
        }
        replaceSeataClusters(environment, properties);
        // For a refresh, Spring Cloud builds a new environment, which Seata then keeps using.
        String retained = environment.getProperty(RETAINED, "");
        properties.put(RETAINED, retained.contains(NAME) ? retained : (NAME + "," + retained).replaceFirst(",$", ""));
        environment.getPropertySources().addFirst(new MapPropertySource(NAME, properties));
    }

    /// An application can give its Seata clusters any names, so this replaces each list that it has.
    private static void replaceSeataClusters(ConfigurableEnvironment environment, Map<String, Object> properties) {
        Object addresses = properties.get(SpringProperties.SEATA_CLUSTERS + "default");
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (addresses != null && source instanceof EnumerablePropertySource) {
                for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                    if (name.startsWith(SpringProperties.SEATA_CLUSTERS)) {
                        properties.put(name, addresses);
                    }
                }
            }
        }
    }
}
