/// An example application with Spring Boot, small enough to copy.
@NullMarked
package io.althing.spring.example;

import org.jspecify.annotations.NullMarked;
