package io.althing.server.console;

import io.althing.api.mapping.PackagedFiles;
import io.althing.store.data.Digests;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Loads and caches the static files of the web console and the documentation, which the module
/// `console` packages.
///
/// A request can reach only the files that are listed in this class or in the documentation's file
/// list, never an arbitrary path. The cache is therefore bounded by the total size of those files.
final class ConsoleAssets {
    private static final String FOLDER = "/io/althing/console/";
    private static final String INDEX = "index.html";
    private static final String DOCS = "docs/";
    private static final int TAG_CHARS = 20;

    private static final Set<String> CONSOLE = Set.of(INDEX, "console.js", "console.css", "editor.js", "icon.svg");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png");

    /// A file that is ready to be sent, both uncompressed (`plain`) and compressed with gzip
    /// (`packed`).
    ///
    /// @param tag the HTTP entity tag, which is a hash of the content
    record Asset(String contentType, String tag, byte[] plain, byte[] packed) {}

    /// Holds the list of documentation files. The list is loaded when the documentation is first
    /// requested.
    private static final class Documentation {
        static final Set<String> FILES = new String(
                        PackagedFiles.bytes(ConsoleAssets.class, FOLDER + DOCS + "files.txt"), StandardCharsets.UTF_8)
                .lines()
                .map(DOCS::concat)
                .collect(Collectors.toUnmodifiableSet());
    }

    private final Map<String, CompletableFuture<Asset>> loaded = new ConcurrentHashMap<>();

    /// Returns a file. Each file is loaded only once, on a separate thread, because compressing a
    /// large file would delay all clients of an event loop.
    ///
    /// @param name the part of the request path after `/ui/`
    /// @return a future of the file, or null if there is no such file
    @Nullable
    CompletableFuture<Asset> of(String name) {
        String file = name.isEmpty() || name.equals(DOCS) ? name + INDEX : name;
        if (!(file.startsWith(DOCS) ? Documentation.FILES : CONSOLE).contains(file)) {
            return null;
        }
        return loaded.computeIfAbsent(
                file, _ -> CompletableFuture.supplyAsync(() -> load(file), Thread::startVirtualThread));
    }

    private static Asset load(String file) {
        String type = TYPES.getOrDefault(file.substring(file.lastIndexOf('.') + 1), "text/plain; charset=utf-8");
        byte[] plain = PackagedFiles.bytes(ConsoleAssets.class, FOLDER + file);
        try {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
                gzip.write(plain);
            }
            byte[] digest = Digests.sha256().digest(plain);
            String tag = '"' + HexFormat.of().formatHex(digest).substring(0, TAG_CHARS) + '"';
            return new Asset(type, tag, plain, packed.toByteArray());
        } catch (IOException e) {
            throw new IllegalStateException("every JDK can compress in memory", e);
        }
    }
}
