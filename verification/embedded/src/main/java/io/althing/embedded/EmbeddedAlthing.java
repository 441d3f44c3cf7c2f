package io.althing.embedded;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Starts a cluster for a test class of JUnit 5 or 6. With Spring Boot, it also connects the starters
/// for Nacos, Apollo, Seata, RocketMQ, Redis, ZooKeeper, Consul and Althing to that cluster.
///
/// ```java
/// @SpringBootTest
/// @EmbeddedAlthing(members = 3, init = "classpath:nacos")
/// class OrdersTest {
///     @Test
///     void ordersSurviveTheLeader(EmbeddedCluster cluster) {
///         cluster.kill(cluster.leader());
///     }
/// }
/// ```
///
/// Tests, constructors and lifecycle methods can have a parameter of the type [EmbeddedCluster] or
/// [AlthingCluster]. They must not close it.
///
/// All classes with equal settings share one cluster and its data until the JVM ends, as they share
/// Spring's application context. Members that a class has stopped or paused are running again when the
/// next class begins. Classes that inject faults or [reset][#reset()] a cluster must not run in parallel
/// with other classes that use the same cluster.
///
/// If more than seven members would run, the least recently used cluster that no running class needs is
/// stopped. It starts again, with its ports and its data, for the next class that has its settings.
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(JUnitExtension.class)
public @interface EmbeddedAlthing {
    /// The number of members, from 1 to 7.
    int members() default 1;

    /// The files and folders with initial data: see [ClusterSettings#init].
    String[] init() default {};

    /// More flags of `serve` for each member, as `--NAME=VALUE`.
    String[] flags() default {};

    /// The container image to run with Testcontainers. By default, the members are processes.
    String image() default "";

    /// Whether each test begins with a new cluster that has only the initial data. That takes as long
    /// as a start: see [EmbeddedCluster#reset()].
    boolean reset() default false;
}
