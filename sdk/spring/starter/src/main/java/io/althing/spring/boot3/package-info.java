/// The beans for Spring Boot 3.5 whose interfaces differ from those of Spring Boot 4.
@NullMarked
package io.althing.spring.boot3;

import org.jspecify.annotations.NullMarked;
