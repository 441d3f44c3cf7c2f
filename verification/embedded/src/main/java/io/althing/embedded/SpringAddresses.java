package io.althing.embedded;

import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// Supplies the addresses of a cluster to Spring, in place of those in the application's own files.
final class SpringAddresses extends MapPropertySource {
    private static final String NAME = "embeddedAlthing";

    /// The settings of the test that runs on this thread. [SpringTestSupport] sets them, because Spring
    /// Boot's listeners do not know the test for which an application starts.
    static final ThreadLocal<ClusterSettings> OF_CURRENT_TEST = new ThreadLocal<>();

    private SpringAddresses(Map<String, Object> properties) {
        super(NAME, properties);
    }

    /// Gives the addresses the highest precedence in an environment. It may be called again.
    static void addTo(ConfigurableEnvironment environment, ClusterSettings settings) {
        Map<String, Object> properties =
                new HashMap<>(SharedClusters.get(settings).springProperties());
        // A URL has precedence over a host, so the application would otherwise use its real Redis.
        for (String prefix : new String[] {"spring.redis.", "spring.data.redis."}) {
            if (environment.containsProperty(prefix + "url") && properties.containsKey(prefix + "host")) {
                properties.put(
                        prefix + "url",
                        "redis://" + properties.get(prefix + "host") + ":" + properties.get(prefix + "port"));
            }
        }
        environment.getPropertySources().addFirst(new SpringAddresses(properties));
    }

    /// An application can give its Seata cluster any name.
    @Override
    public Object getProperty(String name) {
        boolean isSeataCluster = name.startsWith(SpringProperties.SEATA_CLUSTERS);
        return super.getProperty(isSeataCluster ? SpringProperties.SEATA_CLUSTERS + "default" : name);
    }
}
