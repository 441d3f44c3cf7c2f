package io.ray.runtime;

import io.althing.tasks.runtime.AlthingRuntime;
import io.ray.api.runtime.RayRuntime;
import io.ray.api.runtime.RayRuntimeFactory;

/// What `Ray.init()` looks for. Ray's own runtime has a class of this name too, so a class path must
/// have only one of the two.
public final class DefaultRayRuntimeFactory implements RayRuntimeFactory {
    @Override
    public RayRuntime createRayRuntime() {
        return new AlthingRuntime();
    }
}
