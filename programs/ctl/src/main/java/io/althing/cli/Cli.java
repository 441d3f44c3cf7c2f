package io.althing.cli;

import io.althing.api.mapping.Spelling;
import io.althing.cli.admin.AlarmCommands;
import io.althing.cli.admin.AuditCommand;
import io.althing.cli.admin.AuthCommands;
import io.althing.cli.admin.EndpointCommands;
import io.althing.cli.admin.LimitCommands;
import io.althing.cli.admin.MaintenanceCommands;
import io.althing.cli.admin.MemberCommands;
import io.althing.cli.admin.RoleCommands;
import io.althing.cli.admin.StandbyCommands;
import io.althing.cli.admin.TeamCommands;
import io.althing.cli.admin.UserCommands;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.CompletionCommand;
import io.althing.cli.command.ContextCommands;
import io.althing.cli.command.Subcommand;
import io.althing.cli.consul.ConsulKeyCommands;
import io.althing.cli.coordination.ElectCommand;
import io.althing.cli.coordination.IdCommands;
import io.althing.cli.coordination.LockCommand;
import io.althing.cli.coordination.SessionCommands;
import io.althing.cli.importer.ImportCommand;
import io.althing.cli.kv.ChangesCommand;
import io.althing.cli.kv.DelCommand;
import io.althing.cli.kv.EditCommand;
import io.althing.cli.kv.GetCommand;
import io.althing.cli.kv.LeaseCommands;
import io.althing.cli.kv.LogCommand;
import io.althing.cli.kv.LsCommand;
import io.althing.cli.kv.PutCommand;
import io.althing.cli.kv.RevertCommand;
import io.althing.cli.kv.TreeCommand;
import io.althing.cli.kv.TxnCommand;
import io.althing.cli.kv.WatchCommand;
import io.althing.cli.login.LoginCommands;
import io.althing.cli.login.TokenCommands;
import io.althing.cli.terminal.Terminal;
import io.althing.client.error.AlthingException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Parses the command line of `ctl` and runs the command that it names.
///
/// The exit code is 0 for success, 1 if something was not found, was refused or failed, and 2 for
/// wrong usage. `lock` and `elect` return the exit code of the command that they ran.
public final class Cli {
    private static final String COMPLETION = "completion";
    private static final String HELP = "--help";

    private final Terminal terminal;
    private final List<Subcommand> more;

    public Cli(Terminal terminal) {
        this(terminal, List.of());
    }

    /// Creates the command line with additional commands.
    ///
    /// @param more commands that need more than the SDK, such as those that work on a member's
    ///     files
    public Cli(Terminal terminal, List<Subcommand> more) {
        this.terminal = terminal;
        this.more = List.copyOf(more);
    }

    /// Runs the command in `arguments`, and returns the exit code.
    public int run(List<String> arguments) {
        OptionOrder optionOrder = new OptionOrder(terminal);
        int at = isHelp(arguments) ? arguments.size() : optionOrder.commandAt(arguments);
        int code = 0;
        if (arguments.stream().anyMatch(Cli::isGarbled)) {
            printError("an argument has characters that Java could not decode, because the locale is not installed or"
                    + " is not UTF-8; run the command with LC_ALL=C.UTF-8");
            code = CommandFailure.MISUSED;
        } else if (at < arguments.size() && arguments.get(at).startsWith("-")) {
            CommandSpec common = Arguments.specOf(new CommonOptions(terminal));
            printError(arguments.get(at) + " must follow a command: only options that all commands have may precede it"
                    + advice(similarOptions(common, arguments.get(at)), "althing ctl"));
            code = CommandFailure.MISUSED;
        } else if (at < arguments.size() && arguments.get(at).equals("help")) {
            code = help(arguments.subList(at + 1, arguments.size()));
        } else if (at < arguments.size()) {
            CommandLine root = root(arguments.get(at));
            code = root.execute(optionOrder.commandFirst(root, arguments).toArray(String[]::new));
        } else if (isHelp(arguments) || arguments.contains(HELP)) {
            code = help(List.of());
        } else {
            printError("a command is missing after these options; see `althing ctl --help`");
            code = CommandFailure.MISUSED;
        }
        terminal.out().flush();
        return code;
    }

    /// Prints the first help, or the help of the topic or the command that these words name.
    private int help(List<String> words) {
        var overview = new Overview(all(), () -> new CommandHelp(terminal).commonOptions());
        Optional<String> text = isHelp(words) ? Optional.of(overview.first()) : overview.of(words.getFirst());
        text.ifPresent(terminal.out()::print);
        if (text.isPresent()) {
            return 0;
        }
        List<String> command = new ArrayList<>(words);
        command.add(HELP);
        if (all().stream().anyMatch(each -> each.name().equals(words.getFirst()))) {
            return run(command);
        }
        printError("the help has no topic or command '" + words.getFirst() + "'; see `althing ctl --help`");
        return CommandFailure.MISUSED;
    }

    /// Parses the command in `arguments` as [#run] does, but does not run it.
    ///
    /// @throws ParameterException if the command would be rejected as wrong usage
    public CommandLine.ParseResult parse(List<String> arguments) {
        OptionOrder optionOrder = new OptionOrder(terminal);
        int at = optionOrder.commandAt(arguments);
        CommandLine root = root(at < arguments.size() ? arguments.get(at) : "");
        return root.parseArgs(optionOrder.commandFirst(root, arguments).toArray(String[]::new));
    }

    /// Builds the model of all commands and their options. This is slow: it takes longer than most
    /// commands take to run.
    public CommandLine commands() {
        CommandLine root = new CommandLine(CommandSpec.create().name("althing ctl"));
        all().forEach(each -> each.addTo(root, terminal));
        return root;
    }

    /// The JVM replaces each byte of an argument that it cannot decode. Such an argument would name
    /// another key or file than the user has typed.
    private static boolean isGarbled(String argument) {
        return argument.indexOf('\uFFFD') >= 0 && !"UTF-8".equals(System.getProperty("sun.jnu.encoding"));
    }

    private static boolean isHelp(List<String> arguments) {
        return arguments.isEmpty()
                || arguments.size() == 1 && List.of("help", "-h", HELP).contains(arguments.getFirst());
    }

    private static boolean isOfTeams(Subcommand command) {
        return command.name().startsWith("team ");
    }

    private List<Subcommand> all() {
        List<Subcommand> all = new ArrayList<>(data());
        all.addAll(coordination());
        all.addAll(ApplicationCommands.all(terminal));
        all.addAll(cluster());
        more.stream().filter(each -> !isOfTeams(each)).forEach(all::add);
        all.addAll(LoginCommands.all());
        all.addAll(own());
        return all;
    }

    /// Builds the picocli model with only the command that the user has named.
    ///
    /// @param word the first word of the command
    private CommandLine root(String word) {
        CommandLine root = new CommandLine(CommandSpec.create().name("althing ctl"));
        List<Subcommand> all = all();
        String name = word.equals("compaction") ? "compact" : word;
        Optional<Subcommand> meant =
                all.stream().filter(each -> each.name().equals(name)).findFirst();
        if (meant.isPresent()) {
            meant.get().addTo(root, terminal);
        } else {
            // The command is unknown. Register all names, to suggest similar ones.
            all.forEach(each -> each.mentionIn(root));
        }
        // Treat an argument that begins with @ as a plain value, not as a file of further arguments.
        return root.setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8))
                .setExecutionStrategy(parsed -> CommandHelp.printOrRun(terminal, parsed))
                .setParameterExceptionHandler(this::misused)
                .setExecutionExceptionHandler((e, _, _) -> failed(e));
    }

    private List<Subcommand> data() {
        return List.of(
                Subcommand.of(
                        "get",
                        () -> new GetCommand(),
                        "Show the value of a key, or all keys and values with a prefix."),
                Subcommand.of("put", () -> new PutCommand(), "Write a key."),
                Subcommand.of("del", () -> new DelCommand(), "Delete a key, or all keys with a prefix."),
                Subcommand.of(
                        "txn",
                        () -> new TxnCommand(),
                        "Run a transaction: several operations together, depending on conditions. It is read from a"
                                + " file or"
                                + " standard input, in etcdctl's format:",
                        "comparisons, operations if all hold, operations if not, an empty line after each part."
                                + " For example:",
                        "    mod(\"key\") > \"0\"",
                        "",
                        "    put key \"was there\"",
                        "",
                        "    put key \"is new\""),
                Subcommand.of(
                        "ls",
                        () -> new LsCommand(),
                        "Show one level below a prefix: keys, and folders with their number of keys."),
                Subcommand.of(
                        "tree", () -> new TreeCommand(), "Show the keys below a prefix as a tree, split at slashes."),
                Subcommand.of(
                        "log",
                        () -> new LogCommand(),
                        "Show who changed a key, znode or service, when and how; also of a deleted one."),
                Subcommand.of(
                        "revert",
                        () -> new RevertCommand(),
                        "Restore the value that a key, znode or instance had at a revision."),
                Subcommand.of(
                        "changes",
                        () -> new ChangesCommand(),
                        "Show what has changed recently in all features, the newest first."),
                Subcommand.of(
                        "watch",
                        () -> new WatchCommand(),
                        "Show changes of a key, or of all keys with a prefix, until Ctrl-C."),
                Subcommand.of(
                        "edit",
                        () -> new EditCommand(),
                        "Edit a value in $VISUAL or $EDITOR. Refused if another client changed it meanwhile."),
                Subcommand.of(
                        "consul",
                        () -> ConsulKeyCommands.of(),
                        "The keys of Consul's clients: get, list, put, delete."),
                Subcommand.of(
                        "migrate",
                        () -> MigrateCommands.of(),
                        "Move in from another system while it runs, with a way back; or copy its data once."),
                Subcommand.of(
                        "import",
                        () -> new ImportCommand(),
                        "Import the keys of a file that `get --prefix -o json`, `etcdctl get -w json` or the JSON"
                                + " gateway"
                                + " wrote. Existing keys are replaced. Leases are not imported."));
    }

    private List<Subcommand> coordination() {
        return List.of(
                Subcommand.of(
                        "lease", () -> LeaseCommands.of(), "Leases of keys: grant, list, show, keep-alive, revoke."),
                Subcommand.of(
                        "lock",
                        () -> LockCommand.of(),
                        "Hold a lock while a command runs, or until Ctrl-C. The command finds the fencing token in"
                                + " $ALTHING_TOKEN."),
                Subcommand.of(
                        "elect",
                        () -> new ElectCommand(),
                        "Wait for leadership, and lead while a command runs or until Ctrl-C; or show the leaders of"
                                + " an election, with --listen.",
                        "The command finds the fencing token in $ALTHING_TOKEN and the election in $ALTHING_ELECTION."),
                Subcommand.of(
                        "session",
                        () -> SessionCommands.of(),
                        "Sessions, in which locks, semaphores and elections are held: list, end."),
                Subcommand.of(
                        "id",
                        () -> IdCommands.of(),
                        "Unique ids: snowflake, segment, sequence, uuid, ulid; decode shows the parts of an id."));
    }

    private List<Subcommand> cluster() {
        List<Subcommand> all = new ArrayList<>(List.of(
                Subcommand.of(
                        "member", () -> MemberCommands.of(), "Members: list, add, remove, update, promote, replace."),
                Subcommand.of("endpoint", () -> EndpointCommands.of(), "Single members: health, status, hashkv."),
                Subcommand.of(
                        "standby",
                        () -> StandbyCommands.of(),
                        "A standby at another site: status, switch, promote, rejoin."),
                Subcommand.of("alarm", () -> AlarmCommands.of(), "Alarms, which stop writes: list, disarm."),
                Subcommand.of(
                        "auth",
                        () -> AuthCommands.of(),
                        "Authentication: enable, disable, status, allow-anonymous, deny-anonymous."),
                Subcommand.of(
                        "user",
                        () -> UserCommands.of(),
                        "Users: add, delete, get, list, passwd, grant-role, revoke-role."),
                Subcommand.of("token", () -> TokenCommands.of(), "Tokens for programs: create, list, rotate, revoke."),
                Subcommand.of(
                        "role",
                        () -> RoleCommands.of(),
                        "Roles: add, delete, get, list, features, grant-permission, revoke-permission."),
                Subcommand.of(
                        "team",
                        () -> TeamCommands.of(
                                more.stream().filter(Cli::isOfTeams).toList()),
                        "Teams that share the cluster: add, list, show, update, delete, export, restore, delete-data."),
                Subcommand.of(
                        "limit",
                        () -> LimitCommands.of(),
                        "Limits of users, roles and teams: set, remove, show, usage."),
                Subcommand.of(
                        "audit",
                        () -> new AuditCommand(),
                        "Show administrative changes of the cluster, the newest last: users, roles, members,"
                                + " leadership, alarms, compactions, locks released by force. It needs the role"
                                + " root, or permission"
                                + " to read althing/audit/.")));
        all.addAll(MaintenanceCommands.all());
        all.addAll(DiagnosticCommands.all());
        return all;
    }

    private List<Subcommand> own() {
        return List.of(
                Subcommand.of(
                        "context",
                        () -> ContextCommands.of(terminal),
                        "Named clusters, stored in a file: list, use, set, delete."),
                Subcommand.of(
                        COMPLETION,
                        () -> new CompletionCommand(terminal, this::commands),
                        "Print a script for the shell's completion of commands and options.",
                        "In ~/.bashrc: source <(althing ctl completion bash)"));
    }

    private int misused(ParameterException e, String[] arguments) {
        CommandSpec command = e.getCommandLine().getCommandSpec();
        if (e instanceof UnmatchedArgumentException unmatched && isUnknownCommand(command, unmatched)) {
            String word = unmatched.getUnmatched().getFirst();
            List<String> similar =
                    Spelling.corrections(word, command.subcommands().keySet());
            printError("unknown command '" + word + "'"
                    + advice(similar.isEmpty() ? unmatched.getSuggestions() : similar, command.qualifiedName()));
            return CommandFailure.MISUSED;
        }
        List<String> unknown = Arrays.stream(arguments)
                .takeWhile(each -> !each.equals("--"))
                .filter(each -> isUnknownOption(command, each))
                .toList();
        List<String> similar = unknown.isEmpty() ? List.of() : similarOptions(command, unknown.getFirst());
        String hint = !unknown.isEmpty() && similar.isEmpty() ? "; put values that begin with a dash after `--`" : "";
        printError(e.getMessage() + hint + advice(similar, command.qualifiedName()));
        return CommandFailure.MISUSED;
    }

    private static List<String> similarOptions(CommandSpec command, String argument) {
        String name = argument.split("=", 2)[0];
        // All options of one letter are equally similar.
        return name.length() <= 2
                ? List.of()
                : Spelling.corrections(name, command.optionsMap().keySet());
    }

    private static String advice(List<String> similar, String command) {
        String names = String.join(" or ", similar.stream().limit(2).toList());
        return (similar.isEmpty() ? "; see `" : "; did you mean " + names + "? See `") + command + " --help`";
    }

    private static boolean isUnknownCommand(CommandSpec command, UnmatchedArgumentException e) {
        return !command.subcommands().isEmpty()
                && command.positionalParameters().isEmpty()
                && !e.getUnmatched().isEmpty()
                && !e.isUnknownOption();
    }

    private static boolean isUnknownOption(CommandSpec command, String argument) {
        String name = argument.split("=", 2)[0];
        return argument.startsWith("-")
                && argument.length() > 1
                && !command.optionsMap().containsKey(name);
    }

    private int failed(Exception failure) {
        switch (failure) {
            case CommandFailure known -> {
                printError(String.valueOf(known.getMessage()));
                return known.exitCode();
            }
            case AlthingException known -> printError(CommandFailure.explain(known));
            case IllegalArgumentException known -> {
                printError(String.valueOf(known.getMessage()));
                return CommandFailure.MISUSED;
            }
            default -> printError(failure.toString());
        }
        return CommandFailure.FAILED;
    }

    private void printError(String line) {
        terminal.err().println("althing: " + line);
    }
}
