package io.althing.node;

/// A member does not start, because a command in its log would end the process again.
public final class FatalCommandException extends MemberStartException {
    private static final long serialVersionUID = 1L;

    public FatalCommandException(ApplyStep step) {
        super("the command " + step + " has repeatedly ended this member, so the member does not apply it again;"
                + " if all members name this command, start each with --skip-command=" + step + " to lose it;"
                + " to try again, delete the file applying in the data directory and restart"
                + " (docs/operate/troubleshooting.md)");
    }
}
