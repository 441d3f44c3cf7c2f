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
        return CommandGroup.of(
                Subcommand.of("list", ListContexts::new, "Show all contexts; an asterisk marks the current one."),
                Subcommand.of("use", Use::new, "Make a context the current one."),
                Subcommand.of("set", Set::new, "Create or change a context. The first one becomes the current one."),
                Subcommand.of("delete", Delete::new, "Delete a context. The cluster itself does not change."));
    }

    /// The base class of the `context` commands. It reads and writes the file of contexts.
    private abstract class FileCommand extends ArgumentGroup implements Callable<Integer> {

        @Override
        public void declare(Arguments arguments) {
            arguments.help();
            super.declare(arguments);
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
        private final Argument<CommonOptions.Format> format =
                option("-o,--output", "human|json|yaml", "", CommonOptions.Format.HUMAN);

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            if (format.get() == CommonOptions.Format.HUMAN) {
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
                terminal.out().println(format.get().write(out));
            });
            return 0;
        }
    }

    private final class Use extends FileCommand {
        private final Argument<String> name = parameter("NAME");

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            check(contextFile, name.get());
            write(new ContextFile(name.get(), contextFile.all()), "using " + name);
            return 0;
        }
    }

    private final class Set extends FileCommand {
        private final Argument<String> name = parameter("NAME");
        private final Argument<String> endpoints =
                option("--endpoints", "HOST:PORT,...", "addresses of members", String.class);
        private final Argument<String> user = option("--user", "NAME", "user to log in with", String.class);
        private final Argument<Path> cacert = option("--cacert", "FILE", "", Path.class);
        private final Argument<Path> cert = option("--cert", "FILE", "", Path.class);
        private final Argument<Path> key = option("--key", "FILE", "", Path.class);
        private final Argument<Boolean> isPasswordStored = flag(
                "--store-password-in-plain",
                "read the password from the terminal and store it unencrypted in the file");

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            ClusterContext before = contextFile.all().getOrDefault(name.get(), ClusterContext.NONE);
            if (name.get().isBlank() || (user.isPresent() && user.get().contains(":"))) {
                throw CommandFailure.misused(
                        "a context needs a name, and --user takes no password: --store-password-in-plain reads it");
            }
            String userName = !user.isPresent() ? before.user() : user.get();
            // Keep the stored password only if neither --user nor --endpoints is given, because it is valid only
            // for them.
            boolean isSame = !user.isPresent() && !endpoints.isPresent();
            String password = isPasswordStored.get() ? readPassword(userName) : isSame ? before.password() : "";
            ClusterContext after = new ClusterContext(
                    !endpoints.isPresent() ? before.endpoints() : endpoints.get(),
                    userName,
                    password,
                    path(cacert.orNull(), before.cacert()),
                    path(cert.orNull(), before.cert()),
                    path(key.orNull(), before.key()));
            if (after.endpoints().isEmpty()) {
                throw CommandFailure.misused("a context needs --endpoints HOST:PORT,...");
            }
            SortedMap<String, ClusterContext> all = new TreeMap<>(contextFile.all());
            all.put(name.get(), after);
            String current = contextFile.current().isEmpty() ? name.get() : contextFile.current();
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
        private final Argument<String> name = parameter("NAME");
        private final ConfirmOption confirmOption = include(new ConfirmOption());

        @Override
        public Integer call() {
            ContextFile contextFile = read();
            check(contextFile, name.get());
            ConfirmOption.confirm(terminal, "delete the context " + name, confirmOption.isConfirmed());
            SortedMap<String, ClusterContext> all = new TreeMap<>(contextFile.all());
            all.remove(name.get());
            String current = contextFile.current().equals(name.get()) ? "" : contextFile.current();
            write(new ContextFile(current, all), "forgot " + name);
            return 0;
        }
    }
}
