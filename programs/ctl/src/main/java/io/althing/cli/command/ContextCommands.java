package io.althing.cli.command;

import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The `context` commands. A context saves the endpoints, user and certificates of a cluster under
/// a name, so that they have to be entered only once.
public final class ContextCommands {
    private final Terminal terminal;

    private ContextCommands(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine of(Terminal terminal) {
        return new ContextCommands(terminal).group();
    }

    private CommandLine group() {
        return CommandGroup.of(new ListContexts(), new Use(), new Set(), new Delete());
    }

    /// The base class of the `context` commands. It reads and writes the file of contexts.
    private abstract class FileCommand implements Callable<Integer>, HasArguments {

        @Override
        public void declare(Arguments arguments) {
            arguments.help();
        }

        Path file() {
            return ContextFile.file(terminal.environment());
        }

        ContextFile read() {
            try {
                return ContextFile.read(file());
            } catch (IOException e) {
                throw CommandFailure.failed(String.valueOf(e.getMessage()));
            }
        }

        void write(ContextFile contextFile, String message) {
            try {
                contextFile.write(file());
            } catch (IOException e) {
                throw CommandFailure.failed("cannot write " + file() + ": " + e);
            }
            terminal.out().println(message);
        }

        static void check(ContextFile contextFile, String name) {
            if (!contextFile.all().containsKey(name)) {
                throw CommandFailure.failed("there is no context " + name + ", only "
                        + (contextFile.all().isEmpty()
                                ? "none"
                                : String.join(", ", contextFile.all().keySet()))
                        + "; `ctl context set " + name + " --endpoints HOST:PORT` creates it");
            }
        }
    }

    private final class ListContexts extends FileCommand {
        private CommonOptions.Format format = CommonOptions.Format.HUMAN;

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show all contexts; an asterisk marks the current one.");
            arguments.option("-o,--output", "human|json|yaml", "", CommonOptions.Format.class, value -> format = value);
        }

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            if (format == CommonOptions.Format.HUMAN) {
                try (TextTable textTable = new TextTable(terminal.out(), "", "NAME", "ENDPOINTS", "USER", "TLS")) {
                    contextFile
                            .all()
                            .forEach((name, each) -> textTable.row(
                                    name.equals(contextFile.current()) ? "*" : "",
                                    name,
                                    each.endpoints(),
                                    each.user(),
                                    each.cacert().isEmpty() && each.cert().isEmpty() ? "" : "yes"));
                }
                return 0;
            }
            contextFile.all().forEach((name, each) -> {
                var out = Json.of("name", name).with("inUse", name.equals(contextFile.current()));
                for (Map.Entry<String, String> value : each.values().entrySet()) {
                    if (value.getKey().equals("password")) {
                        out.with("hasPassword", true);
                    } else {
                        out.with(value.getKey(), value.getValue());
                    }
                }
                terminal.out().println(format.write(out));
            });
            return 0;
        }
    }

    private final class Use extends FileCommand {
        private String name = "";

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("use", "Make a context the current one.");
            arguments.parameter("NAME", value -> name = value);
        }

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            check(contextFile, name);
            write(new ContextFile(name, contextFile.all()), "using " + name);
            return 0;
        }
    }

    private final class Set extends FileCommand {
        private String name = "";
        private @Nullable String endpoints;
        private @Nullable String user;
        private @Nullable Path cacert;
        private @Nullable Path cert;
        private @Nullable Path key;
        private boolean isPasswordStored;

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("set", "Create or change a context. The first one becomes the current one.");
            arguments.parameter("NAME", value -> name = value);
            arguments.option("--endpoints", "HOST:PORT,...", "addresses of members", value -> endpoints = value);
            arguments.option("--user", "NAME", "user to log in with", value -> user = value);
            arguments.option("--cacert", "FILE", "", Path.class, value -> cacert = value);
            arguments.option("--cert", "FILE", "", Path.class, value -> cert = value);
            arguments.option("--key", "FILE", "", Path.class, value -> key = value);
            arguments.flag(
                    "--store-password-in-plain",
                    "read the password from the terminal and store it unencrypted in the file",
                    value -> isPasswordStored = value);
        }

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            ClusterContext before = contextFile.all().getOrDefault(name, ClusterContext.NONE);
            if (name.isBlank() || (user != null && user.contains(":"))) {
                throw CommandFailure.misused(
                        "a context needs a name, and --user takes no password: --store-password-in-plain reads it");
            }
            String userName = user == null ? before.user() : user;
            // Keep the stored password only if neither --user nor --endpoints is given, because it is valid only
            // for them.
            boolean isSame = user == null && endpoints == null;
            String password = isPasswordStored ? readPassword(userName) : isSame ? before.password() : "";
            ClusterContext after = new ClusterContext(
                    endpoints == null ? before.endpoints() : endpoints,
                    userName,
                    password,
                    path(cacert, before.cacert()),
                    path(cert, before.cert()),
                    path(key, before.key()));
            if (after.endpoints().isEmpty()) {
                throw CommandFailure.misused("a context needs --endpoints HOST:PORT,...");
            }
            SortedMap<String, ClusterContext> all = new TreeMap<>(contextFile.all());
            all.put(name, after);
            String current = contextFile.current().isEmpty() ? name : contextFile.current();
            write(new ContextFile(current, all), "kept " + name + " in " + file());
            return 0;
        }

        private String readPassword(String userName) {
            if (userName.isEmpty()) {
                throw CommandFailure.misused("--store-password-in-plain needs --user NAME");
            }
            String typed = terminal.input().askPassword("Password of " + userName + ": ");
            if (typed == null) {
                throw CommandFailure.misused("no terminal to read the password of " + userName
                        + "; in scripts, set ALTHING_PASSWORD instead");
            }
            return typed;
        }

        private static String path(@Nullable Path given, String before) {
            return given == null ? before : given.toAbsolutePath().toString();
        }
    }

    private final class Delete extends FileCommand {
        private String name = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("delete", "Delete a context. The cluster itself does not change.");
            arguments.parameter("NAME", value -> name = value);
            confirmOption.declare(arguments);
        }

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            check(contextFile, name);
            ConfirmOption.confirm(terminal, "delete the context " + name, confirmOption.isConfirmed());
            SortedMap<String, ClusterContext> all = new TreeMap<>(contextFile.all());
            all.remove(name);
            String current = contextFile.current().equals(name) ? "" : contextFile.current();
            write(new ContextFile(current, all), "forgot " + name);
            return 0;
        }
    }
}
