package io.althing.feature.kubernetes.simulation.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.platform.controller.ControllerContext;
import io.althing.simulation.cluster.SimScheduler;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Records when the controllers of each term start, and annotates each object that they create with
/// their term.
final class LeaderTerms {
    private static final String ANNOTATION = "simulation/term";

    /// The start of the controllers of one term.
    ///
    /// @param revision the revision that the new leader had applied, which includes all entries of
    ///     earlier terms
    record Beginning(long term, long revision, long nanos) {}

    private final List<Beginning> beginnings = new ArrayList<>();
    private final SimScheduler scheduler;

    LeaderTerms(SimScheduler scheduler) {
        this.scheduler = scheduler;
    }

    ObjectApis observe(ObjectApis apis) {
        return proxy(
                ObjectApis.class,
                (_, method, arguments) -> method.getName().equals("forController")
                        ? signing(apis, (ControllerContext) arguments[0])
                        : method.invoke(apis, arguments));
    }

    private ObjectApi signing(ObjectApis apis, ControllerContext context) {
        beginnings.add(new Beginning(context.term(), context.member().store().revision(), scheduler.nowNanos()));
        ObjectApi api = apis.forController(context);
        return proxy(ObjectApi.class, (_, method, arguments) -> {
            if (method.getName().equals("create")
                    && ((WriteOptions) arguments[2]).subresource().isEmpty()) {
                ObjectNode signed = ((ObjectNode) arguments[1]).deepCopy();
                Metadata.of(signed).withObjectProperty("annotations").put(ANNOTATION, Long.toString(context.term()));
                arguments[1] = signed;
            }
            return method.invoke(api, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /// Returns the term of the controller that created an object; 0 if a user created it.
    static long creatorOf(JsonNode object) {
        return object.path("metadata").path("annotations").path(ANNOTATION).asLong();
    }

    /// Returns the latest term whose controllers had begun before a revision.
    Beginning before(long revision) {
        return beginnings.stream()
                .filter(each -> each.revision < revision)
                .max(Comparator.comparingLong(Beginning::term))
                .orElse(new Beginning(0, 0, 0));
    }
}
