package io.althing.chaos.soak;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.althing.testkit.MemberPages;
import io.althing.testkit.TestCluster;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/// Samples the resources of one member. Most values come from the member's metrics. For the heap it
/// requests a full collection through JMX, because garbage would hide a slow leak.
final class MemberProbe {
    private static final Pattern FEATURE_BYTES = Pattern.compile(
            "(?m)^althing_feature_(?:(?:stored|old)_bytes\\{.*|quota_used_bytes\\{feature=\"audit\")} (\\d+)$");
    private static final double KIB = 1 << 10;
    private static final double MIB = 1 << 20;

    private final TestCluster cluster;
    private final int member;
    private final MemoryMXBean memory;
    private final List<MemoryPoolMXBean> heapPools = new ArrayList<>();

    /// Connects to a running member. The connection ends with the member's process.
    @SuppressWarnings("BanJNDI") // The address is that of a child process, on the loopback interface.
    MemberProbe(TestCluster cluster, int member) throws IOException {
        this.cluster = cluster;
        this.member = member;
        MBeanServerConnection beans = JMXConnectorFactory.connect(
                        startAgent(cluster.process(member).pid()))
                .getMBeanServerConnection();
        this.memory = ManagementFactory.getPlatformMXBean(beans, MemoryMXBean.class);
        for (MemoryPoolMXBean pool : ManagementFactory.getPlatformMXBeans(beans, MemoryPoolMXBean.class)) {
            if (pool.getType() == MemoryType.HEAP) {
                heapPools.add(pool);
            }
        }
    }

    private static JMXServiceURL startAgent(long pid) throws IOException {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                return new JMXServiceURL(machine.startLocalManagementAgent());
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to the member's process " + pid + " to measure its heap", e);
        }
    }

    /// Samples all measures. The member must not have restarted since this probe was created.
    void sample(Samples samples, double seconds) {
        String name = "m" + member;
        memory.gc();
        long heapBytes = heapPools.stream()
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        String page = cluster.metrics(member);
        samples.add(Measure.HEAP, name, seconds, heapBytes / MIB);
        samples.add(Measure.RESIDENT, name, seconds, metric(page, "process_resident_memory_bytes") / MIB);
        samples.add(Measure.THREADS, name, seconds, metric(page, "jvm_threads_current"));
        samples.add(Measure.OPEN_FILES, name, seconds, metric(page, "process_open_fds"));
        sampleData(cluster, member, page, samples, seconds);
    }

    /// Samples the measures that a restart does not reset.
    ///
    /// @param page the member's metrics
    static void sampleData(TestCluster cluster, int member, String page, Samples samples, double seconds) {
        String name = "m" + member;
        samples.add(Measure.DISK, name, seconds, sizeMebibytes(cluster.directory(member)));
        samples.add(Measure.STORE_FILES, name, seconds, metric(page, "etcd_mvcc_db_total_size_in_bytes") / MIB);
        samples.add(Measure.STORE_DATA, name, seconds, dataBytes(page) / KIB);
    }

    /// Returns the current and old versions of all features, together with the audit log.
    private static double dataBytes(String page) {
        return FEATURE_BYTES
                .matcher(page)
                .results()
                .mapToLong(sample -> Long.parseLong(sample.group(1)))
                .reduce(Long::sum)
                .orElseThrow(() -> new IllegalStateException("a member has no metric althing_feature_stored_bytes"));
    }

    private static double metric(String page, String name) {
        long value = MemberPages.metric(page, name);
        if (value < 0) {
            throw new IllegalStateException("a member has no metric " + name + "; the soak test needs Linux");
        }
        return value;
    }

    static double sizeMebibytes(Path folder) {
        return sizeBytes(folder.toFile()) / MIB;
    }

    /// Returns the size of a file or folder. Unlike `Files.walk`, this does not fail if the member
    /// deletes a file meanwhile.
    private static long sizeBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(MemberProbe::sizeBytes).sum();
    }
}
