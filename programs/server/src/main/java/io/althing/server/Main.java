package io.althing.server;

import io.althing.agent.AgentProcess;
import io.althing.agent.drift.DriftAgent;
import io.althing.agent.drift.DriftOptions;
import io.althing.agent.node.NodeAgent;
import io.althing.agent.node.NodeOptions;
import io.althing.cli.local.Launcher;
import io.althing.cli.local.LauncherCommands;
import io.althing.cli.local.LauncherException;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberStartException;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.recovery.Quarantine;
import io.althing.platform.concurrent.Background;
import io.althing.platform.feature.Features;
import io.althing.protocol.etcd.EtcdOptions;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.bootstrap.MembersFile;
import io.althing.server.bootstrap.PluginSchemas;
import io.althing.server.config.IdleSettings;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.server.config.UsageException;
import io.althing.server.telemetry.LogSetup;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.FileErrors;
import io.althing.store.memory.HeapShare;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/// The entry point of the program `althing`. It runs a member, an agent, or a command such as
/// `status` or `ctl`.
public final class Main {
    static final int EXIT_FAILED = 1;
    static final int EXIT_USAGE = 2;
    static final int EXIT_REFUSED = 3;

    /// Exit code of a member that stopped itself because of a fatal error. No other failure has it.
    static final int EXIT_HALTED = 70;

    private Main() {}

    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) {
        String command = arguments.isEmpty() ? "help" : arguments.getFirst();
        List<String> rest = arguments.isEmpty() ? List.of() : arguments.subList(1, arguments.size());
        if (!List.of("serve", "agent", "train").contains(command)) {
            disableLogging();
        }
        try {
            switch (command) {
                case "serve" -> serve(rest);
                case "agent" -> agent(rest);
                case "status" ->
                    StandardStreams.out(StatusCommand.of(withEndpoints(rest)).table());
                case "ctl" -> {
                    return CtlMain.run(rest);
                }
                case "wait-ready" -> WaitReadyCommand.await(EndpointOptions.of(rest, 30));
                case "check" -> ServerConfigParser.parse(Settings.read(rest, System.getenv()));
                case "train" -> AotTraining.run(rest);
                case "help", "--help", "-h" -> StandardStreams.out(help());
                default -> throw new UsageException("unknown command " + command + " (see `althing help`)");
            }
            return 0;
        } catch (UsageException e) {
            StandardStreams.error(e.getMessage());
            return EXIT_USAGE;
        } catch (LauncherException e) {
            return e.report(Launcher.ofProperties(), StandardStreams.terminal().err());
        } catch (MemberStartException e) {
            StandardStreams.error(e.getMessage());
            return EXIT_REFUSED;
        } catch (EngineFailure e) {
            StandardStreams.error(e.getMessage());
            return EXIT_FAILED;
        }
    }

    /// Returns the arguments for `status`. If they contain no connection flags, adds the flags for
    /// the local cluster that `up` has started.
    private static List<String> withEndpoints(List<String> arguments) throws LauncherException {
        return arguments.stream().anyMatch(each -> each.matches("--(endpoints|cacert|cert|key|insecure-.*)"))
                ? arguments
                : new LauncherCommands(Launcher.ofProperties(), StandardStreams.terminal()).statusFlags(arguments);
    }

    /// Disables all logging, so that a command reports an error in one line, without the logs of
    /// libraries. This also saves time: initialising a logger takes longer than most commands, and
    /// even [System#exit] requests a logger.
    private static void disableLogging() {
        LogManager.getLogManager().reset();
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        System.setProperty("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
    }

    private static void serve(List<String> arguments) throws UsageException, MemberStartException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            StandardStreams.out(ServeHelp.of(arguments));
            return;
        }
        if (arguments.contains("--version") || arguments.contains("-version")) {
            StandardStreams.out(version());
            return;
        }
        PluginSchemas.load(Features::stateMachines);
        Settings settings = Settings.read(arguments, System.getenv());
        ServerConfig config = ServerConfigParser.parse(settings);
        MemberSupervisor supervisor = new MemberSupervisor(
                config,
                MemberSupervisor.CHECK_INTERVAL,
                new ProcessHalt(config.storage().directory()),
                real -> real,
                _ -> started(config));
        LogSetup.configure(config.logs(), config.name(), supervisor::term);
        System.Logger log = System.getLogger(Main.class.getName());
        logSettings(settings, config, log);
        if (config.recovery().acceptsDataLoss()) {
            // Exit afterwards, so that the flag cannot stay in a unit file and accept a later loss unnoticed.
            ForcedNewCluster.acceptDataLoss(config);
            return;
        }
        if (config.initialCluster().requestsCreation()) {
            MembersFile.createCluster(config);
            return;
        }
        supervisor.start();
        manageMemory(supervisor, log);
        Thread stop = Thread.ofPlatform().name("stop").unstarted(() -> {
            boolean isStoreClosed = supervisor.stop();
            log.log(System.Logger.Level.INFO, "event=stopped name={0}", config.name());
            // A requested stop is a success, so exit with 0 instead of a code that depends on the signal.
            if (isStoreClosed) {
                Runtime.getRuntime().halt(0);
            }
            ImmediateExit.with(0);
        });
        Runtime.getRuntime().addShutdownHook(stop);
        try {
            supervisor.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (MemberStartException | RuntimeException | Error e) {
            Runtime.getRuntime().removeShutdownHook(stop);
            throw e;
        }
        awaitSignal();
    }

    /// Lets the memory of this process follow its load, and warns if there is too little.
    private static void manageMemory(MemberSupervisor supervisor, System.Logger log) {
        var timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("memory").daemon().factory());
        HeapGrowth.start(timer);
        var memory = new MemoryReturn(supervisor::releaseMemory);
        long seconds = MemoryReturn.CHECK_SECONDS;
        Background.scheduleWithFixedDelay(timer, memory::check, seconds, seconds, TimeUnit.SECONDS);
        if (!HeapShare.isHeapSupported()) {
            log.log(
                    System.Logger.Level.WARNING,
                    "event=heap_too_small note=\"a large command can exhaust this heap: give the member at"
                            + " least {0} MiB with -Xmx, and twice as much memory\"",
                    HeapShare.SUPPORTED_HEAP_BYTES_MIN >> 20);
        }
        if (HeapShare.PROCESS.limitBytes() < HeapShare.PROCESS.neededBytes()) {
            log.log(
                    System.Logger.Level.WARNING,
                    "event=memory_too_small note=\"the kernel may kill this member under load: give it at least"
                            + " {0} MiB of memory, or a smaller heap\"",
                    Math.ceilDiv(HeapShare.PROCESS.neededBytes(), 1 << 20));
        }
    }

    private static void started(ServerConfig config) {
        System.getLogger(Main.class.getName())
                .log(
                        System.Logger.Level.INFO,
                        "event=serving name={0} clients={1} peers={2} data={3}",
                        config.name(),
                        config.urls().listenClient(),
                        config.urls().listenPeer(),
                        config.storage().directory());
    }

    private static void agent(List<String> arguments) throws UsageException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            StandardStreams.out(
                    NodeOptions.isSelected(arguments)
                            ? NodeOptions.USAGE
                            : DriftOptions.isSelected(arguments)
                                    ? DriftOptions.USAGE
                                    : AgentProcess.usage()
                                            + "\nWith --stack, it watches a stack for drift:"
                                            + " see `althing agent --stack --help`."
                                            + "\nWith --node and no name, it is a node of Kubernetes:"
                                            + " see `althing agent --node --help`.\n");
            return;
        }
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        try {
            Runnable stop = NodeOptions.isSelected(arguments)
                    ? NodeAgent.start(NodeOptions.parse(arguments, System.getenv()))::close
                    : DriftOptions.isSelected(arguments)
                            ? DriftAgent.start(DriftOptions.parse(arguments, System.getenv()))::close
                            : AgentProcess.start(arguments, System.getenv())::close;
            Runtime.getRuntime()
                    .addShutdownHook(Thread.ofPlatform().name("stop").unstarted(() -> {
                        stop.run();
                        Runtime.getRuntime().halt(0);
                    }));
        } catch (IllegalArgumentException e) {
            throw new UsageException("agent: " + e.getMessage() + " (see `althing agent --help`)");
        } catch (IOException e) {
            throw new UsageException("the agent cannot start: " + FileErrors.explain(e));
        }
        awaitSignal();
    }

    /// Logs the settings that have no effect, but that etcd's rules accept.
    private static void logSettings(Settings settings, ServerConfig config, System.Logger log) {
        if (!settings.overridden().isEmpty()) {
            log.log(
                    System.Logger.Level.WARNING,
                    "event=config flags={0} note=\"ignored, because --config-file or another setting replaces them\"",
                    String.join(",", settings.overridden()));
        }
        for (String warning : IdleSettings.warnings(settings, config)) {
            log.log(System.Logger.Level.WARNING, "event=config note=\"{0}\"", warning);
        }
        if (!settings.ignoredFlags().isEmpty()) {
            log.log(
                    System.Logger.Level.INFO,
                    "event=config flags={0} note=\"accepted for etcd; without effect here\"",
                    String.join(",", settings.ignoredFlags().keySet()));
        }
        if (!settings.unknownVariables().isEmpty()) {
            log.log(
                    System.Logger.Level.WARNING,
                    "event=config variables={0} note=\"unknown environment variables, ignored\"",
                    String.join(",", settings.unknownVariables()));
        }
    }

    private static void awaitSignal() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Handles a fatal error: logs the reason and halts this process immediately.
    private record ProcessHalt(Path dataDirectory) implements FatalErrorHandler {
        @Override
        public void halt(String reason, @Nullable Throwable cause) {
            System.Logger log = System.getLogger(Main.class.getName());
            log.log(System.Logger.Level.ERROR, "event=halted reason=\"" + reason + "\"", cause);
            if (CorruptDataException.isCauseOf(cause)) {
                noteDamage(reason, log);
            }
            ImmediateExit.with(EXIT_HALTED);
        }

        private void noteDamage(String reason, System.Logger log) {
            try {
                Quarantine.markDamaged(new LocalDisk(), dataDirectory, reason);
            } catch (IOException e) {
                log.log(System.Logger.Level.ERROR, "event=damage_not_noted reason=\"" + FileErrors.explain(e) + "\"");
            }
        }

        @Override
        public void rejectedByPeers(String reason) {
            StandardStreams.error(reason);
            ImmediateExit.with(EXIT_REFUSED);
        }
    }

    /// Returns the output of `--version`. The first line has etcd's format, because scripts search
    /// for it.
    private static String version() {
        return "etcd Version: " + EtcdOptions.DEFAULT.version() + "\nServed by: Althing\nJava Version: "
                + Runtime.version() + "\nOS/Arch: " + System.getProperty("os.name") + "/"
                + System.getProperty("os.arch") + "\n";
    }

    private static String help() {
        return """
                althing: a replicated coordination store that speaks etcd v3

                  serve [flags]                              run one member (see serve --help)
                  agent --server URL,... [flags]             run an agent beside applications (see agent --help)
                  status --endpoints host:port,... [--user NAME]
                                                             show the members behind these endpoints
                  ctl <command>                              keys, locks, backups and more (see ctl help)
                  wait-ready --endpoints host:port,... [--timeout seconds]
                                                             return once every endpoint serves

                For https endpoints: --cacert FILE, --cert FILE --key FILE, --insecure-skip-tls-verify
                """;
    }
}
