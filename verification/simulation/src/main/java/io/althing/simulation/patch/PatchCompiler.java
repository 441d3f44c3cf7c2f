package io.althing.simulation.patch;

import io.althing.simulation.run.SimulationRunner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles production source with patches, in memory, and loads it for simulated runs. The files
/// of production stay unchanged.
public final class PatchCompiler {
    private final Path sources;
    private final Map<String, String> instrumented = new TreeMap<>();
    private final Map<String, byte[]> instrumentedClasses;
    private final Map<Integer, SimulationRunner> runners = new HashMap<>();

    /// Compiles the production source with all patches of the kinds chance and mark.
    ///
    /// @param sources the root of the source tree
    /// @throws IllegalArgumentException if a patch does not match the source; the message names the
    ///     patch
    public PatchCompiler(Path sources) {
        this.sources = sources;
        for (Patch.Kind kind : List.of(Patch.Kind.MARK, Patch.Kind.CHANCE)) {
            PatchFile.of(kind).forEach(patch -> apply(patch, sources, instrumented));
        }
        this.instrumentedClasses = compile(instrumented);
    }

    /// Returns the runner for the production code with chances and marks. Only one thread at a time
    /// may use it. The runner is cached, because each new runner loads and JIT-compiles all classes
    /// again.
    public SimulationRunner runner() {
        return runner(0);
    }

    /// Returns the cached runner with the given number. Each runner has its own copy of the
    /// classes, so different runners may run in parallel.
    public synchronized SimulationRunner runner(int number) {
        return runners.computeIfAbsent(number, _ -> load(instrumentedClasses));
    }

    /// Returns a new runner for production code with a deliberate bug.
    public SimulationRunner runner(Patch mutant) {
        Map<String, String> files = new TreeMap<>();
        apply(mutant, sources, files);
        Map<String, byte[]> classes = new HashMap<>(instrumentedClasses);
        classes.putAll(compileWithChances(files));
        return load(classes);
    }

    /// Compiles the files that one patch changes, without chances and marks, for a real member.
    /// Returns the bytes of each class by its name.
    ///
    /// @throws IllegalArgumentException if the patch does not match the source or does not compile
    public static Map<String, byte[]> classesOf(Patch patch, Path sources) {
        Map<String, String> files = new TreeMap<>();
        apply(patch, sources, files);
        return compile(files);
    }

    private static Map<String, byte[]> compileWithChances(Map<String, String> files) {
        for (Patch chance : PatchFile.of(Patch.Kind.CHANCE)) {
            applyWherePossible(chance, files);
        }
        return compile(files);
    }

    /// Checks that the mutants match the source and compile. To save time, mutants that change
    /// different lines are compiled together.
    ///
    /// @throws IllegalArgumentException if a mutant does not match or compile; the message names it
    ///     or shows its lines
    public void check(List<Patch> mutants) {
        List<Patch> left = mutants;
        while (!left.isEmpty()) {
            Map<String, String> files = new TreeMap<>();
            List<Patch> others = new ArrayList<>();
            for (Patch mutant : left) {
                Map<String, String> changed = new TreeMap<>(files);
                try {
                    apply(mutant, sources, changed);
                    files = changed;
                } catch (IllegalArgumentException e) {
                    if (files.isEmpty()) {
                        throw e;
                    }
                    others.add(mutant);
                }
            }
            compileWithChances(files);
            left = others;
        }
    }

    private static void apply(Patch patch, Path sources, Map<String, String> files) {
        for (Patch.Hunk hunk : patch.hunks()) {
            try {
                String source = files.containsKey(hunk.file()) ? files.get(hunk.file()) : read(sources, hunk.file());
                files.put(hunk.file(), hunk.apply(source));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "the " + patch.kind().name().toLowerCase(Locale.ROOT) + " " + patch.name()
                                + " does not match the source: " + e.getMessage(),
                        e);
            }
        }
    }

    /// Applies those hunks of a chance that still match. A mutant may have changed the lines that
    /// the chance refers to.
    private static void applyWherePossible(Patch chance, Map<String, String> files) {
        for (Patch.Hunk hunk : chance.hunks()) {
            String source = files.get(hunk.file());
            if (source != null) {
                try {
                    files.put(hunk.file(), hunk.apply(source));
                } catch (IllegalArgumentException _) {
                    // The mutant has changed the lines of this hunk, so skip the hunk.
                }
            }
        }
    }

    private static String read(Path sources, String file) {
        try {
            return Files.readString(sources.resolve(file));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read " + file + " under " + sources.toAbsolutePath() + ": " + e.getMessage(), e);
        }
    }

    private static Map<String, byte[]> compile(Map<String, String> files) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("patches need a JDK; this Java runtime has no compiler");
        }
        List<JavaFileObject> units = new ArrayList<>();
        files.forEach((file, text) -> {
            URI name = URI.create("string:///" + file.substring(file.indexOf("src/main/java/")));
            units.add(SimpleJavaFileObject.forSource(name, text));
        });
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager standard = compiler.getStandardFileManager(null, Locale.ROOT, null);
                Memory memory = new Memory(standard)) {
            List<String> options = List.of("-proc:none", "-nowarn", "-Xlint:none", "-g");
            boolean isDone = units.isEmpty()
                    || compiler.getTask(messages, memory, null, options, null, units)
                            .call();
            if (!isDone) {
                throw new IllegalArgumentException("patches do not compile: " + messages);
            }
            return memory.classes();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static SimulationRunner load(Map<String, byte[]> classes) {
        try {
            return (SimulationRunner) new PatchedClassLoader(classes)
                    .loadClass("io.althing.simulation.Simulation$IsolatedRunner")
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class Memory extends ForwardingJavaFileManager<StandardJavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new TreeMap<>();

        Memory(StandardJavaFileManager standard) {
            super(standard);
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new TreeMap<>();
            written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
            return classes;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                JavaFileManager.Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + name.replace('.', '/') + ".class"), kind) {
                @Override
                public OutputStream openOutputStream() {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    written.put(name, bytes);
                    return bytes;
                }
            };
        }
    }
}
