package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a method as a step of a [Saga]. The method's name becomes the step's name in the cluster.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Step {
    /// The step's position. Steps run in ascending order, and steps with the same number run
    /// concurrently.
    int value();

    /// The name of the method that compensates this step; empty if there is nothing to undo.
    String undo() default "";
}
