package io.althing.api.mapping;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/// Names this process for operators.
public final class LocalProcess {
    private LocalProcess() {}

    /// Returns the host name, or an empty text if it is not known.
    public static String host() {
        return Host.NAME;
    }

    /// Returns the name of the jar or main class that was started, without any arguments.
    public static String application() {
        String command = System.getProperty("sun.java.command", "").split(" ", 2)[0];
        return command.substring(Math.max(command.lastIndexOf('/'), command.lastIndexOf('\\')) + 1);
    }

    /// Looks up the name once, at its first use, because that can need DNS.
    private static final class Host {
        static final String NAME = lookUp();

        private static String lookUp() {
            String variable = System.getenv("HOSTNAME");
            if (variable != null && !variable.isEmpty()) {
                return variable;
            }
            Path ofLinux = Path.of("/proc/sys/kernel/hostname");
            try {
                return Files.isReadable(ofLinux)
                        ? String.join("", Files.readAllLines(ofLinux))
                        : InetAddress.getLocalHost().getHostName();
            } catch (IOException e) {
                return "";
            }
        }
    }
}
