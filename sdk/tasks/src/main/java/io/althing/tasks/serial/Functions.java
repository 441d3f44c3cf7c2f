package io.althing.tasks.serial;

import io.ray.api.function.RayFunc;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Converts a method reference or lambda to a name that can be sent, and resolves that name to the
/// method in a worker.
public final class Functions {
    /// Describes a remote function on the caller's side.
    ///
    /// @param id the class name, method name and method descriptor, separated by `#`
    /// @param name a short name for messages, such as `Counter.add`
    /// @param callSite the source line that first called the function. Each method reference in a
    ///     program has its own class, so the stack is walked once per method reference rather than
    ///     once per call
    public record Named(String id, String className, String name, String callSite) {}

    private static final ClassValue<AtomicReference<@Nullable Named>> NAMES = new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable Named> computeValue(Class<?> type) {
            return new AtomicReference<>();
        }
    };

    private final AllowList allowList;
    private final Map<String, Executable> found = new ConcurrentHashMap<>();

    public Functions(AllowList allowList) {
        this.allowList = allowList;
    }

    /// Returns the id, name and call site of a function.
    ///
    /// @throws IllegalArgumentException unless the function is a method reference or a lambda that
    ///     captures nothing
    public static Named name(RayFunc function) {
        Named named = NAMES.get(function.getClass()).get();
        if (named == null) {
            SerializedLambda lambda = lambda(function);
            String type = lambda.getImplClass().replace('/', '.');
            named = new Named(
                    String.join("#", type, lambda.getImplMethodName(), lambda.getImplMethodSignature()),
                    type,
                    String.join(".", type.substring(type.lastIndexOf('.') + 1), lambda.getImplMethodName()),
                    callSite());
            NAMES.get(function.getClass()).set(named);
        }
        return named;
    }

    /// Returns the innermost stack frame of this thread that is in the user's code, outside Ray's
    /// API and the runtime.
    public static String callSite() {
        for (StackTraceElement frame : new Throwable().getStackTrace()) {
            String name = frame.getClassName();
            if (!name.startsWith("io.ray.api.")
                    && !name.startsWith("java.")
                    && !name.startsWith("io.althing.tasks.runtime.")
                    && !name.equals(Functions.class.getName())) {
                return frame.toString();
            }
        }
        return "an unknown place";
    }

    /// Returns the method or constructor for an id that [#name] has produced.
    public Executable find(String id) {
        Executable known = found.get(id);
        if (known != null) {
            return known;
        }
        String[] parts = id.split("#", -1);
        Class<?> type = allowList.code(parts[0]);
        try {
            Class<?>[] parameters = MethodType.fromMethodDescriptorString(parts[2], allowList.loader())
                    .parameterArray();
            Executable executable = parts[1].equals("<init>")
                    ? type.getDeclaredConstructor(parameters)
                    : method(type, parts[1], parameters);
            executable.setAccessible(true);
            found.put(id, executable);
            return executable;
        } catch (NoSuchMethodException | TypeNotPresentException e) {
            throw new IllegalArgumentException(
                    "The job's path on this machine has another version of " + parts[0]
                            + ". Give all machines the same jars. " + e,
                    e);
        }
    }

    private static Method method(Class<?> type, String name, Class<?>[] parameters) throws NoSuchMethodException {
        try {
            return type.getDeclaredMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            return type.getMethod(name, parameters);
        }
    }

    private static SerializedLambda lambda(RayFunc function) {
        SerializedLambda lambda;
        try {
            Method replace = function.getClass().getDeclaredMethod("writeReplace");
            replace.setAccessible(true);
            lambda = (SerializedLambda) replace.invoke(function);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "A remote function must be a method reference, such as Words::count.", e);
        }
        if (lambda.getCapturedArgCount() > 0) {
            throw new IllegalArgumentException("A remote function cannot capture variables or `this`. "
                    + "Refer to a static method, and pass them as arguments.");
        }
        return lambda;
    }
}
