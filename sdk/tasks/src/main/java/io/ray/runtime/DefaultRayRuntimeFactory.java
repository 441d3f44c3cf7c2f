package io.ray.runtime;

import io.althing.tasks.runtime.AlthingRuntime;
import io.ray.api.runtime.RayRuntime;
import io.ray.api.runtime.RayRuntimeFactory;

/// The factory that `Ray.init()` loads by name to create the runtime. Ray's own runtime has a class
/// with the same name, so a class path must contain only one of the two runtimes.
public final class DefaultRayRuntimeFactory implements RayRuntimeFactory {
    @Override
    public RayRuntime createRayRuntime() {
        return new AlthingRuntime();
    }
}
