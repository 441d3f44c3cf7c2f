package io.althing.server.telemetry;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.UnixOperatingSystemMXBean;
import io.althing.format.json.JsonTrees;
import io.althing.node.Member.MemberStatus;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;

/// Builds the page `/debug/vars`. It has those of etcd's debug variables that have an equivalent in
/// a JVM, under their Go names.
public final class DebugVars {
    private DebugVars() {}

    public static String of(MemberStatus status) {
        ObjectNode vars = JsonTrees.object();
        ArrayNode program = vars.putArray("cmdline");
        // Omit the arguments, because every client that can reach the port can read this page.
        program.add("althing");
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            vars.put("file_descriptor_limit", system.getMaxFileDescriptorCount());
        }
        vars.set("memstats", memory());
        vars.set("raft.status", raft(status));
        return JsonTrees.write(vars) + "\n";
    }

    private static ObjectNode memory() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        ObjectNode out = JsonTrees.object()
                .put("Alloc", heap.getUsed())
                .put("Sys", heap.getCommitted() + memory.getNonHeapMemoryUsage().getCommitted())
                .put("HeapAlloc", heap.getUsed())
                .put("HeapInuse", heap.getUsed())
                .put("HeapIdle", heap.getCommitted() - heap.getUsed())
                .put("HeapSys", heap.getCommitted());
        long collections = 0;
        long millis = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += Math.max(0, collector.getCollectionCount());
            millis += Math.max(0, collector.getCollectionTime());
        }
        out.put("NumGC", collections);
        out.put("PauseTotalNs", millis * 1_000_000);
        return out;
    }

    private static ObjectNode raft(MemberStatus status) {
        ObjectNode out = JsonTrees.object()
                .put("id", Long.toHexString(status.memberId()))
                .put("term", status.term())
                .put("commit", status.commitIndex())
                .put("lead", Long.toHexString(status.leaderId()));
        out.put(
                "raftState",
                switch (status.role()) {
                    case FOLLOWER -> "StateFollower";
                    case PRE_CANDIDATE -> "StatePreCandidate";
                    case CANDIDATE -> "StateCandidate";
                    case LEADER -> "StateLeader";
                });
        out.put("applied", status.appliedIndex());
        return out;
    }
}
