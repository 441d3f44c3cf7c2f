package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One chunk of a list result, with a few hundred kilobytes of objects. All chunks show the same
/// revision. The next chunk is read only on demand, so a list of any length needs little memory. A
/// chunk may be empty although more chunks follow.
///
/// @param continueToken the token for the next page. It is set only in the last chunk of a list
///     that was cut off by its limit, and is empty otherwise
/// @param remaining the approximate number of objects after this page, if there is a token and the
///     list has no selectors; otherwise 0
/// @param next reads the next chunk; null in the last chunk. It fails with status 410 if the
///     revision has been compacted in the meantime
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
