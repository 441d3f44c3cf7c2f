package io.althing.spring.leader;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A method that runs only while this process leads an election:
///
/// ```java
/// @Leader("reports")
/// @Scheduled(cron = "0 0 3 * * *")
/// void writeTheReport() { … }
/// ```
///
/// The annotation also makes this process a candidate, from the start of the application until it
/// stops.
///
/// **Guarantee:** when the method starts, this process certainly leads. The leadership may end
/// while it runs: a process that is paused for longer than its session's TTL has lost it without
/// noticing, and another process starts. So let the target of the method's writes refuse stale
/// tokens, with [LeaderElections#fence(String)].
///
/// The method must return nothing, because calls may be skipped, and must not be private, static or
/// final. As with all of Spring's method annotations, calls from within the same object are not
/// intercepted.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Leader {
    /// Name of the election, the same in all processes that share the work: 1 to 1,024 bytes.
    String value();

    /// Whether to interrupt the thread that runs the method when the leadership is lost.
    boolean interruptOnLoss() default false;
}
