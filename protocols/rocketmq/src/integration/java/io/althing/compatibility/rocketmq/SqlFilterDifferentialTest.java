package io.althing.compatibility.rocketmq;

import static io.althing.platform.differential.Differential.pick;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.Message;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.Grammar;
import io.althing.platform.differential.ListedDifferences;
import io.althing.store.data.Bytes;
import io.althing.testkit.peer.MavenClassPath;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares SQL filters with the parser of RocketMQ 5's broker. Without a broker in between, it
/// reaches the whole grammar in seconds.
@Tag("thorough")
class SqlFilterDifferentialTest {
    private static final String PACKAGE = "org.apache.rocketmq.filter.";
    private static final String REFUSED = "refused";

    private final Grammar grammar = Grammar.read(getClass(), "/filters.txt");

    private record Case(String rule, String condition, SortedMap<String, String> properties) {
        @Override
        public String toString() {
            return "%s [%s] %s".formatted(rule, condition, properties);
        }
    }

    @Test
    void conditionsSelectTheSameMessages() throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String jar : MavenClassPath.of("rocketmq-filter").entries().split(File.pathSeparator)) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        try (var loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Differential.of(this::generate, each -> Difference.between(each, original(loader, each), ours(each)))
                    .allowing(ListedDifferences.read(getClass(), "/intended-filter-differences.txt"))
                    .check(20_000);
        }
        // ClassicDifferentialTest draws the lists of tags.
        assertThat(grammar.neverDrawn()).allMatch(each -> each.matches("(tags?|or) = .*"));
    }

    private Case generate(Random random) {
        var properties = new TreeMap<String, String>();
        properties.put("price", pick(random, null, "5", "10", "-3", "+5", "007", "0", "2147483647"));
        properties.put("weight", pick(random, null, "0.5", "1.50", "2", "2.", ".5", "1e1", "-5E-1"));
        properties.put("region", pick(random, null, "EU", "it's", " 中 ", "", "aaab", "--"));
        properties.put("urgent", pick(random, null, "true", "false", "TRUE", "yes", ""));
        properties.put("TAGS", pick(random, null, "paid"));
        properties.values().removeIf(Objects::isNull);
        String rule = random.nextInt(20) == 0 ? pick(random, "invalid", "quirk") : "newer-condition";
        return new Case(rule, grammar.sentence(rule, random), properties);
    }

    private static Object ours(Case each) {
        try {
            return MessageFilter.parse(MessageFilter.SQL + each.condition)
                    .test(new Message("1", "", "", List.of(), each.properties, Bytes.EMPTY, 0));
        } catch (IllegalArgumentException _) {
            return REFUSED;
        }
    }

    private static Object original(ClassLoader loader, Case each) throws ReflectiveOperationException {
        Object expression;
        try {
            expression = loader.loadClass(PACKAGE + "parser.SelectorParser")
                    .getMethod("parse", String.class)
                    .invoke(null, each.condition);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof LinkageError) {
                throw e;
            }
            return REFUSED;
        }
        Class<?> context = loader.loadClass(PACKAGE + "expression.EvaluationContext");
        Object properties = Proxy.newProxyInstance(
                loader, new Class<?>[] {context}, (_, _, arguments) -> each.properties.get((String) arguments[0]));
        try {
            return Boolean.TRUE.equals(loader.loadClass(PACKAGE + "expression.Expression")
                    .getMethod("evaluate", context)
                    .invoke(expression, properties));
        } catch (InvocationTargetException e) {
            // The broker skips such a message.
            return e.getCause() instanceof RuntimeException ? false : e.getCause();
        }
    }
}
