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

    /// @param bundle Name of an SSL bundle, instead of files.
    /// @param authorities PEM file with the trusted certificate authorities. Those of the JDK by
    ///     default.
    /// @param certificate PEM file with the client certificate and its chain.
    /// @param key PEM file with the key of the client certificate, in PKCS#8, unencrypted.
    /// @param hostName Expected host name in members' certificates, instead of the endpoint's host.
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

    /// @param ttl The session is lost after this time without a heartbeat, in whole seconds.
    /// @param lockDelay How long its locks stay unavailable after it is lost, in whole seconds.
    /// @param label Shown to operators as the holder of locks. Application and process by default.
    public record Session(
            @DefaultValue("15s") Duration ttl,
            @DefaultValue("0s") Duration lockDelay,
            @Nullable String label) {
        public Session {
            require(ttl.toSeconds() >= 1, "althing.session.ttl", "must be at least 1s, not " + ttl);
            require(!lockDelay.isNegative(), "althing.session.lock-delay", "must not be negative: " + lockDelay);
        }
    }

    /// @param enabled Whether to create the registry, if Spring Integration is present.
    /// @param prefix Prefix of the names of its locks.
    public record LockRegistry(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("spring-integration/") String prefix) {}

    /// @param enabled Whether to create the provider, if ShedLock is present.
    /// @param prefix Prefix of the keys of its locks.
    public record Shedlock(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("shedlock/") String prefix) {}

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

    /// @param enabled Whether this process takes part in the election.
    /// @param priority Candidates with a higher priority are served first.
    /// @param value Published to observers while this process leads. The label of the session by
    ///     default.
    public record Election(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("0") int priority,
            @Nullable String value) {}

    /// @param enabled Whether to find services for Spring Cloud, if it is present.
    /// @param loadBalancer Whether Spring Cloud's load balancer chooses instances by weight and
    ///     zone.
    /// @param zone Zone of this process, whose instances are preferred.
    /// @param warmUp How long the calls to a new instance grow.
    /// @param snapshots Folder for the last known instances, for a start while the cluster is down.
    /// @param datacenters Other data centres whose instances are called while none is available here.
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

    /// @param enabled Whether to register this application when its web server has started.
    /// @param service Name of the service. That of the application by default.
    /// @param host Address at which others reach it. The first address that is not loopback by
    ///     default.
    /// @param port Port at which others reach it. That of the web server by default.
    /// @param weight Its share of the calls, compared with other instances.
    /// @param tags Tags of the instance.
    /// @param labels Labels of the instance, such as zone and version.
    /// @param healthPath Path for an HTTP health check by the cluster. No check by default.
    /// @param ttl The instance is removed after this time without a heartbeat, in whole seconds.
    /// @param drainTimeout How long a shutdown waits until all callers have left the instance.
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

    /// @param organisation Organisation of the imported namespaces.
    /// @param cluster Cluster of the imported namespaces.
    /// @param client Name of this instance for operators. That of the machine or container by
    ///     default.
    /// @param zone Zone of this process. Values of a cluster with this name are preferred.
    /// @param labels Canaries can be for certain labels.
    /// @param snapshots Folder for the last accepted values, for a start while the cluster is down.
    /// @param snapshotSecret Encrypts and signs the files in this folder. The password of the user
    ///     by default.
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

    /// @param application Name of this application in the cluster, the same in all instances. That
    ///     of the application by default.
    /// @param outbox Whether to create an outbox, which sends the messages of the table
    ///     althing_outbox.
    public record Transactions(
            @Nullable String application,
            @DefaultValue("false") boolean outbox) {}

    /// @param grace How long responses may be missing before health is down.
    /// @param timeout How long the indicator waits for a response.
    public record Health(
            @DefaultValue("30s") Duration grace,
            @DefaultValue("2s") Duration timeout) {
        public Health {
            require(!grace.isNegative(), "althing.health.grace", "must not be negative: " + grace);
            positive("althing.health.timeout", timeout);
        }
    }

    /// @param enabled Whether to measure the client's requests, if there is a meter registry.
    public record Metrics(@DefaultValue("true") boolean enabled) {}
}
