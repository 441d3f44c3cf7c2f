/// Spring Cloud's discovery, registration and load balancing on the cluster's service registry.
@NullMarked
package io.althing.spring.discovery;

import org.jspecify.annotations.NullMarked;
