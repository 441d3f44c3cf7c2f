package io.althing.server.telemetry;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.sun.management.UnixOperatingSystemMXBean;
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
        JsonObject vars = new JsonObject();
        JsonArray program = new JsonArray();
        // Omit the arguments, because every client that can reach the port can read this page.
        program.add("althing");
        vars.add("cmdline", program);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            vars.addProperty("file_descriptor_limit", system.getMaxFileDescriptorCount());
        }
        vars.add("memstats", memory());
        vars.add("raft.status", raft(status));
        return vars + "\n";
    }

    private static JsonObject memory() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        JsonObject out = new JsonObject();
        out.addProperty("Alloc", heap.getUsed());
        out.addProperty(
                "Sys", heap.getCommitted() + memory.getNonHeapMemoryUsage().getCommitted());
        out.addProperty("HeapAlloc", heap.getUsed());
        out.addProperty("HeapInuse", heap.getUsed());
        out.addProperty("HeapIdle", heap.getCommitted() - heap.getUsed());
        out.addProperty("HeapSys", heap.getCommitted());
        long collections = 0;
        long millis = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += Math.max(0, collector.getCollectionCount());
            millis += Math.max(0, collector.getCollectionTime());
        }
        out.addProperty("NumGC", collections);
        out.addProperty("PauseTotalNs", millis * 1_000_000);
        return out;
    }

    private static JsonObject raft(MemberStatus status) {
        JsonObject out = new JsonObject();
        out.addProperty("id", Long.toHexString(status.memberId()));
        out.addProperty("term", status.term());
        out.addProperty("commit", status.commitIndex());
        out.addProperty("lead", Long.toHexString(status.leaderId()));
        out.addProperty(
                "raftState",
                switch (status.role()) {
                    case FOLLOWER -> "StateFollower";
                    case PRE_CANDIDATE -> "StatePreCandidate";
                    case CANDIDATE -> "StateCandidate";
                    case LEADER -> "StateLeader";
                });
        out.addProperty("applied", status.appliedIndex());
        return out;
    }
}
