package io.althing.compatibility.rocketmq;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// RocketMQ's own name server and broker, as processes. The property `rocketmq.jars` names the
/// folder with their jars, and `rocketmq.java` a program `java` for versions that need an older
/// one.
final class RealBroker implements AutoCloseable {
    private static final String JARS = System.getProperty("rocketmq.jars", "");

    final String nameServer;
    final Path store;

    private final Path home;
    private final List<Process> processes = new ArrayList<>();

    RealBroker(Path home) throws IOException {
        assumeTrue(!JARS.isEmpty(), "no broker: docs/understand/rocketmq-compatibility.md says how to get its jars");
        // A broker also listens on its port minus 2.
        List<Integer> ports = FreePorts.take(5);
        this.home = home;
        this.nameServer = "127.0.0.1:" + ports.get(0);
        this.store = home.resolve("store");
        Files.createDirectories(home.resolve("conf"));
        for (String name : List.of("logback_namesrv.xml", "logback_broker.xml")) {
            Files.writeString(home.resolve("conf").resolve(name), "<configuration/>");
        }
        start("namesrv.NamesrvStartup", "listenPort=" + ports.get(0));
        start("broker.BrokerStartup", """
                namesrvAddr=%s
                listenPort=%d
                haListenPort=%d
                storePathRootDir=%s
                storePathCommitLog=%<s/commitlog
                brokerIP1=127.0.0.1
                brokerName=broker-a
                registerNameServerPeriod=10000
                mappedFileSizeCommitLog=65536
                diskMaxUsedSpaceRatio=95
                osPageCacheBusyTimeOutMills=60000
                waitTimeMillsInSendQueue=60000
                """.formatted(nameServer, ports.get(3), ports.get(4), store));
    }

    private void start(String main, String settings) throws IOException {
        Path file = Files.writeString(home.resolve(main + ".properties"), "bindAddress=127.0.0.1\n" + settings);
        Path log = home.resolve(main + ".log");
        var command = new ArrayList<>(List.of(
                System.getProperty(
                        "rocketmq.java",
                        ProcessHandle.current().info().command().orElseThrow()),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + home,
                "-Drocketmq.home.dir=" + home));
        Stream.of("java.nio", "jdk.internal.ref", "sun.nio.ch")
                .forEach(name -> command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        command.addAll(List.of("-cp", JARS + "/*", "org.apache.rocketmq." + main, "-c", file.toString()));
        RunningProgram program =
                ChildProgram.of(command).logTo(log).limit(Duration.ofMinutes(3)).start();
        processes.add(program.process());
        try {
            program.awaitOutput("boot success");
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /// Returns whether it is RocketMQ 5, which delays messages by any time.
    boolean hasTimers() {
        return Files.exists(store.resolve("timerwheel"));
    }

    /// Lets the broker write its files.
    void stop() {
        while (!processes.isEmpty()) {
            Process process = processes.removeLast();
            process.destroy();
            process.onExit().join();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
