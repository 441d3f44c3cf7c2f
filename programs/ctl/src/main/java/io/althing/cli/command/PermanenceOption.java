package io.althing.cli.command;

/// `--make-permanent`: the consent to copy items that their source may remove by itself, although the
/// copies will stay. A lock or a leader key that is copied in this way is held for ever.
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

    /// @param cause why the lifetime of items is unknown, and which source shows it
    /// @throws CommandFailure unless the option is given
    public void require(String cause) {
        if (!isGiven) {
            throw CommandFailure.failed(
                    cause + ", or add --make-permanent if they may stay for ever; nothing was written");
        }
    }
}
