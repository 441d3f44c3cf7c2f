package io.althing.agent.node.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A request for the image of a container.
///
/// @param logins the `auths` object of each pull secret of the pod
/// @param onDownload is called before layers are downloaded or unpacked
public record ImageRequest(
        JsonNode container, List<JsonNode> logins, Runnable onDownload, BooleanSupplier isCancelled) {}
