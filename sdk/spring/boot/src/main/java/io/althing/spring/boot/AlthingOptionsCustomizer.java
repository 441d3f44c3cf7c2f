package io.althing.spring.boot;

import io.althing.client.AlthingOptions;

/// Changes the client's options before it connects, after the properties have been applied. Beans
/// of this type are called in their order.
@FunctionalInterface
public interface AlthingOptionsCustomizer {
    AlthingOptions customize(AlthingOptions options);
}
