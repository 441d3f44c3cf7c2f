package io.althing.feature.config.state.model;

import java.util.List;

/// An immutable version of a namespace's file.
///
/// @param revision the revision that created the release, which identifies it within the namespace.
///     All releases of one request have the same revision
/// @param source for a rollback or a promotion, the release that the file came from; otherwise 0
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
