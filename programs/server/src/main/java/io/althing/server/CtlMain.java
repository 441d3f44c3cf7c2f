package io.althing.server;

import io.althing.cli.Cli;
import io.althing.cli.command.ContextFile;
import io.althing.cli.terminal.Terminal;
import io.althing.server.ctl.FileCommands;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/// The program `ctl.jar`: the commands for a cluster and its data. Its class path has the libraries
/// of a client, and no others. The launcher runs the commands for files with the server's program.
public final class CtlMain {
    private static final String UNIX = "unix";

    private CtlMain() {}

    public static void main(String[] arguments) {
        List<String> command = List.of(arguments);
        configureLibraries(mayUseUnixSocket(command, System.getenv()));
        if (!command.isEmpty() && command.getFirst().equals(CtlTraining.COMMAND)) {
            // The JVM writes its records when it exits.
            System.exit(CtlTraining.run(command.getLast()));
        }
        end(run(command));
    }

    /// Turns off what costs a short process more time than it saves.
    static void configureLibraries(boolean mayUseUnixSocket) {
        // Any class is a configuration; this one configures no output.
        System.setProperty("java.util.logging.config.class", Object.class.getName());
        // To register Netty's events with the JDK's recorder takes a third of the time of a request.
        System.setProperty("io.netty.jfr.enabled", "false");
        // Pools of buffers are for many requests.
        System.setProperty("io.netty.allocator.type", "unpooled");
        System.setProperty("io.grpc.netty.useCustomAllocator", "false");
        if (!mayUseUnixSocket) {
            // To load Netty's native library takes a tenth of the time of a request.
            System.setProperty("io.netty.transport.noNative", "true");
        }
    }

    /// Only Netty's native library connects gRPC to Unix sockets. An address is in the arguments, the
    /// environment or a context.
    static boolean mayUseUnixSocket(List<String> arguments, Map<String, String> environment) {
        String known = environment.getOrDefault("ALTHING_ENDPOINTS", "");
        return known.contains(UNIX)
                || arguments.stream().anyMatch(each -> each.contains(UNIX))
                || Files.exists(ContextFile.file(environment));
    }

    static int run(List<String> arguments) {
        Terminal terminal = StandardStreams.terminal();
        // A reference to the constructor would load the class, which needs the server's libraries.
        return new Cli(terminal, FileCommands.commands(() -> new ServeFlags(), terminal)).run(arguments);
    }

    /// Ends the process faster than [System#exit], which initialises logging.
    static void end(int code) {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread());
        } catch (IllegalStateException e) {
            // After a signal, hooks release what a command holds: this waits for them.
            System.exit(code);
        }
        Runtime.getRuntime().halt(code);
    }
}
