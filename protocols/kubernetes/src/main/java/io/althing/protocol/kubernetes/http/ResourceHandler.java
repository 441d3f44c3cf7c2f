package io.althing.protocol.kubernetes.http;

import io.althing.feature.kubernetes.object.ApiResource;
import java.util.List;
import java.util.function.BiConsumer;

/// Serves a kind or a subresource that is not stored, such as `pods/log`.
///
/// @param type the resource that the path names
/// @param subresource the subresource that the path names; empty for the resource itself
/// @param responseType the kind of the response, as discovery lists it
/// @param verbs the supported verbs; all others are rejected
/// @param handler is called once the request is authorized. It may block, and must respond before
///     it returns
public record ResourceHandler(
        ApiResource type,
        String subresource,
        ApiResource responseType,
        List<String> verbs,
        BiConsumer<KubernetesCall, ResourcePath> handler) {}
