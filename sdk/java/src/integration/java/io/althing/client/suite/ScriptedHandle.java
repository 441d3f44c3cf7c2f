package io.althing.client.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A handle of a driver whose callback runs [scripts][Script].
///
/// @param name the name of the handle, and of its topic, group, participant or other object
/// @param folder the folder of the gates
record ScriptedHandle(Driver driver, String callback, String name, Path folder) {
    String startCommand(int concurrency) {
        return "script %s %s %s %d %s".formatted(name, callback, name, concurrency, folder);
    }

    /// Returns the attempt of each run of a script so far.
    List<Integer> attempts(Script script) {
        String prefix = ("begin " + script + " ").replace(driver.name(), "@");
        return driver.events(name).stream()
                .filter(event -> event.startsWith(prefix))
                .map(event -> Integer.valueOf(event.substring(prefix.length())))
                .toList();
    }

    void awaitBegin(Script script) {
        Driver.await(script + " has begun", () -> !attempts(script).isEmpty());
    }

    /// Lets the scripts that wait for this gate continue.
    void open(String gate) {
        try {
            Files.writeString(folder.resolve(gate), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
