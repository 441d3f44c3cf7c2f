package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The drivers of all SDKs, which run each part of a scenario at the same time.
final class Drivers implements AutoCloseable {
    /// What the languages log for a task that has leaked, or whose failure was not handled.
    private static final Pattern DEFECT =
            Pattern.compile("Task was destroyed|was never (retrieved|awaited)|Exception in thread|^panic:");

    private final List<Driver> all = new ArrayList<>();
    private final Map<Driver, AssertionError> failures = new ConcurrentHashMap<>();

    interface Part {
        void run(Driver driver) throws Exception;
    }

    /// Starts the drivers. Each writes to its own [log][Driver#log()].
    Drivers(List<URI> members) throws IOException {
        // Find all programs first, so that a skipped test leaves no process behind.
        var programs = new EnumMap<Sdk, ChildProgram>(Sdk.class);
        for (Sdk sdk : Sdk.selected()) {
            programs.put(sdk, sdk.driver());
        }
        for (var each : programs.entrySet()) {
            all.add(new Driver(each.getKey(), each.getValue(), members));
        }
    }

    List<Driver> all() {
        return all;
    }

    /// Runs a part with each driver that has not failed in this scenario, and waits for all of them.
    void each(Part part) {
        try (var threads = Executors.newCachedThreadPool()) {
            all.stream()
                    .filter(driver -> !failures.containsKey(driver))
                    .forEach(driver -> threads.execute(() -> {
                        try {
                            part.run(driver);
                        } catch (Exception | AssertionError e) {
                            failures.put(driver, new AssertionError(driver + ": " + e.getMessage(), e));
                        }
                    }));
        }
    }

    /// Throws the failures of all drivers. Those drivers restart, so that later scenarios can run.
    void verify() throws IOException {
        var found = List.copyOf(failures.values());
        for (Driver driver : failures.keySet()) {
            driver.restart();
        }
        failures.clear();
        if (!found.isEmpty()) {
            var error =
                    new AssertionError(found.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")));
            found.forEach(error::addSuppressed);
            throw error;
        }
    }

    @Override
    public void close() throws IOException {
        for (Driver driver : all) {
            driver.close();
        }
        for (Driver driver : all) {
            assertThat(Files.readAllLines(driver.log()))
                    .filteredOn(DEFECT.asPredicate())
                    .as(driver.log().toString())
                    .isEmpty();
        }
    }
}
