package io.althing.protocol.kubernetes.objects;

import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.concurrent.CompletableFuture;

/// Provides the lists and watches of one kind, either from the store or from another source such as
/// locks.
public interface ObjectSource {
    Resource resource();

    CompletableFuture<ListPart> list(ListOptions options);

    CompletableFuture<ObjectWatch> watch(ListOptions options);
}
