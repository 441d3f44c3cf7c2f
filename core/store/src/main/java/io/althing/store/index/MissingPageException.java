package io.althing.store.index;

import io.althing.store.data.UnreadableDataException;
import io.althing.store.engine.EngineFailure;
import io.althing.store.module.VersionCompactedException;

/// Thrown if a page of the index is not in the engine. For a reader of an old state this is
/// expected, because replaced pages are deleted. For the current state it means damage.
public final class MissingPageException extends VersionCompactedException {
    private static final long serialVersionUID = 1L;

    private final long pageId;

    MissingPageException(long pageId) {
        this.pageId = pageId;
    }

    /// Returns the failure to throw if the current state needs the page.
    public EngineFailure asDamage() {
        return new EngineFailure(
                "the store's index is damaged", new UnreadableDataException("page " + pageId + " is missing"));
    }
}
