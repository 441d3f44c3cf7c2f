package io.althing.cli.local;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One member of a cluster on this machine: its ports, its files and its process.
///
/// @param folder the folder of the cluster
/// @param number the number of the member, starting at 1
public record LocalMember(Path folder, int number) {
    static final int COUNT_MAX = 7;
    static final String HOST = "127.0.0.1";

    private static final List<Integer> CLIENT_PORTS = List.of(2379, 22379, 32379, 42379, 52379, 62379, 12379);

    /// The offset that each member adds to the default ports of the other protocols. The resulting
    /// ports stay below the range that the operating system uses for outgoing connections.
    private static final List<Integer> PORT_OFFSETS = List.of(0, 10_000, 20_000, 10_002, 20_002, 10_004, 20_004);

    public String name() {
        return "m" + number;
    }

    int clientPort() {
        return CLIENT_PORTS.get(number - 1);
    }

    int peerPort() {
        return clientPort() + 1;
    }

    int portOffset() {
        return PORT_OFFSETS.get(number - 1);
    }

    public String endpoint() {
        return HOST + ":" + clientPort();
    }

    String peerUrl() {
        return "http://" + HOST + ":" + peerPort();
    }

    public String consoleUrl() {
        return "http://" + endpoint() + "/ui/";
    }

    Path dataDirectory() {
        return folder.resolve(name());
    }

    Path log() {
        return folder.resolve(name() + ".log");
    }

    Path pidFile() {
        return folder.resolve(name() + ".pid");
    }

    /// Returns the first flags on the member's command line. The process is recognised by them,
    /// even if it was started from another checkout.
    List<String> identifyingFlags() {
        return List.of("--name", name(), "--data-dir", dataDirectory().toString());
    }

    /// Returns the process that the pid file names, if it is running and really is this member.
    Optional<ProcessHandle> process() {
        return recordedProcess(pidFile(), identifyingFlags());
    }

    static Optional<ProcessHandle> recordedProcess(Path pidFile, List<String> identifyingFlags) {
        String flags = " " + String.join(" ", identifyingFlags) + " ";
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                    .filter(process -> process.info().commandLine().orElse("").contains(flags));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    public boolean isRunning() {
        return process().isPresent();
    }

    /// Returns the address of each protocol other than etcd's, as the member has logged them at its
    /// most recent start.
    Map<String, String> servedAddresses() throws IOException {
        Pattern started =
                Pattern.compile("event=protocol_started protocol=([a-z0-9]+) listen=\\[[a-z]+://(.*?):(\\d+)[],]");
        Map<String, String> complete = new LinkedHashMap<>();
        Map<String, String> latest = new LinkedHashMap<>();
        readLog(0, line -> {
            Matcher protocol = started.matcher(line);
            if (protocol.find()) {
                String host = MemberSettings.isWildcard(protocol.group(2)) ? HOST : protocol.group(2);
                latest.put(protocol.group(1), host + ":" + protocol.group(3));
            } else if (line.contains("event=serving ")) {
                complete.clear();
                complete.putAll(latest);
                latest.clear();
            }
        });
        return latest.isEmpty() ? complete : latest;
    }

    /// Returns the notes of the warnings that the member has ignored one of its settings.
    ///
    /// @param position the length of the log before the member's start
    List<String> ignoredSettings(long position) throws IOException {
        Pattern warning = Pattern.compile("event=(?:init_skipped|root_password_differs) note=\"(.*)\"");
        List<String> notes = new ArrayList<>();
        readLog(position, line -> warning.matcher(line).results().forEach(found -> notes.add(found.group(1))));
        return notes;
    }

    /// Returns the last lines that the log has after a position.
    List<String> lastLogLines(long position, int count) throws IOException {
        var last = new ArrayDeque<String>();
        readLog(position, line -> {
            last.add(line);
            if (last.size() > count) {
                last.remove();
            }
        });
        return List.copyOf(last);
    }

    /// Passes each line of the log to the consumer. It avoids [Files#lines], which would fail on
    /// the incomplete character that a killed process may leave.
    private void readLog(long position, Consumer<String> lines) throws IOException {
        try (var file = Files.newByteChannel(log())) {
            var text = new InputStreamReader(Channels.newInputStream(file.position(position)), StandardCharsets.UTF_8);
            new BufferedReader(text).lines().forEach(lines);
        }
    }
}
