package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The fields of an instance that a request changes. A null field keeps its current value.
///
/// @param metadata entries that are merged into the instance's metadata
public record InstanceUpdate(
        @Nullable Double weight,
        Map<String, String> metadata,
        @Nullable Boolean isEnabled,
        @Nullable Boolean isHealthy) {
    public void applyTo(Instance instance) {
        instance.setWeight(Objects.requireNonNullElse(weight, instance.getWeight()));
        instance.setEnabled(Objects.requireNonNullElse(isEnabled, instance.isEnabled()));
        instance.setHealthy(Objects.requireNonNullElse(isHealthy, instance.isHealthy()));
        metadata.forEach(instance::addMetadata);
    }
}
