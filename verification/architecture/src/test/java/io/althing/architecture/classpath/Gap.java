package io.althing.architecture.classpath;

import io.althing.architecture.classpath.ClassPath.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Declares that a class path lacks some classes on purpose.
///
/// @param from our class that may refer to the missing classes, without `io.althing.`. The gap also
///     covers its nested classes.
/// @param to the beginnings of the names of the missing classes
record Gap(String from, List<String> to, String reason) {
    private static final String SERVER = "io.althing.backup. io.althing.journal. io.althing.node. io.althing.platform."
            + " io.althing.protocol.etcd. io.althing.server. io.althing.store.";
    private static final String CONDITIONAL = "Spring uses the class only if the application has this library";

    static final List<Gap> MICROMETER = of(
            "client.metrics.",
            "ConsumerMeters MicrometerMeter",
            "io.micrometer.",
            "only an application that has Micrometer uses these classes");

    private static final List<Gap> FRAMEWORKS_OF_EMBEDDED = of(
            "embedded.",
            "AlthingContainer ContainerRunner SpringAddresses SpringBootListener SpringTestSupport",
            "com.github.dockerjava. org.springframework. org.testcontainers.",
            "it is loaded only if the user's project has that library");

    static final List<Gap> EMBEDDED =
            join(FRAMEWORKS_OF_EMBEDDED, of("embedded.", "JUnitExtension", "org.junit.", "only JUnit loads it"));

    static final List<Gap> TEST_KIT = join(
            FRAMEWORKS_OF_EMBEDDED,
            MICROMETER,
            of("testkit.process.", "TestSlots", "org.junit.platform.", "only JUnit's launcher loads it"));

    static final List<Gap> CTL = join(
            of(
                    "server.",
                    "AlthingServer Prerequisites ServeFlags ctl.BackupCommands ctl.BackupDrill ctl.BackupSource"
                            + " ctl.FileCommands$ServeFlagParser ctl.FileCommands$StartedMember ctl.FlagCommand"
                            + " ctl.HistoryCommands ctl.HistorySides"
                            + " ctl.InitCommand ctl.KeyFlags ctl.PointInTimeSnapshot ctl.ProductionPlan"
                            + " ctl.PrometheusFiles"
                            + " ctl.ResetRootPasswordCommand ctl.SnapshotDecryptCommand ctl.SnapshotRestoreCommand"
                            + " ctl.SnapshotSaveCommand ctl.SnapshotStatusCommand ctl.TeamData",
                    SERVER,
                    "the launcher runs the commands that work on a member's files with althing.jar"),
            of(
                    "cli.",
                    "migrate.zookeeper.Ensemble migrate.zookeeper.TreeFeed migrate.zookeeper.TreeWrites"
                            + " migrate.zookeeper.ZooKeeperSource migrate.zookeeper.ZooKeeperDataDirectory"
                            + " migrate.zookeeper.RecoveringTree",
                    "org.apache.zookeeper. org.apache.jute.",
                    "the launcher runs `migrate`, `zk import` and `zk verify` with althing.jar"),
            of(
                    "cli.migrate.sql.",
                    "Assignments ParsedStatement RowChanges SqlEvaluator SqlServer TableDefinitions",
                    "com.alibaba.druid.",
                    "the launcher runs `migrate` with althing.jar"));

    static final List<Gap> FOREIGN_CLIENTS = of(
            "example.demo.client.",
            "ApolloClients ConsulApiKeys CuratorClients JedisMutex JetcdKeys NacosClients RocketMqTopic SeataCheckout",
            "com.alibaba.nacos. com.ctrip. com.ecwid. io.etcd.jetcd. org.apache.curator. org.apache.rocketmq."
                    + " org.apache.seata. org.apache.zookeeper. redis.clients.",
            "without the clients of other systems, the demo runs substitutes for their scenes");

    static final List<Gap> DEMO_JOB =
            of("example.demo.job.", "SalesReport", "io.ray.api.", "the job runs in another JVM, with tasks.classpath");

    static final List<Gap> S3 =
            of("backup.storage.", "S3Storage", "software.amazon.awssdk.", "the simulator writes no backups to S3");

    static final List<Gap> SPRING = join(
            MICROMETER,
            spring("actuate.AlthingHealthIndicator", "org.springframework.boot.health."),
            spring("boot3.Boot3HealthIndicator", "org.springframework.boot.actuate."),
            spring("actuate.ClientMetrics boot.AlthingMetricsAutoConfiguration", "io.micrometer."),
            spring(
                    "boot.AlthingDiscoveryAutoConfiguration boot.AlthingRegistrationAutoConfiguration"
                            + " boot.ServiceBalancerBeans discovery.AlthingAutoServiceRegistration"
                            + " discovery.AlthingDiscoveryClient discovery.AlthingInstanceListSupplier"
                            + " discovery.AlthingLoadBalancer discovery.AlthingReactiveDiscoveryClient"
                            + " discovery.AlthingRegistration discovery.AlthingServiceRegistry discovery.ServiceViews",
                    "org.springframework.cloud. org.reactivestreams. reactor."),
            spring("boot.AlthingJsonAutoConfiguration json.Jackson3Codec", "tools.jackson."),
            spring("boot3.AlthingBoot3AutoConfiguration$WithJackson boot3.Jackson2Codec", "com.fasterxml.jackson."),
            spring("boot3.Boot3LockRegistry integration.AlthingLockRegistry", "org.springframework.integration."),
            spring("propagation.FeignHeaders", "feign."),
            spring(
                    "propagation.RestClientHeaders propagation.WebClientHeaders",
                    "org.springframework.http. org.springframework.web. reactor."),
            spring("propagation.TransactionFilter", "jakarta.servlet."),
            spring("shedlock.AlthingLockProvider shedlock.KeyLock", "net.javacrumbs.shedlock."),
            spring(
                    "transaction.DatabaseBarrier transaction.TransactionalOutbox",
                    "org.springframework.dao. org.springframework.jdbc. org.springframework.transaction."),
            of(
                    "spring.",
                    "config.ValueInjections",
                    "org.springframework.cloud.context.scope.refresh.RefreshScope",
                    "it is loaded only for a bean in Spring Cloud's scope `refresh`"));

    /// Maven lists `spring-tx` and Reactive Streams for the starter's own module, because its tests need them.
    /// So only the example, which depends on the starter as an application does, shows these gaps.
    static final List<Gap> SPRING_APPLICATION = join(
            SPRING,
            spring("messaging.AsyncResults", "org.reactivestreams."),
            spring("boot.AlthingTransactionsAutoConfiguration$WithDatabase", "org.springframework.transaction."));

    boolean covers(Reference reference) {
        return (reference.from() + "$").startsWith("io.althing." + from + "$")
                && to.stream().anyMatch(reference.to()::startsWith);
    }

    /// Returns one gap for each class. Spaces separate the names in `classes` and in `missing`.
    private static List<Gap> of(String prefix, String classes, String missing, String reason) {
        return Stream.of(classes.split(" "))
                .map(name -> new Gap(prefix + name, List.of(missing.split(" ")), reason))
                .toList();
    }

    private static List<Gap> spring(String classes, String missing) {
        return of("spring.", classes, missing, CONDITIONAL);
    }

    @SafeVarargs
    static List<Gap> join(List<Gap>... lists) {
        List<Gap> all = new ArrayList<>();
        for (List<Gap> list : lists) {
            all.addAll(list);
        }
        return List.copyOf(all);
    }
}
