package io.althing.chaos.fault;

import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.util.Set;

/// A fault that freezes a member's process with SIGSTOP and resumes it with SIGCONT. The process
/// gets no warning.
record Pause(MemberProcess victim) implements Fault {
    @Override
    public String words() {
        return "pause " + victim.name();
    }

    @Override
    public Set<Integer> harmed() {
        return Set.of(victim.number);
    }

    @Override
    public void begin() throws IOException {
        victim.pause();
    }

    @Override
    public void end() throws IOException {
        victim.resume();
    }
}
