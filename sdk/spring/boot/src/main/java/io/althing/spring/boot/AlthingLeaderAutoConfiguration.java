package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.coordination.Locks;
import io.althing.spring.leader.CandidateOptions;
import io.althing.spring.leader.LeaderElections;
import io.althing.spring.leader.LeaderMethods;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/// Configures leader elections. It is active even if the client is disabled, because otherwise
/// methods with `@Leader` would then run in every process.
@AutoConfiguration(after = AlthingAutoConfiguration.class)
@EnableConfigurationProperties(AlthingProperties.class)
public final class AlthingLeaderAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    LeaderElections leaderElections(
            ObjectProvider<Althing> althing,
            AlthingProperties properties,
            Environment environment,
            ApplicationEventPublisher events) {
        SessionLabel sessionLabel = new SessionLabel(properties, environment);
        LeaderElections elections = new LeaderElections(
                properties.leader().enabled() ? locks(althing) : null,
                name -> candidacy(properties.elections().get(name), sessionLabel.own()),
                properties.leader().drainTimeout(),
                events::publishEvent);
        properties.elections().keySet().forEach(elections::stand);
        return elections;
    }

    private static @Nullable Locks locks(ObjectProvider<Althing> althing) {
        Althing known = althing.getIfAvailable();
        return known == null ? null : known.locks();
    }

    private static CandidateOptions candidacy(AlthingProperties.@Nullable Election configured, String label) {
        if (configured == null) {
            return new CandidateOptions(true, 0, label);
        }
        String value = configured.value();
        return new CandidateOptions(configured.enabled(), configured.priority(), value == null ? label : value);
    }

    /// Static, so that this configuration is not created before other bean post-processors.
    @Bean
    static LeaderMethods leaderMethods(ObjectProvider<LeaderElections> elections) {
        return new LeaderMethods(elections::getObject);
    }
}
