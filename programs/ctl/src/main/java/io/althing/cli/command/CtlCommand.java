package io.althing.cli.command;

import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// The base class of the commands that have the common options. A [Subcommand] gives a command its
/// name and its terminal.
public abstract class CtlCommand extends ArgumentGroup implements Callable<Integer> {
    protected final CommonOptions commonOptions = new CommonOptions();

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        declareFirst(arguments);
        super.declare(arguments);
    }

    /// Lets a base class declare arguments that come before the fields of its subclasses.
    protected void declareFirst(Arguments arguments) {}

    /// Declares `--yes`, for a command that asks before it destroys something.
    protected final Confirmation confirmation() {
        ConfirmOption option = include(new ConfirmOption());
        return what -> commonOptions.confirm(what, option.isConfirmed());
    }

    protected interface Confirmation {
        /// Throws unless the user confirms an action, such as "delete the topic orders".
        void ask(String what);
    }

    protected final <T> Listing<T> listing(Collection<T> items) {
        return new Listing<>(commonOptions, items.iterator());
    }

    protected final <T> Listing<T> listing(Stream<T> items) {
        return new Listing<>(commonOptions, items.iterator());
    }
}
