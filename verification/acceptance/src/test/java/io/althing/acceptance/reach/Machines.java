package io.althing.acceptance.reach;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Simulates machines with network namespaces, so that members can listen on all addresses and at
/// the usual ports, and so that a wrong advertised address really fails. It needs no privileges.
///
/// The *gateway* is in two networks, and routes nothing between them. A machine in the outer network
/// therefore reaches the inner network only through a proxy on the gateway.
final class Machines implements AutoCloseable {
    static final String GATEWAY_OUTER = "10.1.0.1";
    static final String GATEWAY_INNER = "10.2.0.1";
    static final String OUTER_NETWORK = "10.1.0.0/24";

    private final String ip = ForeignPrograms.find("ip").toString();
    private final List<Process> holders = new ArrayList<>();
    private final Process gateway;

    Machines() throws IOException {
        List<String> unshare = List.of(ForeignPrograms.find("unshare").toString(), "--map-root-user", "--net");
        assumeTrue(
                ChildProgram.of(unshare).arguments("true").run().exitCode() == 0,
                "this machine allows no user namespaces");
        gateway = hold(unshare);
        configure(
                gateway,
                "link add inner type bridge",
                "link add outer type bridge",
                "address add " + GATEWAY_INNER + "/24 dev inner",
                "address add " + GATEWAY_OUTER + "/24 dev outer",
                "link set inner up",
                "link set outer up");
    }

    static String innerAddress(int number, boolean isIpv6) {
        return (isIpv6 ? "fd00:2::" : "10.2.0.") + number;
    }

    /// Returns the command prefix that runs a program on the gateway.
    List<String> gateway() {
        return enter(gateway);
    }

    /// Adds a machine that has only its [#innerAddress], and returns its command prefix.
    List<String> addInner(int number, boolean isIpv6) throws IOException {
        return add("inner", innerAddress(number, isIpv6) + (isIpv6 ? "/64 nodad" : "/24"));
    }

    /// Adds a machine to the outer network, and returns its command prefix.
    List<String> addOuter(int number) throws IOException {
        return add("outer", "10.1.0." + number + "/24");
    }

    private List<String> add(String network, String address) throws IOException {
        Process machine = hold(
                Stream.concat(gateway().stream(), Stream.of("unshare", "--net")).toList());
        String link = "to" + holders.size();
        configure(
                gateway,
                "link add " + link + " type veth peer name eth0 netns " + machine.pid(),
                "link set " + link + " master " + network + " up");
        configure(machine, "address add " + address + " dev eth0", "link set eth0 up");
        return enter(machine);
    }

    /// Starts a process that keeps a namespace alive until this JVM ends.
    private Process hold(List<String> unshare) throws IOException {
        Process holder = ChildProgram.of(unshare)
                .arguments("sh", "-c", "echo ready; exec cat")
                .startPiped();
        holders.add(holder);
        String line = holder.inputReader().readLine();
        if (!"ready".equals(line)) {
            throw new IOException("cannot create a network namespace: " + line);
        }
        configure(holder, "link set lo up");
        return holder;
    }

    private static List<String> enter(Process holder) {
        return List.of("nsenter", "--target=" + holder.pid(), "--user", "--net", "--preserve-credentials");
    }

    private void configure(Process holder, String... commands) throws IOException {
        ChildProgram.of(ip, "-batch", "-")
                .wrappedIn(enter(holder))
                .input(String.join("\n", commands) + "\n")
                .run()
                .orThrow();
    }

    @Override
    public void close() {
        holders.forEach(ChildProgram::kill);
    }
}
