package io.althing.compatibility.tasks.serial;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.tasks.serial.AllowList;
import io.althing.tasks.serial.Marshaller;
import io.althing.testkit.process.ChildProgram;
import io.ray.api.id.ObjectId;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Copies generated object graphs with Ray's serialiser and with ours, and compares the copies.
@Tag("thorough")
class RayDifferentialTest {
    private static final String RAY_JAR = System.getenv("RAY_JAR");

    private static final String INTENDED = """
            # Ray writes each element of an outermost array separately, so the elements share no objects.
            below Object\\[] differs .* ours <\\S+ shared with
            # It also loses the types of the arrays and numbers in there.
            ^Object\\[] below Object\\[] differs .* original <(Object\\[]|Byte|Short|Integer|Long|Double)

            # Ray sends an outermost string as UTF-8, which replaces half of a surrogate pair. Althing keeps it.
            ^(root below String|Object\\[] below Object\\[]) .* original <String .*\\?.*>, ours <String .*\\p{Cs}

            # A few cycles through an immutable list are refused with a message, as docs/use/tasks.md says.
            ours <failure .* a cycle that cannot be rebuilt: an immutable java.util.(Immutable)?Collections

            # On a cycle through such a list, Ray delivers the object that replaces the list in the stream.
            original <CollSer .* ours <ImmutableCollections
            original <Collections.UnmodifiableList .* ours <Collections.UnmodifiableRandomAccessList
            """;

    /// The comparison runs in another JVM, because Ray needs access to the JDK's private fields.
    @Test
    void valuesArriveAsTheyDoInRay() throws IOException {
        assumeTrue(RAY_JAR != null, "RAY_JAR does not name ray_dist.jar of Ray's Python package; .ci/run installs it");
        var program =
                ChildProgram.java(RayDifferentialTest.class).jvmOptions("--add-opens=java.sql/java.sql=ALL-UNNAMED");
        for (String name : ("io lang math net text time util util.regex"
                        + " util.concurrent util.concurrent.atomic util.concurrent.locks")
                .split(" ", -1)) {
            program.jvmOptions("--add-opens=java.base/java." + name + "=ALL-UNNAMED");
        }
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("differential.") || name.equals("althing.effort"))
                .forEach(name -> program.jvmOptions("-D" + name + "=" + System.getProperty(name)));
        System.out.println(
                program.shortLived().limit(Duration.ofMinutes(10)).run().orThrow());
    }

    public static void main(String[] arguments) throws Exception {
        ClassLoader loader = RayDifferentialTest.class.getClassLoader();
        var marshaller = new Marshaller(new AllowList(loader, List.of(), ""));
        try (var ray = new URLClassLoader(new URL[] {Path.of(RAY_JAR).toUri().toURL()}, loader)) {
            Differential.of(GraphPart::generate, parts -> {
                        Object graph = GraphPart.build(parts);
                        var original = GraphOutline.of(() -> copyWithRay(ray, graph));
                        var ours = GraphOutline.of(() -> marshaller.read(marshaller.write(graph)));
                        String root = " below " + graph.getClass().getSimpleName();
                        return original.firstDifference("root", "", ours).stream()
                                .map(each -> new Difference(
                                        each.subject() + root, each.path(), each.original(), each.ours()))
                                .toList();
                    })
                    .allowing(ListedDifferences.parse(INTENDED))
                    .shrinkingBy(Differential::shorterLists)
                    .check(10_000);
        }
    }

    private static Object copyWithRay(ClassLoader ray, Object value) throws Exception {
        Class<?> serializer = ray.loadClass("io.ray.runtime.object.ObjectSerializer");
        try {
            Object written = serializer.getMethod("serialize", Object.class).invoke(null, value);
            return serializer
                    .getMethod("deserialize", written.getClass(), ObjectId.class, Class.class)
                    .invoke(null, written, null, value.getClass());
        } catch (InvocationTargetException e) {
            Throwable cause = Stream.iterate(e, Objects::nonNull, Throwable::getCause)
                    .toList()
                    .getLast();
            throw new IOException(cause.toString(), e);
        }
    }
}
