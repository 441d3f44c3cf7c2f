package io.althing.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Converts the class files of old libraries to the format of Java 8. The JVM's ahead-of-time cache
/// rejects classes that were compiled for Java 5. Without the conversion, loading and verifying
/// picocli took half of the time of a `ctl` command.
public final class ClassFileUpgrade {
    private static final String CLASS = ".class";

    private ClassFileUpgrade() {}

    /// Rewrites each jar in a folder that contains old classes.
    ///
    /// @param arguments the folder with the jars
    public static void main(String[] arguments) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
            for (Path jar : jars) {
                if (hasOldClass(jar)) {
                    upgrade(jar);
                }
            }
        }
    }

    private static boolean hasOldClass(Path jar) throws IOException {
        try (ZipFile file = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(file.entries())) {
                if (entry.getName().endsWith(CLASS)) {
                    try (InputStream in = file.getInputStream(entry)) {
                        if (isOld(in.readNBytes(8))) {
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    /// Returns whether a class file is older than Java 6, which introduced stack maps.
    ///
    /// @param head the first bytes of the file: the magic number, the minor version and the major
    ///     version
    private static boolean isOld(byte[] head) {
        return (head[6] << Byte.SIZE | head[7]) < ClassFile.JAVA_6_VERSION;
    }

    private static void upgrade(Path jar) throws IOException {
        Path part = jar.resolveSibling(jar.getFileName() + ".part");
        try (ZipFile file = new ZipFile(jar.toFile());
                URLClassLoader classes =
                        new URLClassLoader(new URL[] {jar.toUri().toURL()});
                OutputStream out = Files.newOutputStream(part);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            ClassFile classFile =
                    ClassFile.of(ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(classes)));
            for (ZipEntry old : Collections.list(file.entries())) {
                ZipEntry entry = new ZipEntry(old.getName());
                // Keep the timestamp, so that the same input produces the same jar.
                entry.setTime(old.getTime());
                zip.putNextEntry(entry);
                try (InputStream in = file.getInputStream(old)) {
                    byte[] content = in.readAllBytes();
                    boolean isConverted = old.getName().endsWith(CLASS) && isOld(content);
                    zip.write(isConverted ? upgraded(classFile, content) : content);
                }
                zip.closeEntry();
            }
        }
        Files.move(part, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    /// Builds the class again, which computes the stack maps that the newer version requires.
    private static byte[] upgraded(ClassFile classFile, byte[] old) {
        ClassModel model = classFile.parse(old);
        return classFile.build(model.thisClass().asSymbol(), builder -> {
            builder.withVersion(ClassFile.JAVA_8_VERSION, 0);
            for (ClassElement element : model) {
                copy(element, builder);
            }
        });
    }

    private static void copy(ClassElement element, ClassBuilder builder) {
        switch (element) {
            case ClassFileVersion _ -> {}
            case MethodModel method ->
                builder.transformMethod(method, MethodTransform.transformingCode(CodeTransform.ACCEPT_ALL));
            default -> builder.with(element);
        }
    }
}
