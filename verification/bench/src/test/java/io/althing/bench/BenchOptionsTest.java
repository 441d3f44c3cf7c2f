package io.althing.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.system.PeerSystems;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchOptionsTest {
    private static BenchOptions parse(String words) {
        return BenchOptions.parse(List.of(words.split(" ", -1)));
    }

    @Test
    void eachLoadGetsItsOwnPeersAndAnExposedPeerRunsOnlyIfItIsNamed() {
        BenchOptions defaults = parse("--load put,znode-write,seata");
        BenchOptions named = parse("--load put,znode-write,seata --peers etcd37,seata");

        assertThat(defaults.loads().stream().map(defaults::peers))
                .containsExactly(List.of("etcd"), List.of("zookeeper"), List.of());
        assertThat(named.loads().stream().map(named::peers))
                .containsExactly(List.of("etcd37"), List.of(), List.of("seata"));
    }

    @Test
    void theHelpNamesEachLoadAndAllItsPeersExist() {
        for (Benchmark load : Benchmarks.all()) {
            assertThat(BenchOptions.usage()).containsOnlyOnce("\n  " + load.name() + " ");
            load.peers().forEach(new PeerSystems(Path.of(""))::named);
        }
    }

    @Test
    void anotherBuildGetsFourRoundsOfPutsAndGets() {
        assertThat(parse("--against main").rounds()).isEqualTo(4);
        assertThat(parse("--against main").loads()).extracting(Benchmark::name).containsExactly("put", "get");
    }

    @Test
    void allCombinationsOfSizesAreMeasured() {
        assertThat(parse("--keys 5,6 --members 1,3").sizes())
                .extracting(LoadSettings::flags)
                .containsExactly(
                        " --members 1 --keys 5",
                        " --members 1 --keys 6",
                        " --members 3 --keys 5",
                        " --members 3 --keys 6");
    }

    @ParameterizedTest
    @CsvSource({
        "--loud yes, unknown flag --loud",
        "--seconds, --seconds needs a value",
        "--members 9, from 1 to 7",
        "--load dance, unknown load dance; known loads: put",
        "--peers kafka, none of the loads has the peer kafka",
        "--cert a.pem, need each other",
        "--against main --rounds 1, --rounds must be a number from 2",
        "--against main --peers etcd, only one of",
        "--threshold 5, needs --against",
        "--endpoints a:1 --load crash, not crash",
        "overview --load put, unknown flag --load",
        "seata, a load needs --load"
    })
    void wrongArgumentsAreNamed(String arguments, String message) {
        assertThatThrownBy(() -> parse(arguments)).hasMessageContaining(message);
    }
}
