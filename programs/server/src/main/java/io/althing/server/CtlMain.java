package io.althing.server;

import io.althing.cli.Cli;
import io.althing.cli.command.ContextFile;
import io.althing.cli.terminal.Terminal;
import io.althing.server.ctl.FileCommands;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/// The entry point of `ctl.jar`, which has the commands that manage a cluster and its data.
///
/// The class path of `ctl.jar` contains only client libraries. Commands that work on a member's
/// files need the server's libraries, so the launcher script runs those commands with the server
/// program.
public final class CtlMain {
    private static final String UNIX = "unix";

    private CtlMain() {}

    public static void main(String[] arguments) {
        List<String> command = List.of(arguments);
        configureLibraries(mayUseUnixSocket(command, System.getenv()));
        if (!command.isEmpty() && command.getFirst().equals(CtlTraining.COMMAND)) {
            // The JVM writes the AOT cache during a regular exit, so the faster end() cannot be used here.
            System.exit(CtlTraining.run(command.getLast()));
        }
        end(run(command));
    }

    /// Disables library features whose startup costs more time than they save in a short-lived
    /// process.
    static void configureLibraries(boolean mayUseUnixSocket) {
        // Logging accepts any class as its configuration. Object configures nothing, so there is no log output.
        System.setProperty("java.util.logging.config.class", Object.class.getName());
        // Registering Netty's events with Java Flight Recorder would take a third of the time of a request.
        System.setProperty("io.netty.jfr.enabled", "false");
        // Buffer pools pay off only in a process that sends many requests.
        System.setProperty("io.netty.allocator.type", "unpooled");
        System.setProperty("io.grpc.netty.useCustomAllocator", "false");
        if (!mayUseUnixSocket) {
            // Loading Netty's native library would take a tenth of the time of a request.
            System.setProperty("io.netty.transport.noNative", "true");
        }
    }

    /// Returns whether the command might connect to a Unix socket, for which gRPC needs Netty's
    /// native library. Such an address can come from the arguments, from the environment or from
    /// the file of saved contexts.
    static boolean mayUseUnixSocket(List<String> arguments, Map<String, String> environment) {
        String known = environment.getOrDefault("ALTHING_ENDPOINTS", "");
        return known.contains(UNIX)
                || arguments.stream().anyMatch(each -> each.contains(UNIX))
                || Files.exists(ContextFile.file(environment));
    }

    static int run(List<String> arguments) {
        Terminal terminal = StandardStreams.terminal();
        // Use a lambda, because `ServeFlags::new` would load the class at once, and the class needs the server's
        // libraries.
        return new Cli(terminal, FileCommands.commands(() -> new ServeFlags(), terminal)).run(arguments);
    }

    /// Exits the process with the given exit code. This is faster than [System#exit], which
    /// initialises logging.
    static void end(int code) {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread());
        } catch (IllegalStateException e) {
            // A signal has started the shutdown already. Wait for the shutdown hooks, which release what the
            // command holds.
            System.exit(code);
        }
        Runtime.getRuntime().halt(code);
    }
}
