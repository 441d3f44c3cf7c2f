package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a method that makes a reservation in a [Tcc] transaction:
///
/// ```java
/// @Try(confirm = "sell", cancel = "release")
/// public void reserve(int item) { … }
///
/// public void sell(int item) { … }
///
/// public void release(int item) { … }
/// ```
///
/// The confirm and cancel methods must have the same parameters as this method. The cluster stores
/// the arguments as JSON, and may call these methods in any instance of the application. With a
/// `DataSource`, each method runs in its own database transaction, together with a row in
/// `althing_barriers`. It then takes effect only once, and `cancel` runs only if something was
/// reserved.
///
/// An exception rolls back the whole transaction, even if the caller catches it. To let the caller
/// continue without this reservation, return [io.althing.client.transaction.Reply#refused].
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Try {
    /// The name of the method that confirms the reservation. It is retried until it succeeds.
    String confirm();

    /// The name of the method that releases the reservation. It is retried until it succeeds.
    String cancel();
}
