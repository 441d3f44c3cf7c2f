package io.althing.cli.command;

/// The option `--make-permanent`. With it, the user agrees to copy items that could expire in the
/// source system, although their copies will never expire. A lock or a leader key that is copied in
/// this way is held forever.
public final class PermanenceOption extends ArgumentGroup {
    private final Argument<Boolean> isGiven =
            flag("--make-permanent", "copy items as permanent ones although the source may remove them by itself");

    public boolean isGiven() {
        return isGiven.get();
    }

    /// Fails the command unless the option was given.
    ///
    /// @param cause the start of the error message, which says why the lifetime of the items is
    ///     unknown and which other source would reveal it
    /// @throws CommandFailure if the option was not given
    public void require(String cause) {
        if (!isGiven.get()) {
            throw CommandFailure.failed(
                    cause + ", or add --make-permanent if they may stay for ever; nothing was written");
        }
    }
}
