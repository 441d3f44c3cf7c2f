package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Refusal.Kind;
import io.althing.platform.state.RefusalException;
import org.jspecify.annotations.Nullable;

/// Why a change or a read of the configuration is refused.
public enum ConfigRefusal implements Refusal.Reason {
    NO_SUCH_RELEASE(Kind.NOT_FOUND),
    NO_SUCH_DRAFT(Kind.NOT_FOUND),
    NO_SUCH_CANARY(Kind.NOT_FOUND),
    NO_SUCH_LEASE(Kind.NOT_FOUND),
    /// The release, draft or settings have another revision than the condition.
    CHANGED(Kind.FAILED_PRECONDITION),
    /// The draft was made from another release than the current one: merge it.
    OUTDATED_DRAFT(Kind.FAILED_PRECONDITION),
    /// Too few users have approved the draft, one has rejected it, or there is none.
    NOT_APPROVED(Kind.FAILED_PRECONDITION),
    /// An author of the draft cannot review it.
    OWN_DRAFT(Kind.FAILED_PRECONDITION),
    /// Reviews need a user, so authentication must be on.
    NO_USER(Kind.FAILED_PRECONDITION),
    /// The file was not checked with the current JSON Schema.
    NOT_CHECKED(Kind.FAILED_PRECONDITION),
    /// The file has the format of properties, and Java cannot read it.
    MALFORMED(Kind.INVALID_ARGUMENT),
    /// The file does not comply with its JSON Schema, or has a malformed secret.
    NOT_VALID(Kind.INVALID_ARGUMENT),
    /// This member cannot encrypt or decrypt secrets.
    NO_MASTER_KEY(Kind.FAILED_PRECONDITION),
    /// A canary and the release for all clients are too long for one file.
    TOO_LONG(Kind.FAILED_PRECONDITION),
    /// Another application has a public namespace of this name.
    PUBLIC_NAME_TAKEN(Kind.FAILED_PRECONDITION),
    /// A request can release a namespace once.
    RELEASED_TWICE(Kind.INVALID_ARGUMENT),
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

    /// @param ifRevision the condition of an operation
    static void checkRevision(NamespaceId id, long revision, long ifRevision) {
        if (ifRevision != ConfigOperation.ANY && ifRevision != revision) {
            throw CHANGED.because(id.path() + " was changed by another client: read it again");
        }
    }

    static RefusalException noSuchRelease(NamespaceId id) {
        return NO_SUCH_RELEASE.because(id.path() + " has no such release");
    }

    static RefusalException notApproved(NamespaceId id) {
        return NOT_APPROVED.because("releases of " + id.path() + " need a draft that enough other users have approved");
    }

    static RefusalException tooMany() {
        return TOO_MANY.because("a namespace can have " + CanaryWriter.CANARIES_MAX + " canaries, and a request "
                + ConfigRequest.OPERATIONS_MAX + " operations");
    }

    /// @param problem continues a sentence that begins with the file
    public static RefusalException notValid(NamespaceId id, @Nullable String problem) {
        return NOT_VALID.because("the file for " + id.path() + " " + problem);
    }
}
