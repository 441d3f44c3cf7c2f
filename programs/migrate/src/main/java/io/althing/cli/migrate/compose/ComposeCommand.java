package io.althing.cli.migrate.compose;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Writes a Compose file in which one Althing replaces the middleware of another Compose file. It
/// needs no cluster, and never changes the original.
public final class ComposeCommand extends CtlCommand {
    private static final String IMAGE = "althing:1.2.0";

    private final Argument<Path> original = parameter("FILE", "the Compose file, which is not changed", Path.class);
    private final Argument<String> name = option(
            "--to", "NAME", "the name of the new file, which is written beside FILE; by default with .althing added");
    private final Argument<Boolean> isReplacing = flag("--replace", "overwrite the new file if it exists");
    private final Argument<Boolean> replacesRedis =
            flag("--redis", "replace Redis too; right for locks, sessions, tokens and small caches");
    private final Argument<List<String>> kept = repeatedOption("--keep", "SERVICE", "leave this service in place");
    private final Argument<Map<String, String>> declared = mapOption(
            "--as", "SERVICE=SYSTEM", "replace a service whose image is not recognised, as in registry=nacos");
    private final Argument<List<String>> init = repeatedOption(
            "--init", "[NAMESPACE[/GROUP]=]PATH", "initial data besides the dumps that the file's databases load");
    private final Argument<String> image =
            option("--image", "IMAGE", "Althing's image; by default that of this release", IMAGE);

    @Override
    public Integer call() {
        if (!Files.isRegularFile(original.get())) {
            throw CommandFailure.failed(original.get() + " is not a file; name a Compose file");
        }
        try {
            convert(target());
            return 0;
        } catch (IOException e) {
            throw CommandFailure.failed("cannot convert " + original.get() + ": " + e);
        }
    }

    /// The new file is in the same folder, so that relative paths, `.env` and the name of the
    /// project keep their meaning.
    private Path target() throws IOException {
        if (name.get().contains("/")) {
            throw CommandFailure.misused("--to takes a name without a folder, because the paths in a Compose file"
                    + " are relative to its folder");
        }
        String usual = String.valueOf(original.get().getFileName()).replaceFirst("(\\.[^.]+)?$", ".althing$1");
        Path target = original.get().resolveSibling(name.get().isEmpty() ? usual : name.get());
        if (Files.exists(target) && Files.isSameFile(target, original.get())) {
            throw CommandFailure.misused(target + " is the original, which is never changed; choose another --to");
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !isReplacing.get()) {
            throw CommandFailure.failed(target + " exists; pass --replace to overwrite it, or another name with --to");
        }
        return target;
    }

    private void convert(Path target) throws IOException {
        ComposeFile file =
                new ComposeFile(original.get(), commonOptions.terminal().environment());
        List<ComposeService> services = file.services();
        if (file.definition(AlthingService.NAME).isPresent()
                || file.section("volumes").containsKey(AlthingService.VOLUME)) {
            throw CommandFailure.failed(original.get() + " already has the service " + AlthingService.NAME
                    + " or the volume " + AlthingService.VOLUME + "; convert the original file, or rename them");
        }
        ServiceSelection selection = new ServiceSelection(services, choices(file));
        if (selection.replaced().isEmpty()) {
            commonOptions.printNote(String.join("\n", describeKept(selection)));
            throw CommandFailure.failed("no service of " + original.get() + " is replaced, so no file was written");
        }
        List<InitialMount> data = InitialMount.find(selection, init.get());
        List<String> warnings = Warnings.of(file, selection, data);
        ServiceReferences references = new ServiceReferences(selection);
        for (ComposeService each : selection.kept()) {
            file.definition(each.name()).ifPresent(definition -> references.rewrite(each, definition));
        }
        AlthingService althing = new AlthingService(selection);
        file.replace(selection.replacedNames(), AlthingService.NAME, althing.build(image.get(), data, file.folder()));
        file.addVolume(AlthingService.VOLUME);
        write(
                target,
                "# Written by `althing ctl migrate compose` from "
                        + original.get().getFileName() + ".\n" + file.text());
        report(
                target,
                selection,
                data.stream().map(each -> each.relativeTo(file.folder())).toList(),
                warnings);
    }

    private ServiceSelection.Choices choices(ComposeFile file) {
        Stream.concat(kept.get().stream(), declared.get().keySet().stream()).forEach(service -> {
            if (file.definition(service).isEmpty()) {
                throw CommandFailure.misused(original.get() + " has no service " + service + "; --keep and --as accept "
                        + String.join(", ", file.section("services").keySet()));
            }
        });
        List<String> words =
                Arrays.stream(Middleware.values()).map(Middleware::word).toList();
        Map<String, Middleware> systems = new HashMap<>();
        declared.get().forEach((service, word) -> {
            if (!words.contains(word)) {
                throw CommandFailure.misused(
                        "--as names the system " + word + "; use one of " + String.join(", ", words));
            }
            systems.put(service, Middleware.values()[words.indexOf(word)]);
        });
        return new ServiceSelection.Choices(replacesRedis.get(), Set.copyOf(kept.get()), systems);
    }

    /// The new file has the passwords of the original, so it gets the original's permissions.
    private void write(Path target, String text) throws IOException {
        Path next = Files.createTempFile(target.toAbsolutePath().resolveSibling(""), ".althing", ".new");
        try {
            Files.writeString(next, text);
            Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(original.get()));
            Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private void report(Path target, ServiceSelection selection, List<String> data, List<String> warnings) {
        List<String> lines = new ArrayList<>(List.of("Wrote " + target + ".", "", "Replaced by the service althing:"));
        List<Json> replaced = new ArrayList<>();
        for (Middleware system : selection.systems()) {
            List<String> names =
                    selection.of(system).stream().map(ComposeService::name).toList();
            lines.add("  " + String.join(", ", names) + ": " + system.title);
            names.forEach(each -> replaced.add(Json.of("service", each).with("system", system.word())));
        }
        addSection(lines, "Loaded at the first start:", data);
        if (!selection.kept().isEmpty()) {
            lines.add("");
            lines.addAll(describeKept(selection));
        }
        addSection(lines, "Warnings:", warnings);
        List<String> old =
                selection.replaced().stream().map(ComposeService::name).toList();
        addSection(
                lines,
                "To switch, run:",
                List.of(
                        "docker compose -f " + original.get() + " stop " + String.join(" ", old),
                        "docker compose -f " + target + " up -d"));
        List<Json> left = new ArrayList<>();
        selection
                .reasons()
                .forEach((service, reason) ->
                        left.add(Json.of("service", service).with("reason", reason)));
        commonOptions.print(
                String.join("\n", lines),
                Json.of("file", target.toString())
                        .with("replaced", replaced)
                        .with("initialData", data)
                        .with("left", left)
                        .with("warnings", warnings));
    }

    private static void addSection(List<String> lines, String title, List<String> items) {
        if (!items.isEmpty()) {
            lines.addAll(List.of("", title));
            items.forEach(each -> lines.add("  " + each));
        }
    }

    /// Returns one line for each reason, with all services that stay for that reason.
    private static List<String> describeKept(ServiceSelection selection) {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        selection
                .reasons()
                .forEach((service, reason) ->
                        byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(service));
        List<String> lines = new ArrayList<>(List.of("Left in place:"));
        byReason.forEach((reason, services) -> lines.add("  " + String.join(", ", services) + ": " + reason));
        return lines;
    }
}
