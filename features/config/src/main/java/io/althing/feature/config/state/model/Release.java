package io.althing.feature.config.state.model;

import java.util.List;

/// A version of a namespace. It never changes.
///
/// @param revision identifies it within the namespace. Releases of one request have the same
///     revision
/// @param source the release whose file this one has; 0 for a file of its own
/// @param authors the users who wrote the file
/// @param note who released it, when and why
public record Release(
        NamespaceId namespace,
        long revision,
        ReleaseKind kind,
        long source,
        NamespaceFile file,
        List<String> authors,
        ChangeNote note) {
    public Release {
        authors = List.copyOf(authors);
    }

    public Release withFile(NamespaceFile other) {
        return new Release(namespace, revision, kind, source, other, authors, note);
    }
}
