package io.althing.spring.boot3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/// The auto-configuration is compiled with Spring Boot 4. Each class and method that it names must
/// exist in Spring Boot 3.5, too, also in code that [ShopTest] does not reach.
class LinkageTest {
    /// Their conditions exclude them, and this module has a replacement for each.
    private static final String ONLY_FOR_BOOT_4 = "io/althing/spring/(actuate/AlthingHealthIndicator"
            + "|integration/AlthingLockRegistry|json/Jackson3Codec"
            + "|boot/Althing(Health|LockRegistry|Json)AutoConfiguration)(\\$.*)?";

    @Test
    void allCommonClassesLinkWithSpringBoot3() throws Exception {
        var missing = new TreeMap<String, String>();
        Resource[] files =
                new PathMatchingResourcePatternResolver().getResources("classpath*:io/althing/spring/**/*.class");
        for (Resource file : files) {
            ClassModel model = ClassFile.of().parse(file.getContentAsByteArray());
            String name = model.thisClass().asInternalName();
            if (name.matches(ONLY_FOR_BOOT_4) || name.contains("/boot3/")) {
                continue;
            }
            for (PoolEntry entry : model.constantPool()) {
                if (!exists(entry)) {
                    missing.put(entry.toString(), name);
                }
            }
            if (missing.isEmpty()) {
                unimplemented(name).forEach(method -> missing.put(method, name));
            }
        }
        assertThat(files).hasSizeGreaterThan(100);
        assertThat(missing).isEmpty();
    }

    private static boolean exists(PoolEntry entry) {
        return switch (entry) {
            case ClassEntry type -> isOfJdk(type) || read(type).isPresent();
            case MemberRefEntry member ->
                isOfJdk(member.owner())
                        || members(member.owner()).contains(member.name().stringValue() + member.type());
            default -> true;
        };
    }

    private static boolean isOfJdk(ClassEntry type) {
        return type.asInternalName().matches("(\\[|javax?/).*");
    }

    private static Optional<ClassModel> read(ClassEntry type) {
        try {
            byte[] bytes = new ClassPathResource(type.asInternalName() + ".class").getContentAsByteArray();
            return Optional.of(ClassFile.of().parse(bytes));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns the names and descriptors of the fields and methods of a type and its supertypes.
    private static Set<String> members(ClassEntry type) {
        Set<String> members = new HashSet<>();
        read(type).ifPresent(model -> {
            Stream.concat(model.superclass().stream(), model.interfaces().stream())
                    .forEach(parent -> members.addAll(members(parent)));
            members.removeIf(inherited -> inherited.startsWith("<init>"));
            model.fields().forEach(field -> members.add(field.fieldName().stringValue() + field.fieldType()));
            model.methods().forEach(method -> members.add(method.methodName().stringValue() + method.methodType()));
        });
        return members;
    }

    private static Stream<String> unimplemented(String name) throws ClassNotFoundException {
        Class<?> type = Class.forName(name.replace('/', '.'), false, LinkageTest.class.getClassLoader());
        return Arrays.stream(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .filter(_ -> !Modifier.isAbstract(type.getModifiers()))
                .map(Object::toString);
    }
}
