package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Some hundred kilobytes of a list. All parts show one revision, and the next one is read only when it is asked
/// for, so a list of any length takes little memory. A part may be empty although more follow.
///
/// @param continueToken in the last part of a list that its limit has cut; otherwise empty
/// @param remaining with a token and without selectors, about how many objects follow; otherwise 0
/// @param next null in the last part. It fails with the code 410 if the revision is compacted meanwhile
public record ListPart(
        long revision,
        List<EncodedObject> items,
        String continueToken,
        long remaining,
        @Nullable Supplier<CompletableFuture<ListPart>> next) {
    /// Adds the objects of this part and of all later ones to a list, and returns it.
    public CompletableFuture<List<ObjectNode>> collectInto(List<ObjectNode> all) {
        items.forEach(each -> all.add(each.tree()));
        return next == null
                ? CompletableFuture.completedFuture(all)
                : next.get().thenCompose(part -> part.collectInto(all));
    }
}
