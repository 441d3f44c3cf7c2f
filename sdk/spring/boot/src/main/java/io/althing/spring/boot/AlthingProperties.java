package io.althing.spring.boot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/// The properties `althing.*`. docs/use/spring.md lists them.
///
/// @param enabled Whether to create a client.
/// @param endpoints Addresses of the members, one each: host:port, or https://host:port for TLS.
/// @param username User to log in with. No login by default.
/// @param password Password of the user. Sent over TLS or to loopback only.
/// @param allowPlaintextLogin Whether the password may be sent over unencrypted connections.
/// @param timeout Time limit of a request, all attempts included.
/// @param attemptTimeout Time limit for a member to respond to a read, before another one is tried.
/// @param maxAnswerSize Largest response that is accepted.
/// @param failFast Whether startup fails if no member responds within the start timeout.
/// @param startTimeout How long startup waits for a member to respond, if fail-fast is set.
/// @param ssl TLS configuration for endpoints that begin with https.
/// @param session Session in which locks are held.
/// @param lockRegistry Lock registry of Spring Integration.
/// @param shedlock Lock provider of ShedLock.
/// @param leader Settings of all elections.
/// @param elections Elections by name. Those named by an annotation need no entry here.
/// @param discovery Instances of services that this application calls.
/// @param registration Registration of this application, if Spring Cloud Commons is present.
/// @param config Configuration that spring.config.import=althing: reads.
/// @param transactions Transactions across services.
/// @param health Health indicator.
/// @param metrics Metrics of the client.
@ConfigurationProperties("althing")
public record AlthingProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("127.0.0.1:2379") List<String> endpoints,
        @Nullable String username,
        @Nullable String password,
        @DefaultValue("false") boolean allowPlaintextLogin,
        @DefaultValue("10s") Duration timeout,
        @DefaultValue("2s") Duration attemptTimeout,
        @DefaultValue("64MB") DataSize maxAnswerSize,
        @DefaultValue("false") boolean failFast,
        @DefaultValue("10s") Duration startTimeout,
        @DefaultValue Ssl ssl,
        @DefaultValue Session session,
        @DefaultValue LockRegistry lockRegistry,
        @DefaultValue Shedlock shedlock,
        @DefaultValue Leader leader,
        @DefaultValue Map<String, Election> elections,
        @DefaultValue Discovery discovery,
        @DefaultValue Registration registration,
        @DefaultValue Config config,
        @DefaultValue Transactions transactions,
        @DefaultValue Health health,
        @DefaultValue Metrics metrics) {
    public AlthingProperties {
        endpoints = List.copyOf(endpoints);
        elections = Map.copyOf(elections);
        require(!endpoints.isEmpty(), "althing.endpoints", "must name at least one member, such as 127.0.0.1:2379");
        require(username == null || password != null, "althing.password", "is missing: althing.username is set");
        require(password == null || username != null, "althing.username", "is missing: althing.password is set");
        positive("althing.timeout", timeout);
        positive("althing.attempt-timeout", attemptTimeout);
        positive("althing.start-timeout", startTimeout);
        boolean isSizeSane = maxAnswerSize.toBytes() > 0 && maxAnswerSize.toBytes() <= Integer.MAX_VALUE;
        require(isSizeSane, "althing.max-answer-size", "must be 1B to 2047MB, not " + maxAnswerSize);
    }

    private static void require(boolean condition, String property, String rule) {
        if (!condition) {
            throw new IllegalArgumentException(property + " " + rule);
        }
    }

    private static void positive(String property, Duration duration) {
        require(!duration.isNegative() && !duration.isZero(), property, "must be longer than zero, not " + duration);
    }

    /// Omits the password.
    @Override
    public String toString() {
        return "AlthingProperties[endpoints=" + endpoints + ", username=" + username + "]";
    }

    /// The properties `althing.ssl.*`, which configure TLS.
    ///
    /// @param bundle Name of an SSL bundle to use instead of PEM files.
    /// @param authorities PEM file with the trusted certificate authorities. By default, those of
    ///     the JDK are trusted.
    /// @param certificate PEM file with the client certificate and its chain.
    /// @param key PEM file with the client certificate's key, in unencrypted PKCS#8.
    /// @param hostName Host name to expect in the members' certificates, instead of the endpoint's
    ///     host.
    public record Ssl(
            @Nullable String bundle,
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String hostName) {
        public Ssl {
            require(certificate == null || key != null, "althing.ssl.key", "is missing: a certificate is set");
            require(key == null || certificate != null, "althing.ssl.certificate", "is missing: a key is set");
            require(
                    bundle == null || (authorities == null && certificate == null),
                    "althing.ssl.bundle",
                    "excludes althing.ssl.authorities, certificate and key: use either the bundle or the files");
        }
    }

    /// The properties `althing.session.*`, which configure the session that holds the locks.
    ///
    /// @param ttl Time without a heartbeat after which the session is lost, in whole seconds.
    /// @param lockDelay How long the session's locks stay unavailable after it is lost, in whole
    ///     seconds.
    /// @param label Text that operators see as the holder of locks. Defaults to the application's
    ///     name and process id.
    public record Session(
            @DefaultValue("15s") Duration ttl,
            @DefaultValue("0s") Duration lockDelay,
            @Nullable String label) {
        public Session {
            require(ttl.toSeconds() >= 1, "althing.session.ttl", "must be at least 1s, not " + ttl);
            require(!lockDelay.isNegative(), "althing.session.lock-delay", "must not be negative: " + lockDelay);
        }
    }

    /// The properties `althing.lock-registry.*`, for Spring Integration.
    ///
    /// @param enabled Whether to create the lock registry, if Spring Integration is present.
    /// @param prefix Prefix of the names of the registry's locks.
    public record LockRegistry(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("spring-integration/") String prefix) {}

    /// The properties `althing.shedlock.*`, for ShedLock.
    ///
    /// @param enabled Whether to create the lock provider, if ShedLock is present.
    /// @param prefix Prefix of the keys that store the provider's locks.
    public record Shedlock(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("shedlock/") String prefix) {}

    /// The properties `althing.leader.*`, which apply to all elections.
    ///
    /// @param enabled Whether this process takes part in elections. If not, it never leads.
    /// @param drainTimeout How long a resigning leader waits for its running methods before another
    ///     process may lead.
    public record Leader(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("20s") Duration drainTimeout) {
        public Leader {
            require(
                    !drainTimeout.isNegative(),
                    "althing.leader.drain-timeout",
                    "must not be negative:" + " " + drainTimeout);
        }
    }

    /// The properties `althing.elections.NAME.*`, which apply to one election.
    ///
    /// @param enabled Whether this process takes part in the election.
    /// @param priority Priority of this candidate. Waiting candidates with a higher priority are
    ///     elected first.
    /// @param value Value that observers see while this process leads. Defaults to the session's
    ///     label.
    public record Election(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("0") int priority,
            @Nullable String value) {}

    /// The properties `althing.discovery.*`, which control how this application finds services.
    ///
    /// @param enabled Whether to provide service discovery for Spring Cloud, if it is present.
    /// @param loadBalancer Whether Spring Cloud's load balancer chooses instances by weight and
    ///     zone.
    /// @param zone Zone of this process. Instances in the same zone are preferred.
    /// @param warmUp Time over which a new instance ramps up to its full share of calls.
    /// @param snapshots Folder in which the last known instances are saved, so that the application
    ///     can start while the cluster is down.
    /// @param datacenters Other data centres to fall back to while no local instance is available.
    public record Discovery(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("true") boolean loadBalancer,
            @DefaultValue("") String zone,
            @DefaultValue("10s") Duration warmUp,
            @Nullable Path snapshots,
            @DefaultValue List<String> datacenters) {
        public Discovery {
            require(!warmUp.isNegative(), "althing.discovery.warm-up", "must not be negative: " + warmUp);
        }
    }

    /// The properties `althing.registration.*`, which control how this application registers
    /// itself.
    ///
    /// @param enabled Whether to register this application when its web server has started.
    /// @param service Name of the service. Defaults to the application's name.
    /// @param host Address at which callers reach this instance. Defaults to the first address that
    ///     is not loopback.
    /// @param port Port at which callers reach this instance. Defaults to the web server's port.
    /// @param weight Share of the calls that this instance receives, relative to other instances.
    /// @param tags Tags of the instance.
    /// @param labels Labels of the instance, such as zone and version.
    /// @param healthPath Path for an HTTP health check by the cluster. By default there is no
    ///     check.
    /// @param ttl Time without a heartbeat after which the instance is removed, in whole seconds.
    /// @param drainTimeout How long a shutdown waits for all callers to stop using the instance.
    public record Registration(
            @DefaultValue("true") boolean enabled,
            @Nullable String service,
            @Nullable String host,
            @DefaultValue("0") int port,
            @DefaultValue("1") int weight,
            @DefaultValue List<String> tags,
            @DefaultValue Map<String, String> labels,
            @Nullable String healthPath,
            @DefaultValue("10s") Duration ttl,
            @DefaultValue("10s") Duration drainTimeout) {
        public Registration {
            tags = List.copyOf(tags);
            labels = Map.copyOf(labels);
            require(ttl.toSeconds() >= 1, "althing.registration.ttl", "must be at least 1s, not " + ttl);
            require(
                    !drainTimeout.isNegative(),
                    "althing.registration.drain-timeout",
                    "must not be negative: " + drainTimeout);
        }
    }

    /// The properties `althing.config.*`, which control imported configuration.
    ///
    /// @param organisation Organisation of the imported namespaces.
    /// @param cluster Cluster of the imported namespaces.
    /// @param client Name under which operators see this instance. Defaults to the host name.
    /// @param zone Zone of this process. Values of a cluster with this name take precedence.
    /// @param labels Labels by which a canary release can select this instance.
    /// @param snapshots Folder in which the last accepted values are saved, so that the application
    ///     can start while the cluster is down.
    /// @param snapshotSecret Secret that encrypts and signs the saved files. Defaults to the user's
    ///     password.
    public record Config(
            @DefaultValue("default") String organisation,
            @DefaultValue("default") String cluster,
            @Nullable String client,
            @DefaultValue("") String zone,
            @DefaultValue List<String> labels,
            @Nullable Path snapshots,
            @Nullable String snapshotSecret) {
        public Config {
            labels = List.copyOf(labels);
        }

        /// Omits the secret.
        @Override
        public String toString() {
            return "Config[organisation=" + organisation + ", cluster=" + cluster + ", snapshots=" + snapshots + "]";
        }
    }

    /// The properties `althing.transactions.*`, for transactions across services.
    ///
    /// @param application Name of this application in the cluster, which must be the same in all
    ///     instances. Defaults to spring.application.name.
    /// @param outbox Whether to create an outbox, which sends the messages in the table
    ///     althing_outbox.
    public record Transactions(
            @Nullable String application,
            @DefaultValue("false") boolean outbox) {}

    /// The properties `althing.health.*`, for the health indicator.
    ///
    /// @param grace How long the cluster may fail to respond before the status is down.
    /// @param timeout How long the indicator waits for a response.
    public record Health(
            @DefaultValue("30s") Duration grace,
            @DefaultValue("2s") Duration timeout) {
        public Health {
            require(!grace.isNegative(), "althing.health.grace", "must not be negative: " + grace);
            positive("althing.health.timeout", timeout);
        }
    }

    /// The properties `althing.metrics.*`.
    ///
    /// @param enabled Whether to measure the client's requests, if there is a meter registry.
    public record Metrics(@DefaultValue("true") boolean enabled) {}
}
