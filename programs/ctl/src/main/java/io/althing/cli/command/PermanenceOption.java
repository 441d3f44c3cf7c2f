package io.althing.cli.command;

/// The option `--make-permanent`. With it, the user agrees to copy items that could expire in the
/// source system, although their copies will never expire. A lock or a leader key that is copied in
/// this way is held forever.
public final class PermanenceOption implements HasArguments {
    private boolean isGiven;

    @Override
    public void declare(Arguments arguments) {
        arguments.flag(
                "--make-permanent",
                "copy items as permanent ones although the source may remove them by itself",
                value -> isGiven = value);
    }

    public boolean isGiven() {
        return isGiven;
    }

    /// Fails the command unless the option was given.
    ///
    /// @param cause the start of the error message, which says why the lifetime of the items is
    ///     unknown and which other source would reveal it
    /// @throws CommandFailure if the option was not given
    public void require(String cause) {
        if (!isGiven) {
            throw CommandFailure.failed(
                    cause + ", or add --make-permanent if they may stay for ever; nothing was written");
        }
    }
}
