package io.althing.spring.messaging;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A method that receives the messages of a topic:
///
/// ```java
/// @AlthingListener(topic = "orders", group = "billing")
/// void bill(Order order) { … }
/// ```
///
/// A message is acknowledged when the method returns. After an exception it is delivered again later,
/// and after the last attempt of its group it goes to the topic `GROUP.dead-letters`. It can arrive more
/// than once.
///
/// If the method returns a future or a reactive type, such as `Mono`, the message is acknowledged only
/// when that has completed without an error. A method with `@Async` must return a future.
///
/// The first parameter is the message: a [io.althing.client.messaging.ReceivedMessage], a `String`, a `byte[]`,
/// or any other type, which is read from JSON. When the application stops, running calls get up to 30 s
/// to finish.
///
/// With a [io.althing.client.keys.KeyTransaction] as its second parameter, the method takes effect
/// exactly once. All that it does through this parameter is committed together with the
/// acknowledgement. The method can run several times, so it must have no other effects: see
/// [io.althing.client.keys.StepHandler].
///
/// ```java
/// @AlthingListener(topic = "orders", group = "billing")
/// void bill(Order order, KeyTransaction step) { … }
/// ```
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface AlthingListener {
    /// Name of the topic. Placeholders such as `${orders.topic}` are replaced.
    String topic();

    /// The consumer group. Applications in the same group divide the messages among themselves.
    /// Placeholders are replaced.
    String group();

    /// The tags to receive, such as `paid || cancelled`; empty for all messages.
    String filter() default "";

    /// The maximum number of concurrent calls of the method.
    int concurrency() default 16;
}
