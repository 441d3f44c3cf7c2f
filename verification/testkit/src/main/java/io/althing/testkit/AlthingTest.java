package io.althing.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Starts a [TestCluster] for a JUnit 5 test class, before the first test that needs it, and closes
/// it after the last test. Tests and lifecycle methods can take it as a parameter, and also an
/// [io.althing.client.Althing] that is connected to it:
///
/// ```java
/// @AlthingTest(members = 3)
/// class OrdersTest {
///     @Test
///     void ordersSurviveALeader(Althing althing, TestCluster cluster) { … }
/// }
/// ```
///
/// A parameter of the type [TestApiServer] gets an API server of Kubernetes, with a member of its own.
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(AlthingExtension.class)
public @interface AlthingTest {
    /// The number of members, from 1 to 7.
    int members() default 1;

    /// Additional flags for each member, as for `./althing serve`.
    String[] flags() default {};
}
