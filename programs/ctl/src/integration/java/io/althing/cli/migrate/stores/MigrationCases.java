package io.althing.cli.migrate.stores;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// The parts that the comparisons of migrations from etcd and from ZooKeeper have in common.
final class MigrationCases {
    private MigrationCases() {}

    /// Draws an empty, odd or binary value. One of 100 values has about one of the large sizes.
    static byte[] value(Random random, Integer... largeSizes) {
        boolean isLarge = random.nextInt(100) == 0;
        if (!isLarge && random.nextBoolean()) {
            return new Boundaries(random).text().getBytes(UTF_8);
        }
        byte[] bytes = new byte[isLarge ? pick(random, largeSizes) + random.nextInt(-1, 2) : size(random)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static int size(Random random) {
        return pick(random, 0, 1, 2, 3, 127, 128, 1_024, 4_096, 4_097);
    }

    /// Returns a short text that differs for different values.
    static String shown(byte[] value) {
        return value.length <= 16
                ? "0x" + HexFormat.of().formatHex(value)
                : value.length + " bytes with the hash " + UUID.nameUUIDFromBytes(value);
    }

    /// Compares the items of both systems by name. The subject of a difference is the stage of the
    /// migration, followed by the name of the item.
    static List<Difference> compare(String stage, Map<String, ?> original, Map<String, ?> ours) {
        if (original.isEmpty()) {
            throw new IllegalStateException("the case has no items to compare in the stage " + stage);
        }
        System.out.println(stage + ": compared " + original.size() + " items");
        return Stream.concat(original.keySet().stream(), ours.keySet().stream())
                .distinct()
                .flatMap(name -> Difference.between(stage + " " + name, original.get(name), ours.get(name)).stream())
                .toList();
    }

    /// Reports a failed command or assertion as a difference, so that the report names the seed.
    static <C> Differential.Comparison<C, Difference> reportingFailures(Differential.Comparison<C, Difference> run) {
        return input -> {
            try {
                return run.run(input);
            } catch (AssertionError e) {
                throw new IllegalStateException(e.getMessage(), e);
            }
        };
    }
}
