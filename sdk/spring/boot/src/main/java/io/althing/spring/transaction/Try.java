package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A method that reserves something in a transaction, see [Tcc]:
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
/// The other two have the same parameters, whose values are stored in the cluster as JSON. Any
/// instance of the application can be called. With a `DataSource`, each method runs in a database
/// transaction of its own, with a row in `althing_barriers`: its effect happens once, and `cancel`
/// only undoes what was reserved.
///
/// An exception rolls the whole transaction back, also if the caller catches it. To let the caller
/// go on without this reservation, return [io.althing.client.transaction.Reply#refused].
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Try {
    /// The method that uses what is reserved. It is called until it succeeds.
    String confirm();

    /// The method that gives it back. It is called until it succeeds.
    String cancel();
}
