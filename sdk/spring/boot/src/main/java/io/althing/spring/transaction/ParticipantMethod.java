package io.althing.spring.transaction;

import io.althing.client.kv.Bytes;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.spring.json.JsonCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/// A bean method that the cluster calls. Its arguments are stored as a JSON array.
///
/// @param bean the bean, which may be a proxy, such as for `@Transactional`
record ParticipantMethod(Object bean, Method method, JsonCodec json) {
    ParticipantMethod {
        Class<?> result = method.getReturnType();
        if (result != void.class && result != Reply.class) {
            throw new IllegalStateException(method + " must return nothing or a Reply: the cluster calls it");
        }
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers)) {
            throw new IllegalStateException(
                    method + " must not be private, static or final: Spring's proxies cannot pass on calls of it");
        }
        ReflectionUtils.makeAccessible(method);
    }

    /// Finds a method by its name and parameter types.
    ///
    /// @param role what the method is needed for, which the error message mentions
    /// @throws IllegalStateException if there is no such method
    static Method find(Class<?> type, String name, String role, Class<?>... parameters) {
        Method found = ReflectionUtils.findMethod(type, name, parameters);
        if (found == null) {
            throw new IllegalStateException(type.getName() + " has no method '" + name + "' with the parameters "
                    + Arrays.toString(parameters) + " for " + role);
        }
        return found;
    }

    static Bytes write(JsonCodec json, @Nullable Object... arguments) {
        return Bytes.of(json.write(arguments));
    }

    /// Invokes the method. A parameter of type [Call] receives the call, and the other parameters
    /// receive the elements of the JSON array in order.
    Reply run(Call call) throws Exception {
        String values = call.input().utf8();
        Class<?>[] types = method.getParameterTypes();
        @Nullable Object[] arguments = new Object[types.length];
        int position = 0;
        for (int i = 0; i < types.length; i++) {
            arguments[i] = types[i] == Call.class
                    ? call
                    : json.readElement(values, position++, method.getGenericParameterTypes()[i]);
        }
        try {
            return method.invoke(bean, arguments) instanceof Reply reply ? reply : Reply.done();
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }
}
