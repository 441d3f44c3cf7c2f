package io.althing.tasks.serial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MarshallerTest {
    private static final ClassLoader LOADER = MarshallerTest.class.getClassLoader();
    private final Marshaller values = new Marshaller(new AllowList(LOADER, List.of(), ""));

    record Plain(int number, List<String> texts) {}

    static final class Cycle {
        final List<Cycle> others = new ArrayList<>();

        Cycle(Cycle... others) {
            this.others.addAll(List.of(others));
        }
    }

    @Test
    void commonValuesSurviveWithoutFlagsOfTheJvm() {
        Plain plain = new Plain(1, List.of("a"));
        for (Object value : Arrays.asList(
                null,
                1,
                2L,
                3.0,
                4f,
                true,
                'c',
                "ä",
                "\ud800",
                plain,
                Map.of("k", plain),
                Set.of(1, 2),
                Collections.unmodifiableList(new ArrayList<>(List.of(plain))),
                Arrays.asList(1, 2),
                new UUID(1, 2),
                Optional.of(plain),
                new BigDecimal("1.50"),
                Instant.EPOCH,
                java.time.ZonedDateTime.parse("2020-01-01T00:00Z[Europe/Berlin]"),
                TimeUnit.DAYS,
                new ConcurrentHashMap<>(Map.of(1, plain)),
                new TreeMap<>(Map.of(1, 2)),
                java.util.EnumSet.of(TimeUnit.DAYS),
                new double[][] {{1}, {2}},
                new Plain[] {plain},
                URI.create("a:b"),
                ByteBuffer.wrap(new byte[] {1}),
                new java.util.Date(5))) {
            assertThat(values.read(values.write(value))).isEqualTo(value);
        }
    }

    record Target(Class<?> type, URL url, InetAddress address) {}

    @Test
    void classesUrlsAndAddressesAreValues() throws IOException {
        URL url = URI.create("http://192.0.2.1:8080/a?b#c").toURL();
        InetAddress named = InetAddress.getByAddress("db", new byte[] {10, 0, 0, 1});
        for (Object value : List.of(
                String.class,
                int.class,
                Plain[].class,
                List.of(Plain.class, Plain.class, List.class),
                url,
                named,
                InetAddress.getByName("fd00::1"),
                new InetSocketAddress(named, 80),
                new Target(Cycle.class, url, named))) {
            assertThat(values.read(values.write(value))).isEqualTo(value).hasToString(value.toString());
        }
    }

    static class Cached {
        transient int size = 5;
    }

    @SuppressWarnings("serial") // The class has only one version.
    static final class Counted extends Cached implements Serializable {
        transient int count = 5;
        final transient List<String> texts = new ArrayList<>();
    }

    @Test
    void transientFieldsAreInitialisedOnlyByASuperclassThatIsNotSerializable() {
        assertThat(values.read(values.write(new Cached()))).extracting("size").isEqualTo(0);
        assertThat(values.read(values.write(new Counted())))
                .extracting("size", "count", "texts")
                .containsExactly(5, 0, null);
    }

    private static Object capturing(String text) {
        return new Object() {
            @Override
            public String toString() {
                return text;
            }
        };
    }

    @Test
    void anInnerClassKeepsWhatItHasCaptured() {
        assertThat(values.read(values.write(capturing("kept")))).hasToString("kept");
    }

    @Test
    void cyclesSurvive() {
        Cycle cycle = new Cycle();
        cycle.others.add(cycle);
        Cycle copy = (Cycle) requireNonNull(values.read(values.write(cycle)));
        assertThat(copy.others).containsExactly(copy);
    }

    @Test
    void classesOutsideTheAllowListAreRefusedAtAnyDepth() {
        Marshaller wide = new Marshaller(new AllowList(LOADER, List.of(), "io.,javax."));
        Marshaller narrow = new Marshaller(new AllowList(LOADER, List.of(), "com.example."));
        Plain plain = new Plain(1, List.of());
        for (Object value : List.of(
                plain,
                List.of(plain),
                new ArrayList<>(List.of(plain)),
                new Plain[0],
                Plain.class,
                List.of(new javax.management.BadAttributeValueExpException("x")))) {
            byte[] bytes = wide.write(value);
            assertThatThrownBy(() -> narrow.read(bytes)).hasMessageContaining("is not on the allow-list");
        }
    }
}
