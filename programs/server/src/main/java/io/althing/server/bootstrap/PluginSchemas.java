package io.althing.server.bootstrap;

import io.althing.node.MemberStartException;
import io.althing.platform.encoding.Schema;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.engine.FileErrors;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Prevents a plugin jar from misreading the data that an earlier version of the plugin has stored.
///
/// The data directory holds a schema file for the state machine of each plugin, and each start
/// compares the current schema with that file. The built-in state machines are checked by the build
/// instead.
public final class PluginSchemas {
    private static final int FIRST_NUMBER = 128;

    /// The new content of each schema file that is missing or out of date.
    private final Map<Path, List<String>> changed = new TreeMap<>();

    private PluginSchemas() {}

    /// Loads the state machines and reports errors in plugins. This must be the first use of the
    /// state machines, because the JVM reports only once why a class cannot be initialised.
    ///
    /// @throws MemberStartException if a jar declares an invalid state machine, such as one whose
    ///     number is already in use
    public static void load(Supplier<StateMachineModules> installed) throws MemberStartException {
        try {
            Objects.requireNonNull(installed.get());
        } catch (IllegalArgumentException | ExceptionInInitializerError | ServiceConfigurationError e) {
            Throwable cause = e;
            while (cause instanceof Error && cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new MemberStartException(
                    "a feature cannot be used: "
                            + (cause instanceof IllegalArgumentException ? cause.getMessage() : cause),
                    e);
        }
    }

    /// Compares the plugins' current schemas with the schema files in a data directory. Call this
    /// method before the store is opened.
    ///
    /// @throws MemberStartException if a state machine declares records that cannot be stored, or
    ///     is incompatible with its stored data
    public static PluginSchemas check(StateMachineModules modules, Path directory) throws MemberStartException {
        var schemas = new PluginSchemas();
        for (StateMachineModule module : modules.all()) {
            if (module.number() >= FIRST_NUMBER && module instanceof TypedStateMachine<?> typed) {
                schemas.check(typed, directory.resolve("schema-" + module.number() + ".txt"));
            }
        }
        return schemas;
    }

    private void check(TypedStateMachine<?> stateMachine, Path file) throws MemberStartException {
        String refusal = "the state machine " + stateMachine.name() + " cannot be used: ";
        List<String> current;
        List<String> stored;
        try {
            current = stateMachine.schema().lines();
            stored = Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IllegalArgumentException | IOException e) {
            throw new MemberStartException(refusal + FileErrors.explain(e), e);
        }
        // Additions to a plugin's schema need no new feature level (version of the stored format), because a plugin
        // cannot define one.
        List<String> violations = Schema.violations(stored, 0, current, FeatureLevel.NEWEST);
        if (!violations.isEmpty()) {
            throw new MemberStartException(refusal + violations.getFirst() + "; see \"Change what is stored\" in"
                    + " docs/contribute/extending.md, or edit " + file + " if a class or a field was only renamed");
        }
        if (!current.equals(stored)) {
            changed.put(file, current);
        }
    }

    /// Writes the changed schema files into the data directory. The member must have opened the
    /// directory already.
    public void store() throws MemberStartException {
        for (var each : changed.entrySet()) {
            Path next = each.getKey().resolveSibling(each.getKey().getFileName() + ".new");
            try {
                Files.deleteIfExists(next);
                Files.write(next, each.getValue(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
                Files.move(next, each.getKey(), StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                throw new MemberStartException("cannot write " + each.getKey() + ": " + FileErrors.explain(e), e);
            }
        }
    }
}
