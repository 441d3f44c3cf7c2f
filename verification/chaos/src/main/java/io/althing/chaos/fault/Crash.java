package io.althing.chaos.fault;

import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// A fault that kills members with SIGKILL, and later restarts them with the data on their disks.
record Crash(List<MemberProcess> victims) implements Fault {
    @Override
    public String words() {
        return "kill " + victims.stream().map(MemberProcess::name).collect(Collectors.joining(", "));
    }

    @Override
    public Set<Integer> harmed() {
        return victims.stream().map(memberProcess -> memberProcess.number).collect(Collectors.toSet());
    }

    @Override
    public void begin() {
        victims.forEach(MemberProcess::kill);
    }

    @Override
    public void end() throws IOException {
        for (MemberProcess victim : victims) {
            victim.start();
        }
    }
}
