package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassFileUpgradeTest {
    private static final int JAVA_5 = 49;

    @TempDir
    Path folder;

    @Test
    void aClassOfJava5GetsANewerVersionAndWorksAsBefore() throws Exception {
        Path jar = folder.resolve("old.jar");
        write(jar, JAVA_5);
        ClassFileUpgrade.main(new String[] {folder.toString()});
        assertThat(version(jar)).isEqualTo(ClassFile.JAVA_8_VERSION);
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()})) {
            var max = loader.loadClass("Old").getMethod("max", int.class, int.class);
            assertThat(max.invoke(null, 3, 5)).isEqualTo(5);
            assertThat(max.invoke(null, 7, 5)).isEqualTo(7);
        }
    }

    @Test
    void aJarWithoutOldClassesIsLeftAlone() throws Exception {
        Path jar = folder.resolve("new.jar");
        write(jar, ClassFile.JAVA_8_VERSION);
        Object before = Files.readAttributes(jar, "*").get("fileKey");
        ClassFileUpgrade.main(new String[] {folder.toString()});
        assertThat(Files.readAttributes(jar, "*").get("fileKey")).isEqualTo(before);
    }

    /// A class with a branch, which needs a stack map from Java 7 on.
    private static void write(Path jar, int version) throws Exception {
        byte[] old = ClassFile.of()
                .build(
                        ClassDesc.of("Old"),
                        type -> type.withVersion(version, 0)
                                .withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_SUPER)
                                .withMethodBody(
                                        "max",
                                        MethodTypeDesc.of(
                                                ConstantDescs.CD_int, ConstantDescs.CD_int, ConstantDescs.CD_int),
                                        ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC,
                                        code -> {
                                            var isLess = code.newLabel();
                                            code.iload(0).iload(1).if_icmplt(isLess);
                                            code.iload(0).ireturn();
                                            code.labelBinding(isLess).iload(1).ireturn();
                                        }));
        try (OutputStream out = Files.newOutputStream(jar);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            zip.putNextEntry(new ZipEntry("Old.class"));
            zip.write(old);
            zip.closeEntry();
        }
    }

    private static int version(Path jar) throws Exception {
        try (ZipFile file = new ZipFile(jar.toFile())) {
            byte[] content = file.getInputStream(file.getEntry("Old.class")).readAllBytes();
            return ClassFile.of().parse(content).majorVersion();
        }
    }
}
