package io.althing.server.bootstrap;

import io.althing.node.MemberStartException;
import io.althing.platform.encoding.Schema;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.cluster.FeatureLevel;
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

/// Keeps a jar from misreading what an earlier version of it has stored. The data directory has the schema
/// of each state machine that is not part of the server; the build checks those that are.
public final class PluginSchemas {
    private static final int FIRST_NUMBER = 128;

    /// The schemas that differ from their files.
    private final Map<Path, List<String>> changed = new TreeMap<>();

    private PluginSchemas() {}

    /// Loads the state machines for the first time: the JVM tells only once why a class cannot be initialised.
    ///
    /// @throws MemberStartException if a jar declares something wrong, such as a number that is taken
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

    /// Compares the schemas with those in a data directory, before its store is opened.
    ///
    /// @throws MemberStartException if a state machine cannot store its records, or cannot read its data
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
            throw new MemberStartException(refusal + e.getMessage(), e);
        }
        // A jar cannot add a feature level, so what is new in it needs none.
        List<String> violations = Schema.violations(stored, 0, current, FeatureLevel.NEWEST);
        if (!violations.isEmpty()) {
            throw new MemberStartException(refusal + violations.getFirst() + "; see \"Change what is stored\" in"
                    + " docs/contribute/extending.md, or edit " + file + " if a class or a field was only renamed");
        }
        if (!current.equals(stored)) {
            changed.put(file, current);
        }
    }

    /// Writes the schemas into the data directory, which the member must have opened.
    public void store() throws MemberStartException {
        for (var each : changed.entrySet()) {
            Path next = each.getKey().resolveSibling(each.getKey().getFileName() + ".new");
            try {
                Files.deleteIfExists(next);
                Files.write(next, each.getValue(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
                Files.move(next, each.getKey(), StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                throw new MemberStartException("cannot write " + each.getKey() + ": " + e.getMessage(), e);
            }
        }
    }
}
