package io.althing.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A blocking query waits at the first of two members. The tests move the clock and send the probes.
class QueryCacheTest {
    private static final String WEB = "/v1/health/service/web";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AtomicLong nowMillis = new AtomicLong(System.currentTimeMillis());
    private FakeMember first;
    private FakeMember second;
    private Servers servers;
    private CacheFiles files;
    private QueryCache cache;

    @TempDir
    private Path directory;

    @BeforeEach
    void read() throws Exception {
        first = new FakeMember();
        second = new FakeMember();
        servers = new Servers(List.of(URI.create(first.url()), URI.create(second.url())), "");
        files = new CacheFiles(directory);
        cache = new QueryCache(servers, files, () -> Instant.ofEpochMilli(nowMillis.get()));
        assertThat(ageMillis()).isZero();
        AgentProcessTest.await(() -> first.reads.size() == 2);
    }

    @AfterEach
    void close() {
        files.close();
        first.close();
        second.close();
    }

    private long ageMillis() {
        try {
            return cache.get(WEB, "", 0, TIMEOUT).ageMillis(nowMillis.get());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void probeUntilCurrent() {
        AgentProcessTest.await(() -> {
            servers.probe(nowMillis.get());
            return ageMillis() == 0;
        });
    }

    @Test
    void aResponseAgesWhileItsQueryWaitsWithoutContact() {
        nowMillis.addAndGet(20_000);
        assertThat(ageMillis()).isEqualTo(20_000);
        probeUntilCurrent();
        nowMillis.addAndGet(7_000);
        assertThat(ageMillis()).isEqualTo(7_000);
    }

    @Test
    void aQueryLeavesAMemberThatFailsAProbe() {
        first.setSilently("/v1/status/leader", "\"\"");
        nowMillis.addAndGet(20_000);
        probeUntilCurrent();
        AgentProcessTest.await(() -> second.reads.stream().anyMatch(read -> read.startsWith(WEB)));
    }

    @Test
    void anUnchangedResponseIsKeptOnDiskWithTheTimeOfTheLastContact() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            Files.setLastModifiedTime(files.findFirst().orElseThrow(), FileTime.fromMillis(0));
        }
        nowMillis.addAndGet(20_000);
        probeUntilCurrent();
        CachedResponse kept = new CacheFiles(directory).read(WEB, "");
        assertThat(kept.confirmedMillis()).isEqualTo(nowMillis.get());
        assertThat(kept.response().text()).isEqualTo("[]");
    }

    @Test
    void nothingIsWrittenAfterTheClose() throws Exception {
        CachedResponse cached = cache.get(WEB, "", 0, TIMEOUT);

        files.close();
        files.write("/v1/other", "", cached);

        assertThat(files.read("/v1/other", "")).isNull();
    }
}
