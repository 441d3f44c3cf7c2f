package io.althing.protocol.kubernetes.http;

import io.althing.feature.kubernetes.object.ApiResource;
import java.util.List;
import java.util.function.BiConsumer;

/// Serves a kind or a subresource that is not stored, such as `pods/log`.
///
/// @param type the resource of the path
/// @param subresource empty for the resource itself
/// @param responseType the kind that discovery names
/// @param verbs others are refused
/// @param handler is called once the request is authorised. It may block, and responds before it
///     returns
public record ResourceHandler(
        ApiResource type,
        String subresource,
        ApiResource responseType,
        List<String> verbs,
        BiConsumer<KubernetesCall, ResourcePath> handler) {}
