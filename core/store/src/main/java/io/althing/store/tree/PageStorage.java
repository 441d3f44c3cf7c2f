package io.althing.store.tree;

import java.util.List;

/// The place where the pages of trees are stored. One thread writes, and any thread may read.
public interface PageStorage {
    /// Returns an array that begins with the content of the page. Throws an unchecked exception if
    /// the page is missing or damaged.
    byte[] read(long pageId);

    /// Stores pages under consecutive ids, so that any thread can read them after the call.
    void write(long firstPageId, List<byte[]> pages);
}
