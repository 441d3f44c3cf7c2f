package io.althing.architecture.classpath;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MethodTypeEntry;
import java.lang.classfile.constantpool.NameAndTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;

/// The jars of one class path. Finds the classes that our code refers to and that no jar contains.
final class ClassPath implements AutoCloseable {
    private static final String SUFFIX = ".class";
    private static final Set<String> JDK_PACKAGES = ModuleLayer.boot().modules().stream()
            .flatMap(module -> module.getPackages().stream())
            .collect(Collectors.toSet());

    /// The references of each class, by its name and checksum. Most classes are on several class
    /// paths, and are parsed only once.
    private static final Map<String, List<String>> REFERENCES = new ConcurrentHashMap<>();

    /// The class `from` refers to the class `to`.
    record Reference(String from, String to) {
        @Override
        public String toString() {
            return from + " -> " + to;
        }
    }

    private final Map<Path, JarFile> jars = new LinkedHashMap<>();

    /// The jar of each of our classes, by the name of the class.
    private final Map<String, JarFile> ours = new HashMap<>();

    /// Adds a jar, and the jars that its manifest names if it is one of ours.
    void add(Path path) throws IOException {
        if (jars.containsKey(path)) {
            return;
        }
        var jar = new JarFile(path.toFile(), false);
        jars.put(path, jar);
        boolean isMerged = path.endsWith("ctl-libraries.jar");
        // Maven marks the jars of our modules with this folder, but ctl.jar does not have it.
        if (jar.getEntry("META-INF/maven/io.althing/") == null && !path.endsWith("ctl.jar") && !isMerged) {
            return;
        }
        // Our own jars also contain classes in the packages of others, such as generated messages.
        jar.stream()
                .map(ZipEntry::getName)
                .filter(file -> file.endsWith(SUFFIX) && (!isMerged || file.startsWith("io/althing/")))
                .map(file -> file.substring(0, file.length() - SUFFIX.length()).replace('/', '.'))
                .forEach(name -> ours.putIfAbsent(name, jar));
        Manifest manifest = jar.getManifest();
        if (manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH) instanceof String others) {
            for (String other : others.split(" ")) {
                // Like the JVM, ignore a jar that does not exist. A tool's jar can be in another tool's lib.
                if (Files.exists(path.resolveSibling(other))) {
                    add(path.resolveSibling(other));
                }
            }
        }
    }

    /// Returns the references to classes that are neither in these jars nor in the JDK.
    ///
    /// @param isStart selects the classes of ours at which the search starts. It continues with
    ///     each class of ours that they refer to.
    /// @throws IllegalArgumentException if `isStart` selects no class
    List<Reference> missing(Predicate<String> isStart) throws IOException {
        Deque<String> queue =
                new ArrayDeque<>(ours.keySet().stream().filter(isStart).toList());
        if (queue.isEmpty()) {
            throw new IllegalArgumentException("no class to check in " + jars.keySet());
        }
        Set<String> seen = new HashSet<>(queue);
        Map<String, Boolean> isPresent = new HashMap<>();
        List<Reference> missing = new ArrayList<>();
        while (!queue.isEmpty()) {
            String from = queue.remove();
            for (String to : references(from)) {
                if (ours.containsKey(to)) {
                    if (seen.add(to)) {
                        queue.add(to);
                    }
                } else if (!isPresent.computeIfAbsent(to, this::contains)) {
                    missing.add(new Reference(from, to));
                }
            }
        }
        return missing;
    }

    private boolean contains(String name) {
        String file = file(name);
        return JDK_PACKAGES.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))))
                || jars.values().stream().anyMatch(jar -> jar.getEntry(file) != null);
    }

    private static String file(String name) {
        return name.replace('.', '/') + SUFFIX;
    }

    private List<String> references(String name) throws IOException {
        JarFile jar = ours.get(name);
        ZipEntry entry = jar.getEntry(file(name));
        String key = name + " " + entry.getCrc();
        if (!REFERENCES.containsKey(key)) {
            try (InputStream in = jar.getInputStream(entry)) {
                REFERENCES.put(key, references(ClassFile.of().parse(in.readAllBytes())));
            }
        }
        return REFERENCES.get(key);
    }

    /// Returns the classes in the code and in the descriptors of fields and methods. Annotations do
    /// not count, because the JVM ignores an annotation whose class is missing.
    private static List<String> references(ClassModel model) {
        Set<String> descriptors = new HashSet<>();
        model.fields().forEach(field -> descriptors.add(field.fieldType().stringValue()));
        model.methods().forEach(method -> descriptors.add(method.methodType().stringValue()));
        for (PoolEntry entry : model.constantPool()) {
            switch (entry) {
                case ClassEntry type -> descriptors.add(type.asSymbol().descriptorString());
                case NameAndTypeEntry member -> descriptors.add(member.type().stringValue());
                case MethodTypeEntry type -> descriptors.add(type.descriptor().stringValue());
                default -> {}
            }
        }
        Set<String> names = new HashSet<>();
        for (String descriptor : descriptors) {
            // A descriptor writes a class as in `Ljava/lang/String;`.
            for (int start = descriptor.indexOf('L'); start >= 0; ) {
                int end = descriptor.indexOf(';', start);
                names.add(descriptor.substring(start + 1, end).replace('/', '.').intern());
                start = descriptor.indexOf('L', end);
            }
        }
        return List.copyOf(names);
    }

    @Override
    public void close() throws IOException {
        for (JarFile jar : jars.values()) {
            jar.close();
        }
    }
}
