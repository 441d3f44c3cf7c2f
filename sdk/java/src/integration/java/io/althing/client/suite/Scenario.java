package io.althing.client.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One generated scenario: a kind of callback ends in one way, while its program stops in one way.
///
/// @param callback the KIND of the driver's command `script`
record Scenario(String callback, Ending ending, Stop stop) {
    /// A way in which a callback ends.
    ///
    /// @param loggedWord what the log must contain; empty for the id of the script
    record Ending(String name, String loggedWord) {
        static final Ending RETURN = new Ending("return", "");

        /// Parses one word of the response to `endings`: `NAME` or `NAME=WORD`.
        static Ending parse(String word) {
            String[] parts = word.split("=", 2);
            return new Ending(parts[0], parts.length > 1 ? parts[1] : "");
        }

        boolean isFailure() {
            return !equals(RETURN);
        }
    }

    /// A way in which a program stops.
    sealed interface Stop {
        /// The stops after which the program keeps running. They must cost no message an attempt.
        enum Orderly implements Stop {
            NEVER,
            CLOSE_HANDLE,
            CLOSE_CLIENT
        }

        /// The main function ends, in one of the ways that the driver lists.
        record Exit(String how) implements Stop {}

        /// A signal arrives that the program can handle.
        record Signal(String name) implements Stop {}

        /// The process is killed.
        record Kill() implements Stop {}
    }

    /// Returns each combination of the callbacks, endings and stops that a driver knows.
    static List<Scenario> all(Driver driver) {
        return combine(driver, stops(driver));
    }

    /// Returns a sample that has each combination of a callback and an ending once. It uses only
    /// three stops, because most stops need a new process.
    static List<Scenario> slice(Driver driver) {
        var exit = new Stop.Exit(words(driver, "exits").getLast());
        List<Stop> stops = List.of(Stop.Orderly.CLOSE_CLIENT, exit, new Stop.Kill());
        List<Scenario> all = combine(driver, stops);
        return IntStream.range(0, all.size() / stops.size())
                .mapToObj(pair -> all.get(pair * stops.size() + pair % stops.size()))
                .toList();
    }

    private static List<Stop> stops(Driver driver) {
        var stops = new ArrayList<Stop>(List.of(Stop.Orderly.values()));
        words(driver, "exits").forEach(how -> stops.add(new Stop.Exit(how)));
        stops.addAll(List.of(new Stop.Signal("INT"), new Stop.Signal("TERM"), new Stop.Kill()));
        return stops;
    }

    private static List<Scenario> combine(Driver driver, List<Stop> stops) {
        List<Ending> endings = Stream.concat(
                        Stream.of(Ending.RETURN),
                        words(driver, "endings").stream().map(Ending::parse))
                .toList();
        var scenarios = new ArrayList<Scenario>();
        for (String callback : words(driver, "callbacks")) {
            for (Ending ending : endings) {
                stops.forEach(stop -> scenarios.add(new Scenario(callback, ending, stop)));
            }
        }
        return scenarios;
    }

    private static List<String> words(Driver driver, String command) {
        return List.of(driver.call(command).split(" ", -1));
    }

    @Override
    public String toString() {
        return callback + " ends with " + ending.name() + " at " + stop;
    }
}
