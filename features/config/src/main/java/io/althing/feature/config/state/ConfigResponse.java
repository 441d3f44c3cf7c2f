package io.althing.feature.config.state;

import io.althing.store.command.ModuleResponse;

/// The result of a [ConfigRequest].
public sealed interface ConfigResponse extends ModuleResponse {
    /// All operations took effect.
    ///
    /// @param revision of the change, and of each release that it made; that of the last change if
    ///     nothing changed
    record Done(long revision) implements ConfigResponse {}

    /// Nothing took effect.
    ///
    /// @param operation the position of the operation that failed
    /// @param name of the namespace or canary that is the reason
    record Refused(Reason reason, int operation, String name) implements ConfigResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    enum Reason {
        NO_SUCH_RELEASE,
        NO_SUCH_DRAFT,
        NO_SUCH_CANARY,
        NO_SUCH_LEASE,
        /// The release, draft or settings have another revision than the condition.
        CHANGED,
        /// The draft was made from another release than the current one: merge it.
        OUTDATED_DRAFT,
        /// Too few users have approved the draft, one has rejected it, or there is none.
        NOT_APPROVED,
        /// An author of the draft cannot review it.
        OWN_DRAFT,
        /// Reviews need a user, so authentication must be on.
        NO_USER,
        /// The file was not checked with the current JSON Schema.
        NOT_CHECKED,
        /// The file has the format [io.althing.feature.config.state.model.FileFormat#PROPERTIES] and is none.
        MALFORMED,
        /// A canary and the release for all clients are too long for one file.
        TOO_LONG,
        /// Another application has a public namespace of this name.
        PUBLIC_NAME_TAKEN,
        /// A request can release a namespace once.
        RELEASED_TWICE,
        /// A namespace has at most 20 canaries, and a request at most
        /// [ConfigRequest#OPERATIONS_MAX] operations.
        TOO_MANY
    }
}
