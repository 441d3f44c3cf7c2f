package io.althing.cli.local;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Parses the arguments of a launcher command. Each method removes the arguments that it
/// recognises. A command must parse its options with values first, and finally calls [#end], which
/// rejects any remaining argument.
public final class LauncherArguments {
    private final String command;
    private final List<String> rest;

    public LauncherArguments(String command, List<String> arguments) {
        this.command = command;
        this.rest = new ArrayList<>(arguments);
    }

    /// Removes the option `--name VALUE` or `--name=VALUE`, and returns its value. If the option is
    /// repeated, the last value wins.
    ///
    /// @param what the kind of value for the error message, such as `a folder`
    public Optional<String> option(String name, String what) throws LauncherException {
        var words = new ArrayDeque<>(rest);
        rest.clear();
        Optional<String> found = Optional.empty();
        while (!words.isEmpty()) {
            String word = words.remove();
            if (word.equals(name)) {
                found = Optional.of(words.isEmpty() ? "" : words.remove());
            } else if (word.startsWith(name + "=")) {
                found = Optional.of(word.substring(name.length() + 1));
            } else {
                rest.add(word);
            }
            if (found.isPresent() && found.get().isEmpty()) {
                throw LauncherException.misused(name + " needs " + what + ".");
            }
        }
        return found;
    }

    /// Removes an option whose value must be a whole number from 1 to `max`, and returns that
    /// number.
    public Optional<Integer> number(String name, int max) throws LauncherException {
        Optional<String> text = option(name, "a number");
        Optional<Integer> number = text.filter(each -> each.matches("\\d{1,9}"))
                .map(Integer::valueOf)
                .filter(each -> each >= 1 && each <= max);
        if (text.isPresent() && number.isEmpty()) {
            throw LauncherException.misused(
                    name + " must be a number from 1 to " + max + ", not '" + text.get() + "'.");
        }
        return number;
    }

    boolean flag(String name) {
        return rest.removeIf(name::equals);
    }

    ClusterFolder folder() throws LauncherException {
        return givenFolder().orElseGet(ClusterFolder::usual);
    }

    Optional<ClusterFolder> givenFolder() throws LauncherException {
        return option("--data", "a folder").map(ClusterFolder::at);
    }

    /// Parses the only remaining argument as a member name such as `m2`, and returns the member's
    /// number.
    int endWithMember() throws LauncherException {
        Optional<String> name = rest.stream()
                .filter(word -> word.matches("m[1-" + LocalMember.COUNT_MAX + "]"))
                .findFirst();
        name.ifPresent(rest::remove);
        end();
        return Integer.parseInt(
                name.orElseThrow(() -> LauncherException.misused(command + " needs the name of a member, such as m1."))
                        .substring(1));
    }

    /// Returns the arguments that no method has removed.
    List<String> rest() {
        return List.copyOf(rest);
    }

    public void end() throws LauncherException {
        if (!rest.isEmpty()) {
            throw LauncherException.misused(command + " does not know '" + rest.getFirst() + "'.");
        }
    }
}
