package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A method that is a transaction with try, confirm and cancel:
///
/// ```java
/// @Tcc
/// public void order(int item, int customer) {
///     stock.reserve(item);            // methods with @Try, here or in other services
///     account.freeze(customer, 100);
/// }
/// ```
///
/// When it returns, the transaction is committed: the cluster calls `confirm` of each participant
/// until it succeeds. After an exception it is rolled back, and the cluster calls `cancel`. Within
/// a method with this annotation, or in a service that was called by one, it takes part in the same
/// transaction.
///
/// Spring intercepts calls from other beans only, and no private, static or final methods.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Tcc {}
