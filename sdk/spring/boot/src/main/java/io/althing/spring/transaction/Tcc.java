package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Runs a method as a TCC (try, confirm, cancel) transaction:
///
/// ```java
/// @Tcc
/// public void order(int item, int customer) {
///     stock.reserve(item);            // methods with @Try, here or in other services
///     account.freeze(customer, 100);
/// }
/// ```
///
/// If the method returns, the transaction commits, and the cluster calls each participant's
/// `confirm` until it succeeds. If the method throws, the transaction rolls back, and the cluster
/// calls `cancel`. A `@Tcc` method that is called by another one, even from another service, joins
/// the caller's transaction.
///
/// Spring intercepts only calls from other beans, and never private, static or final methods.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Tcc {}
