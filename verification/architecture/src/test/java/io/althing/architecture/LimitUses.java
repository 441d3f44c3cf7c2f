package io.althing.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds out whether the code that uses a constant calls the mechanism for fair shares. The compiler
/// inlines constants, so their uses come from the source, and the calls from the class files.
final class LimitUses {
    private static final int CALLS_MAX = 4;

    private final Field constant;

    /// The main sources of the constant's module, by the internal name of their class.
    private final Map<String, String> sources = new TreeMap<>();

    private final Map<String, ClassModel> classes = new TreeMap<>();
    private final Map<String, List<String>> typesByText = new TreeMap<>();

    private record Call(String type, String method) {}

    LimitUses(Field constant) {
        this.constant = constant;
        String file = constant.getDeclaringClass().getNestHost().getName().replace('.', '/') + ".java";
        try (var modules = Files.walk(Path.of("../.."), 2)) {
            Path root = modules.map(each -> each.resolve("src/main/java"))
                    .filter(each -> Files.exists(each.resolve(file)))
                    .findFirst()
                    .orElseThrow();
            try (var files = Files.walk(root)) {
                for (Path each : files.filter(Files::isRegularFile).toList()) {
                    sources.put(root.relativize(each).toString().replace(".java", ""), Files.readString(each));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean reachShares() {
        return sources.keySet().stream().flatMap(this::usesIn).anyMatch(method -> reaches(method, CALLS_MAX));
    }

    /// Returns the methods of a class that use the constant, or a number that is computed from it.
    private Stream<MethodModel> usesIn(String type) {
        String source = sources.get(type);
        if (!source.contains(constant.getName())) {
            return Stream.empty();
        }
        String declaring = constant.getDeclaringClass().getSimpleName();
        boolean isImported = Pattern.compile("import static .*" + declaring + "." + constant.getName())
                .matcher(source)
                .find();
        String prefix = isImported || type.endsWith("/" + declaring) ? "(?<![\\w#.])" : declaring + "\\.";
        return Pattern.compile(prefix + constant.getName() + "\\b(?! =)")
                .matcher(source)
                .results()
                .flatMap(use -> {
                    int before = Math.max(source.lastIndexOf(';', use.start()), source.lastIndexOf('{', use.start()));
                    long after = source.substring(0, before + 1).lines().count();
                    long last = source.substring(0, use.end()).lines().count();
                    return withNested(type)
                            .flatMap(this::methods)
                            .filter(method -> code(method)
                                    .anyMatch(each ->
                                            each instanceof LineNumber at && at.line() > after && at.line() <= last));
                })
                .flatMap(method -> {
                    var self = new Call(type, method.methodName().stringValue());
                    boolean isNumber = method.methodType().stringValue().endsWith(")J");
                    return Stream.concat(
                            Stream.of(method),
                            containing(self.method)
                                    .flatMap(this::methods)
                                    .filter(other -> isNumber && calls(other).anyMatch(self::equals)));
                });
    }

    private boolean reaches(MethodModel method, int callsLeft) {
        // A pool of memory applies the shares to each of its leases.
        return calls(method)
                .anyMatch(call -> call.type.startsWith("io/althing/store/share/")
                        || call.equals(new Call("io/althing/store/memory/MemoryPool", "limit"))
                        || callsLeft > 1 && targets(call).anyMatch(target -> reaches(target, callsLeft - 1)));
    }

    private Stream<String> containing(String text) {
        return typesByText
                .computeIfAbsent(
                        text,
                        _ -> sources.keySet().stream()
                                .filter(type -> sources.get(type).contains(text) && !type.endsWith("package-info"))
                                .toList())
                .stream();
    }

    private Stream<String> withNested(String type) {
        var nested = parse(type).findAttribute(Attributes.nestMembers()).stream()
                .flatMap(each -> each.nestMembers().stream());
        return Stream.concat(Stream.of(type), nested.map(each -> each.asInternalName()));
    }

    private Stream<MethodModel> targets(Call call) {

        String clause = "implements " + call.type.substring(call.type.lastIndexOf('/') + 1);
        return Stream.concat(
                named(call.type, call.method), containing(clause).flatMap(type -> named(type, call.method)));
    }

    /// Returns the methods with a name, and the lambdas inside them.
    private Stream<MethodModel> named(String type, String name) {
        return methods(type)
                .filter(each -> each.methodName().equalsString(name)
                        || each.methodName().stringValue().startsWith("lambda$" + name + "$"));
    }

    private static Stream<Call> calls(MethodModel method) {
        return code(method)
                .filter(InvokeInstruction.class::isInstance)
                .map(InvokeInstruction.class::cast)
                .map(each -> new Call(each.owner().asInternalName(), each.name().stringValue()))
                .filter(call -> call.type.startsWith("io/althing/"))
                .distinct();
    }

    private static Stream<CodeElement> code(MethodModel method) {
        return method.code().stream().flatMap(CodeModel::elementStream);
    }

    private Stream<MethodModel> methods(String type) {
        return parse(type).methods().stream();
    }

    private ClassModel parse(String type) {
        return classes.computeIfAbsent(type, _ -> {
            try (var in = LimitUses.class.getResourceAsStream("/" + type + ".class")) {
                return ClassFile.of().parse(in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
