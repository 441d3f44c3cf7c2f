package io.althing.fuzz.operations;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.IntegerEntry;
import java.lang.classfile.constantpool.LongEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeSet;

/// The constants in the code of a state machine: its reserved names and its limits.
///
/// @param values the records in its static fields, such as defaults
record Constants(List<String> texts, List<Long> numbers, Facts values) {
    /// Reads the class and those that it uses, in its own package and below.
    static Constants of(Class<?> root) {
        String prefix = root.getPackageName().replace('.', '/');
        var texts = new TreeSet<>(List.of("root"));
        var numbers = new TreeSet<>(List.of(100L, 1_000L, 50_000L));
        var values = new Facts();
        var seen = new TreeSet<String>();
        var open = new ArrayDeque<>(List.of(root.getName().replace('.', '/')));
        while (!open.isEmpty()) {
            String name = open.remove();
            if (!name.startsWith(prefix) || !seen.add(name)) {
                continue;
            }
            addStaticRecords(name, values);
            for (PoolEntry entry : ClassFile.of().parse(bytesOf(root, name)).constantPool()) {
                switch (entry) {
                    case ClassEntry used -> open.add(used.asInternalName());
                    // A concatenation has this character in place of each variable.
                    case StringEntry text ->
                        texts.addAll(List.of(text.stringValue().split("\u0001", -1)));
                    case IntegerEntry number -> numbers.add((long) number.intValue());
                    case LongEntry number -> numbers.add(number.longValue());
                    default -> {}
                }
            }
        }
        // Messages, and the lists of components that records have.
        texts.removeIf(text -> text.contains(" ") || text.matches("\\w+(;\\w+)+"));
        return new Constants(List.copyOf(texts), List.copyOf(numbers), values);
    }

    private static void addStaticRecords(String internalName, Facts values) {
        try {
            for (Field field : Class.forName(internalName.replace('/', '.')).getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) && field.getType().isRecord()) {
                    field.setAccessible(true);
                    values.with("", field.get(null));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] bytesOf(Class<?> root, String name) {
        try (var in = root.getResourceAsStream("/" + name + ".class")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
