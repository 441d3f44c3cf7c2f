package io.althing.cli.command;

import io.althing.cli.local.RunningCluster;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.cli.terminal.Yaml;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.client.admin.ClusterMember;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The options that all cluster commands share: endpoints, login, TLS and output format. This class
/// also connects to the cluster and prints results accordingly.
///
/// A value on the command line takes precedence over the environment, which takes precedence over
/// the saved context. If endpoints are given, the current context is ignored unless it was selected
/// by name.
public final class CommonOptions extends ArgumentGroup {
    private static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// How long to retry refused connections if `--timeout` is not given. It is short because a
    /// user at a terminal does not want to wait for members to start.
    private static final Duration REFUSED = Duration.ofMillis(200);

    /// Output formats.
    enum Format {
        HUMAN,
        JSON,
        YAML;

        String write(Json object) {
            return this == YAML ? Yaml.of(object) : object.toString();
        }
    }

    private @Nullable Terminal attached;
    private @Nullable ClusterContext clusterContext;
    private @Nullable String password;
    private boolean isSavedLoginIgnored;
    private final Argument<String> contextName =
            option("--context", "NAME", "a cluster of `ctl context`; by default $ALTHING_CONTEXT or the current one");
    private final Argument<String> endpoints = option(
            "--endpoints",
            "HOST:PORT,...",
            "addresses of members; by default $ALTHING_ENDPOINTS, the members of `up`, or " + DEFAULT_ENDPOINT);
    private final Argument<String> user = option(
            "--user", "NAME", "user to log in with; the password is read from" + " $ALTHING_PASSWORD or the terminal");
    private final Argument<Path> authorities =
            option("--cacert", "FILE", "certificate authorities of the members", Path.class);
    private final Argument<Path> certificate = option("--cert", "FILE", "client certificate", Path.class);
    private final Argument<Path> key = option("--key", "FILE", "key of the client certificate, in PKCS#8", Path.class);
    private final Argument<Integer> timeoutSeconds =
            option("--timeout", "SECONDS", "time limit of a request; 10 by default", Integer.class);
    private final Argument<Format> format = option(
            "-o,--output", "human|json|yaml", "json: one object per line; yaml: one document per object", Format.HUMAN);
    private final Argument<Boolean> isEscaped =
            flag("--escaped", "interpret \\xNN, \\n, \\r, \\t and \\\\ in keys and values");

    public CommonOptions(Terminal terminal) {
        attached = terminal;
    }

    /// Creates the options of a [CtlCommand], to which a terminal is attached later.
    CommonOptions() {}

    void attach(Terminal terminal) {
        attached = terminal;
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.help();
    }

    public Terminal terminal() {
        return Objects.requireNonNull(attached);
    }

    /// Returns whether the output format is JSON or YAML, as opposed to text for people.
    public boolean isStructured() {
        return format.get() != Format.HUMAN;
    }

    public void print(String line) {
        terminal().out().println(line);
    }

    public void print(Json object) {
        print(format(object));
    }

    /// Formats an object as YAML if that is the output format, and otherwise as JSON.
    public String format(Json object) {
        return format.get().write(object);
    }

    /// Prints the result of a command: the text for people, or else the object.
    public void print(String human, Json object) {
        print(isStructured() ? format(object) : human);
    }

    /// Prints a result whose object has one field.
    public void print(String human, String name, Object value) {
        print(human, Json.of(name, value));
    }

    public TextTable table(String... titles) {
        return new TextTable(terminal().out(), titles);
    }

    /// Prints a message to standard error, so that it does not mix with the result.
    public void printNote(String line) {
        terminal().err().println("althing: " + line);
    }

    /// Asks the user to confirm an action that cannot be undone. Fails the command if the user
    /// declines or there is no terminal.
    ///
    /// @param what the action, such as `delete the user ann`
    /// @param isSure whether `--yes` was given, in which case nothing is asked
    public void confirm(String what, boolean isSure) {
        ConfirmOption.confirm(terminal(), what, isSure);
    }

    /// Converts a command-line argument to bytes. With `--escaped`, escape sequences such as `\n`
    /// are interpreted.
    public Bytes bytes(String argument) {
        return isEscaped.get() ? EscapedText.unescaped(argument) : Bytes.of(argument);
    }

    public Bytes key(String argument) {
        if (argument.isEmpty()) {
            throw CommandFailure.misused("a key must not be empty; for all keys, use an empty one with --prefix");
        }
        return bytes(argument);
    }

    /// Connects to any member that responds.
    public Althing connect() {
        return connect(options -> options);
    }

    /// Connects to any member that responds, with modified client options.
    ///
    /// @param more modifies the options. For example, [AlthingOptions#lazily] saves one request if
    ///     the command's own first request would reveal an unreachable cluster anyway.
    public Althing connect(UnaryOperator<AlthingOptions> more) {
        return checked(connect(addresses(), more));
    }

    /// Connects only to the first of the [#addresses()]. For a local cluster started by `up`, the
    /// first address belongs to a running member.
    public Althing connectToFirst() {
        return checked(connectTo(addresses().getFirst()));
    }

    private Althing checked(Althing althing) {
        if (!user().isEmpty()) {
            warnIfAuthDisabled(althing);
        }
        return althing;
    }

    /// Connects only to the member at this address.
    public Althing connectTo(String address) {
        return connect(List.of(address), options -> options);
    }

    /// Connects to the member at this address without the usual first read of a key, which a member
    /// without a majority may not serve.
    public Althing connectForDiagnosis(String address) {
        return connect(List.of(address), AlthingOptions::lazily);
    }

    /// Returns the members as any member knows them, even one that has lost its majority.
    public List<ClusterMember> lastKnownMembers() {
        try (Althing althing = connect(addresses(), AlthingOptions::lazily)) {
            List<ClusterMember> members = althing.membership().list().await();
            if (!user().isEmpty() && althing.maintenance().status().await().leader() != 0) {
                warnIfAuthDisabled(althing);
            }
            return members;
        }
    }

    /// Connects to any of these members, whatever endpoints were given.
    public Althing connect(List<String> addresses, UnaryOperator<AlthingOptions> more) {
        AlthingOptions options = AlthingOptions.defaults()
                .tls(tls())
                .timeout(timeout())
                .shortLived()
                .application("althing-ctl");
        if (!timeoutSeconds.isPresent()) {
            options = options.refusedTimeout(REFUSED);
        }
        try {
            return Althing.connect(addresses, more.apply(login(options)));
        } catch (IllegalArgumentException e) {
            // Remove the SDK's suggestion to call a Java method, which a user of ctl cannot do.
            throw CommandFailure.misused(String.valueOf(e.getMessage()).replaceFirst(", or allowPlaintextLogin.*", ""));
        } catch (UncheckedIOException e) {
            throw CommandFailure.misused(e.getMessage() + ": " + e.getCause());
        }
    }

    /// Warns if a user was given although authentication is disabled. Any password is accepted
    /// then, so a wrong one would go unnoticed.
    private void warnIfAuthDisabled(Althing althing) {
        try {
            if (!althing.access().status().await().isEnabled()) {
                printNote("authentication is disabled: the user " + userName()
                        + " and the password were not checked, and every client has all permissions");
            }
        } catch (AlthingException e) {
            // The command itself will report the problem.
        }
    }

    public Duration timeout() {
        if (!timeoutSeconds.isPresent()) {
            return TIMEOUT;
        }
        if (timeoutSeconds.get() < 1) {
            throw CommandFailure.misused("--timeout must be at least 1 second, not " + timeoutSeconds);
        }
        return Duration.ofSeconds(timeoutSeconds.get());
    }

    /// Returns the addresses of the members. If a TLS option is set, addresses without a scheme get
    /// `https://`.
    public List<String> addresses() {
        boolean isTlsMeant = authorities() != null || certificate() != null;
        String given = hasEndpoints()
                ? givenEndpoints()
                : String.join(",", RunningCluster.endpoints(terminal().environment()));
        return Arrays.stream((given.isEmpty() ? DEFAULT_ENDPOINT : given).split(",", -1))
                .map(String::strip)
                .map(each -> isTlsMeant && !each.contains("://") ? "https://" + each : each)
                .toList();
    }

    /// Returns whether the endpoints were given explicitly, by an option, the environment or a
    /// context.
    public boolean hasEndpoints() {
        return !givenEndpoints().isEmpty();
    }

    private String givenEndpoints() {
        String known = selectedContext().isEmpty() ? terminal().variable("ALTHING_ENDPOINTS") : "";
        String other = known.isEmpty() ? context().endpoints() : known;
        return endpoints.get().isEmpty() ? other : endpoints.get();
    }

    private ClusterContext context() {
        ClusterContext known = clusterContext;
        if (known == null) {
            known = readContext();
            clusterContext = known;
        }
        return known;
    }

    /// Returns the name of the context that `--context` or `ALTHING_CONTEXT` selects, or an empty
    /// string.
    private String selectedContext() {
        return contextName.get().isEmpty() ? terminal().variable("ALTHING_CONTEXT") : contextName.get();
    }

    private ClusterContext readContext() {
        String selected = selectedContext();
        boolean isElsewhere = !endpoints.get().isEmpty()
                || !terminal().variable("ALTHING_ENDPOINTS").isEmpty();
        if (selected.isEmpty() && isElsewhere) {
            // Ignore the current context, so that its password is not sent to another cluster.
            return ClusterContext.NONE;
        }
        Path file = ContextFile.file(terminal().environment());
        ContextFile contextFile;
        try {
            contextFile = ContextFile.read(file);
        } catch (IOException e) {
            throw CommandFailure.failed(String.valueOf(e.getMessage()));
        }
        String name = selected.isEmpty() ? contextFile.current() : selected;
        ClusterContext found = contextFile.all().get(name);
        if (found == null && !name.isEmpty()) {
            throw CommandFailure.misused("there is no context " + name + " in " + file + ", only "
                    + (contextFile.all().isEmpty()
                            ? "none"
                            : String.join(", ", contextFile.all().keySet()))
                    + "; `ctl context set " + name + " --endpoints HOST:PORT` creates it");
        }
        return found == null ? ClusterContext.NONE : found;
    }

    private static @Nullable Path path(@Nullable Path given, String known) {
        return given != null ? given : known.isEmpty() ? null : Path.of(known);
    }

    public @Nullable Path authorities() {
        return path(authorities.orNull(), context().cacert());
    }

    public @Nullable Path certificate() {
        return path(certificate.orNull(), context().cert());
    }

    public @Nullable Path key() {
        return path(key.orNull(), context().key());
    }

    private Tls tls() {
        Path authority = authorities();
        Path chain = certificate();
        Path secret = key();
        if ((chain == null) != (secret == null)) {
            throw CommandFailure.misused("--cert and --key need each other: use both");
        }
        Tls trust = authority == null ? Tls.system() : Tls.trusting(authority);
        return chain == null || secret == null ? trust : trust.withCertificate(chain, secret);
    }

    /// Returns the user to log in as, possibly in the form `NAME:PASSWORD`. Returns an empty string
    /// for no login.
    public String user() {
        if (!user.get().isEmpty() || !bearerToken().isEmpty()) {
            return user.get();
        }
        return savedLogin() instanceof SavedLogin saved
                ? saved.user()
                : context().user();
    }

    /// Returns the token in `ALTHING_ACCESS_TOKEN`, unless `--user` is given. Returns an empty
    /// string if there is none. `ALTHING_TOKEN` is the fencing token that `ctl lock` sets.
    public String bearerToken() {
        return user.get().isEmpty() && !isSavedLoginIgnored ? terminal().variable("ALTHING_ACCESS_TOKEN") : "";
    }

    /// Makes this command use only the user of `--user` or of the context.
    public void ignoreSavedLogin() {
        isSavedLoginIgnored = true;
    }

    /// Makes this command use a session, whatever the options say.
    public void logInAs(SavedLogin login) {
        user.set(login.user());
        password = login.secret();
    }

    private @Nullable SavedLogin savedLogin() {
        boolean isWanted = user.get().isEmpty()
                && !isSavedLoginIgnored
                && SavedLogin.exists(terminal().environment());
        return isWanted ? SavedLogin.find(terminal().environment(), addresses()) : null;
    }

    public String userName() {
        String all = user();
        int colon = all.indexOf(':');
        return colon < 0 ? all : all.substring(0, colon);
    }

    private AlthingOptions login(AlthingOptions options) {
        if (!bearerToken().isEmpty()) {
            return options.bearerToken(this::bearerToken);
        }
        return user().isEmpty() ? options : options.login(userName(), password());
    }

    /// Returns the password of the user that [#user()] names. The terminal is asked for it at most
    /// once.
    public String password() {
        String known = password;
        if (known == null) {
            known = findPassword();
            password = known;
        }
        return known;
    }

    private String findPassword() {
        if (savedLogin() instanceof SavedLogin saved) {
            if (saved.expires().isBefore(Instant.now())) {
                throw CommandFailure.failed(
                        "the login of " + saved.user() + " has expired: run `ctl login` again, or `ctl logout`");
            }
            return saved.secret();
        }
        int colon = user().indexOf(':');
        if (colon >= 0) {
            return user().substring(colon + 1);
        }
        String variable = terminal().variable("ALTHING_PASSWORD");
        String stored = user.get().isEmpty() ? context().password() : "";
        if (!variable.isEmpty() || !stored.isEmpty()) {
            return variable.isEmpty() ? stored : variable;
        }
        String typed = terminal().input().askPassword("Password of " + userName() + ": ");
        if (typed == null) {
            throw CommandFailure.misused(
                    "no password for " + userName() + ", and no terminal to read it from: set ALTHING_PASSWORD");
        }
        return typed;
    }
}
