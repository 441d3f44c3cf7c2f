package io.althing.testkit.process;

import java.io.IOException;

/// Chooses the program, the JVM options and the environment of a member at each of its starts.
public interface ServerCommand {
    /// Returns the command up to, but without, the word `serve`.
    ChildProgram of(int member) throws IOException;
}
