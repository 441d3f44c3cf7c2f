package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A step of a [Saga]. Its name in the cluster is that of the method.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Step {
    /// Steps run in this order; those with the same number run at the same time.
    int value();

    /// The method that undoes it. Empty if there is nothing to undo.
    String undo() default "";
}
