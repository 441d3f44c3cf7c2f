/// The configuration: the service `althing.v1.Configs`, and Spring Cloud Config's HTTP API.
@NullMarked
package io.althing.feature.config.service.nativeapi;

import org.jspecify.annotations.NullMarked;
