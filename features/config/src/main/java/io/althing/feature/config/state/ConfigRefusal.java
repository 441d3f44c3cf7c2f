package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Refusal.Kind;
import io.althing.platform.state.RefusalException;
import org.jspecify.annotations.Nullable;

/// The reasons why a change or a read of the configuration is rejected.
public enum ConfigRefusal implements Refusal.Reason {
    NO_SUCH_RELEASE(Kind.NOT_FOUND),
    NO_SUCH_DRAFT(Kind.NOT_FOUND),
    NO_SUCH_CANARY(Kind.NOT_FOUND),
    NO_SUCH_LEASE(Kind.NOT_FOUND),
    /// The release, the draft or the settings do not have the revision that the operation expects.
    CHANGED(Kind.FAILED_PRECONDITION),
    /// The draft is based on an older release. The current release must be merged into it first.
    OUTDATED_DRAFT(Kind.FAILED_PRECONDITION),
    /// The release needs an approved draft. Too few users have approved the draft, a user has
    /// rejected it, or there is no draft.
    NOT_APPROVED(Kind.FAILED_PRECONDITION),
    /// An author of the draft cannot review it.
    OWN_DRAFT(Kind.FAILED_PRECONDITION),
    /// A review needs a user name, so authentication must be enabled.
    NO_USER(Kind.FAILED_PRECONDITION),
    /// The file was not checked with the current JSON Schema.
    NOT_CHECKED(Kind.FAILED_PRECONDITION),
    /// The file has the properties format, but Java cannot parse it.
    MALFORMED(Kind.INVALID_ARGUMENT),
    /// The file does not comply with its JSON Schema, or has a malformed secret.
    NOT_VALID(Kind.INVALID_ARGUMENT),
    /// This member cannot encrypt or decrypt secrets.
    NO_MASTER_KEY(Kind.FAILED_PRECONDITION),
    /// A canary cannot be promoted, because its file would be too long once merged with the current
    /// release.
    TOO_LONG(Kind.FAILED_PRECONDITION),
    /// Another application has a public namespace of this name.
    PUBLIC_NAME_TAKEN(Kind.FAILED_PRECONDITION),
    /// The request tries to release the same namespace more than once.
    RELEASED_TWICE(Kind.INVALID_ARGUMENT),
    /// An earlier request had the same number, but other content or another user.
    NUMBER_USED(Kind.ALREADY_EXISTS),
    /// A namespace has at most 20 canaries, and a request at most 100 operations.
    TOO_MANY(Kind.RESOURCE_EXHAUSTED);

    private final Kind kind;

    ConfigRefusal(Kind kind) {
        this.kind = kind;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    /// Rejects an operation with [#CHANGED] unless its condition holds.
    ///
    /// @param revision the current revision
    /// @param ifRevision the revision that the operation expects, or [ConfigOperation#ANY]
    static void checkRevision(NamespaceId id, long revision, long ifRevision) {
        if (ifRevision != ConfigOperation.ANY && ifRevision != revision) {
            throw CHANGED.because(id.path() + " was changed by another client: read it again");
        }
    }

    static RefusalException noSuchRelease(NamespaceId id) {
        return NO_SUCH_RELEASE.because(id.path() + " has no such release: choose one from its history");
    }

    static RefusalException notApproved(NamespaceId id) {
        return NOT_APPROVED.because("releases of " + id.path() + " need a draft that enough other users have approved");
    }

    static RefusalException tooMany() {
        return TOO_MANY.because("a namespace can have at most " + CanaryWriter.CANARIES_MAX
                + " canaries, and a request at most " + ConfigRequest.OPERATIONS_MAX + " operations");
    }

    /// Returns a [#NOT_VALID] refusal for a namespace's file.
    ///
    /// @param problem the rest of a sentence that begins with "the file for NAMESPACE"
    public static RefusalException notValid(NamespaceId id, @Nullable String problem) {
        return NOT_VALID.because("the file for " + id.path() + " " + problem);
    }
}
