package io.althing.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Runs each member as a process on loopback, with its data in a temporary folder.
///
/// No process may outlive the tests, even if their JVM is killed. The operating system then closes the
/// pipes of that JVM. So a small shell beside each member reads such a pipe, and kills the member at
/// the pipe's end. That also works while the member is paused.
final class ProcessRunner implements MemberRunner {
    /// Starts the shell that reads the pipe, and replaces itself by the member. It first prints its
    /// process id, which Java 8 does not know. Its first argument is the file for the member's log.
    private static final String MEMBER = "echo $$; exec 3<&0 >>\"$1\" 2>&1 </dev/null; shift;"
            + " (trap '' INT HUP TERM; read -r line; kill -s KILL $$) <&3 2>/dev/null & exec \"$@\" 3<&-";

    /// Deletes the folder if its pipe ends without a line. The pause lets the members end first.
    private static final String CLEANER = "trap '' INT HUP TERM; read -r line || { sleep 1; rm -rf \"$1\"; }";

    /// Tests run for seconds, so the second JIT compiler and a concurrent collector would only cost time.
    private static final String JVM_OPTIONS = "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /// The variables that would configure a member, or give it the options of the tests' JVM.
    private static final String FOREIGN_VARIABLE =
            "ETCD_.*|ALTHING_(?!JAVA_HOME$|JVM_OPTIONS$).*|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS";

    private static final String LOOPBACK = "127.0.0.1";
    private static final int EXIT_NOTICE_SECONDS = 30;

    private final MemberLayout layout;
    private final List<InitSource> init;
    private final Path launcher;
    private final Path folder;
    private final Process cleaner;
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final Map<Integer, Long> pids = new ConcurrentHashMap<>();

    ProcessRunner(MemberLayout layout, List<InitSource> init, Path launcher) throws IOException {
        this.layout = layout;
        this.init = init;
        this.launcher = launcher;
        this.folder = Files.createTempDirectory("althing-embedded-");
        this.cleaner = new ProcessBuilder("sh", "-c", CLEANER, "althing-cleaner", folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(new File("/dev/null"))
                .start();
    }

    @Override
    public String host() {
        return LOOPBACK;
    }

    private Path data(int member) {
        return folder.resolve("m" + member);
    }

    private Path logFile(int member) {
        return folder.resolve("m" + member + ".log");
    }

    @Override
    public void start(int member) throws IOException {
        List<String> flags = new ArrayList<>();
        flags.add("--data-dir=" + data(member));
        flags.add("--advertise-client-urls=http://" + LOOPBACK + ":" + layout.port(member, MemberLayout.CLIENT));
        init.forEach(source -> flags.add("--init=" + source.prefix + source.path));
        List<String> command = new ArrayList<>(Arrays.asList("sh", "-c", MEMBER, "althing-member"));
        command.addAll(Arrays.asList(logFile(member).toString(), launcher.toString()));
        command.addAll(layout.arguments(member, LOOPBACK, any -> LOOPBACK, flags));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.matches(FOREIGN_VARIABLE));
        builder.environment().putIfAbsent("ALTHING_JVM_OPTIONS", JVM_OPTIONS);
        Process process = builder.start();
        processes.put(member, process);
        try (BufferedReader output = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
            pids.put(member, Long.parseLong(output.readLine()));
        }
    }

    @Override
    public boolean isRunning(int member) {
        Process process = processes.get(member);
        return process != null && process.isAlive();
    }

    @Override
    public int exitCode(int member) {
        return processes.get(member).exitValue();
    }

    @Override
    public void pause(int member) throws IOException, InterruptedException {
        signal(member, "STOP");
    }

    @Override
    public void resume(int member) throws IOException, InterruptedException {
        signal(member, "CONT");
    }

    /// `Process.destroy` would also close the pipe, and so kill the member.
    @Override
    public void signal(int member, String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pids.get(member)).start();
        // The JVM notices the end of a process a moment after the system does.
        if (kill.waitFor() != 0 && !processes.get(member).waitFor(EXIT_NOTICE_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("the signal " + name + " was not sent");
        }
    }

    @Override
    public void erase(int member) throws IOException {
        Folders.delete(data(member));
        Files.deleteIfExists(logFile(member));
    }

    @Override
    public String log(int member) throws IOException {
        return Files.exists(logFile(member)) ? new String(Files.readAllBytes(logFile(member)), UTF_8) : "";
    }

    @Override
    public void close() throws IOException, InterruptedException {
        Folders.delete(folder);
        try (OutputStream pipe = cleaner.getOutputStream()) {
            pipe.write('\n');
        }
        cleaner.waitFor();
    }
}
