package io.althing.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.JsonInput;
import io.althing.cli.terminal.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A session that `ctl login` has saved. It is sent only to the members for which it was saved.
///
/// @param endpoints the addresses of those members
public record SavedLogin(List<String> endpoints, String user, String secret, Instant expires) {
    /// Returns the file with all saved logins, one in each line. It is beside the contexts.
    private static Path file(Map<String, String> environment) {
        return ContextFile.file(environment).resolveSibling("logins.jsonl");
    }

    static boolean exists(Map<String, String> environment) {
        return Files.exists(file(environment));
    }

    /// Returns the login that was saved for all of these addresses, or null if there is none.
    public static @Nullable SavedLogin find(Map<String, String> environment, List<String> addresses) {
        return readAll(environment).stream()
                .filter(each -> each.endpoints.containsAll(normalized(addresses)))
                .findFirst()
                .orElse(null);
    }

    /// Saves this login in place of any other for one of its addresses.
    public void save(Map<String, String> environment) throws IOException {
        var all = new ArrayList<>(others(environment));
        all.add(new SavedLogin(normalized(endpoints), user, secret, expires));
        write(environment, all);
    }

    public void delete(Map<String, String> environment) throws IOException {
        write(environment, others(environment));
    }

    private List<SavedLogin> others(Map<String, String> environment) {
        return readAll(environment).stream()
                .filter(each -> normalized(endpoints).stream().noneMatch(each.endpoints::contains))
                .toList();
    }

    private static List<String> normalized(List<String> addresses) {
        return addresses.stream()
                .map(each -> each.replaceFirst("^http://", "").replaceFirst("/$", ""))
                .toList();
    }

    private static List<SavedLogin> readAll(Map<String, String> environment) {
        Path file = file(environment);
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream().map(SavedLogin::parse).toList()
                    : List.of();
        } catch (IOException | RuntimeException e) {
            throw CommandFailure.failed("cannot read the saved logins ("
                    + e.getClass().getSimpleName() + "): delete " + file + " and run `ctl login`");
        }
    }

    private static SavedLogin parse(String line) {
        JsonNode object = JsonInput.parse(line);
        return new SavedLogin(
                List.of(object.get("endpoints").asText().split(",", -1)),
                object.get("user").asText(),
                object.get("token").asText(),
                Instant.parse(object.get("expires").asText()));
    }

    private static void write(Map<String, String> environment, List<SavedLogin> all) throws IOException {
        var text = new StringBuilder();
        for (SavedLogin each : all) {
            text.append(Json.of("endpoints", String.join(",", each.endpoints))
                            .with("user", each.user)
                            .with("token", each.secret)
                            .with("expires", each.expires.toString()))
                    .append('\n');
        }
        PrivateFiles.write(file(environment), text.toString());
    }

    /// Returns a description that omits the secret.
    @Override
    public String toString() {
        return "SavedLogin[" + user + "]";
    }
}
