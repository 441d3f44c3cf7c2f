/// althing.v1.Services: the service registry for programs that use the SDK.
@NullMarked
package io.althing.feature.registry.service.nativeapi;

import org.jspecify.annotations.NullMarked;
