package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.config.ConfigFolder.Entry;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Description;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Maps the files of a folder to namespaces, and finds the files that differ from the cluster's
/// current releases.
final class FolderComparison extends ArgumentGroup {
    private static final Pattern MARKED =
            Pattern.compile("\\{althing-encrypt}(.*?)\\{/althing-encrypt}", Pattern.DOTALL);
    private static final Pattern ENCRYPTED = Pattern.compile("\\{cipher:[0-9]+:[A-Za-z0-9_-]{38,}}");

    /// The kinds of client that may read the files. They request the same file under different
    /// namespace names.
    enum Clients {
        SPRING,
        APOLLO,
        NACOS
    }

    /// A file of a folder that differs from the current release.
    ///
    /// @param release the revision of the current release; 0 if there is none
    /// @param before the text of the current release
    record Difference(ConfigName name, ConfigFile file, long release, String before) {}

    private final Argument<Clients> clients = option(
            "--for",
            "spring|apollo|nacos",
            "whose clients read new files of the folder. `db.properties` is the namespace `db` for Spring (also"
                    + " for the SDK) and Apollo; `application.yml` is `application` for Spring; Nacos keeps all"
                    + " endings. Not needed for namespaces that exist or were exported",
            Clients.class);

    /// Returns the files that differ from their current release. Namespaces that have no file in
    /// the folder are ignored.
    List<Difference> compare(Althing althing, Path folder) throws IOException {
        List<Difference> differences = new ArrayList<>();
        Map<ConfigName, Path> paths = new HashMap<>();
        for (Entry entry : read(folder)) {
            ConfigName name = namespace(althing, entry);
            Path other = paths.put(name, entry.path());
            if (other != null) {
                throw CommandFailure.misused("the files " + other + " and " + entry.path()
                        + " are the same namespace: delete one, or write the whole name of one into "
                        + other.resolveSibling(ConfigFolder.LIST));
            }
            ConfigFile file = entry.file();
            Description current = althing.configAdmin().describe(name).await();
            if (current.releases().isEmpty()) {
                differences.add(new Difference(name, file, 0, ""));
            } else if (!isReleased(althing, name, file, current)) {
                Release release = current.releases().getFirst();
                // Keep the release's labels. Protocols set them, and the folder does not contain them.
                var labelled = new ConfigFile(
                        file.format(), file.text(), release.file().labels());
                differences.add(new Difference(
                        name, labelled, release.revision(), release.file().text()));
            }
        }
        return differences;
    }

    private static List<Entry> read(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw CommandFailure.misused("there is no folder " + folder);
        }
        List<Entry> entries;
        try {
            entries = new ConfigFolder(folder).read();
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused(String.valueOf(e.getMessage()));
        } catch (CharacterCodingException _) {
            throw CommandFailure.misused("the folder " + folder + " has files that are not text in UTF-8");
        }
        if (entries.isEmpty()) {
            throw CommandFailure.misused("the folder " + folder + " has no files at " + ConfigFolder.LAYOUT);
        }
        return entries;
    }

    /// Returns the namespace of a file. If the name is ambiguous, it fails instead of guessing,
    /// because no program would read a file in the wrong namespace.
    private ConfigName namespace(Althing althing, Entry entry) {
        ConfigName whole = entry.name();
        ConfigName shorter = entry.shorter();
        if (clients.orNull() == Clients.SPRING && whole.name().matches("application-.+\\.(properties|ya?ml)")) {
            throw CommandFailure.misused("the file " + entry.path() + " would reach no program: profiles are"
                    + " environments, so move it into the folder of that environment, without the profile in its name");
        }
        if (shorter == null) {
            return whole;
        }
        Format format = entry.file().format();
        boolean hasWhole = !releases(althing, whole).isEmpty();
        // Compare the format too: in Apollo, `application.yml` and the properties namespace `application` can both
        // exist.
        boolean hasShorter =
                releases(althing, shorter).stream().anyMatch(each -> each.file().format() == format);
        ConfigName existing = hasWhole == hasShorter ? null : hasWhole ? whole : shorter;
        if (!clients.isPresent()) {
            if (existing == null) {
                throw CommandFailure.misused("the file " + entry.path() + " can be the namespace " + shorter.name()
                        + " or " + whole.name() + ": say whose clients read it, with --for spring (also for the SDK),"
                        + " --for apollo or --for nacos");
            }
            return existing;
        }
        boolean isShorter = clients.orNull() == Clients.SPRING
                || (clients.orNull() == Clients.APOLLO && format == Format.PROPERTIES);
        ConfigName wanted = isShorter ? shorter : whole;
        if (existing != null && !existing.equals(wanted)) {
            throw CommandFailure.failed("the file " + entry.path() + " would be the namespace " + wanted.name()
                    + " beside the existing " + existing.name() + ": leave out --for, or write the name that you mean"
                    + " into " + entry.path().resolveSibling(ConfigFolder.LIST));
        }
        return wanted;
    }

    private static List<Release> releases(Althing althing, ConfigName name) {
        return althing.configAdmin().describe(name).await().releases();
    }

    /// Returns whether a file equals the current release. Secrets that the file marks for
    /// encryption are compared with the decrypted secrets of the release. For a user who may not
    /// read secrets, such a file always counts as different.
    private static boolean isReleased(Althing althing, ConfigName name, ConfigFile file, Description current) {
        ConfigFile stored = current.releases().getFirst().file();
        if (stored.format() != file.format()) {
            return false;
        }
        if (stored.text().equals(file.text())) {
            return true;
        }
        // If the namespace has a canary (a trial release for some clients), the secrets cannot be compared, because
        // a read might return those of the canary.
        if (!current.canaries().isEmpty()
                || !List.of(MARKED.split(file.text(), -1)).equals(List.of(ENCRYPTED.split(stored.text(), -1)))) {
            return false;
        }
        var clear = new ConfigFile(file.format(), MARKED.matcher(file.text()).replaceAll("$1"));
        ConfigFile read = althing.configs().read(name).await();
        return read.text().equals(clear.text()) || hasItems(read, clear);
    }

    /// Returns whether `read` contains all properties of `own`. Comparing the texts is not enough,
    /// because a read also includes inherited items.
    private static boolean hasItems(ConfigFile read, ConfigFile own) {
        try {
            return own.format() == ConfigFile.Format.PROPERTIES
                    && read.items().entrySet().containsAll(own.items().entrySet());
        } catch (IllegalArgumentException _) {
            // One of the two files is not a well-formed properties file.
            return false;
        }
    }
}
