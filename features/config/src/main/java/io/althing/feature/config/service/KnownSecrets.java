package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Encrypts secrets again in a file that a client has read as plain text and now writes back.
/// Programs that use Nacos clients do this, because they know nothing about encrypted secrets.
///
/// @param mayRead tests whether the caller may read a namespace's secrets as plain text. Other
///     callers are not helped in this way, because the result would tell them whether they have
///     guessed a secret
record KnownSecrets(Secrets secrets, ConfigReader reader, Predicate<NamespaceId> mayRead) {
    /// The length from which a secret is recognized anywhere in a file. A shorter secret may be a
    /// common word, so it is recognized only after the same text that preceded it in its original
    /// line.
    private static final int UNIQUE_LENGTH = 8;

    /// A file that the client may have read.
    private record Source(NamespaceId namespace, NamespaceFile file) {}

    List<ConfigOperation> hide(List<ConfigOperation> operations) {
        return operations.stream().map(this::hide).toList();
    }

    private ConfigOperation hide(ConfigOperation operation) {
        var file = OperationPreparer.file(operation);
        if (file == null) {
            return operation;
        }
        var id = OperationPreparer.namespace(operation);
        String text = file.text();
        try {
            for (Source source : sources(id)) {
                if (Secrets.hasEncrypted(source.file().text()) && mayRead.test(source.namespace())) {
                    text = hide(text, id, source);
                }
            }
            return text.equals(file.text()) ? operation : OperationPreparer.withFile(operation, file.withText(text));
        } catch (IllegalArgumentException e) {
            throw ConfigRefusal.notValid(id, "is too long with its secrets encrypted: " + e.getMessage());
        } catch (IOException e) {
            throw Secrets.unavailable(id, e);
        }
    }

    private Set<Source> sources(NamespaceId id) {
        var sources = new LinkedHashSet<Source>();
        var config = reader.read(id, ConfigClient.NONE);
        if (config != null) {
            config.sources().forEach(each -> sources.add(new Source(each.namespace(), each.file())));
        }
        reader.current(id).canaries().forEach(canary -> {
            var release = reader.release(id, canary.release());
            if (release != null) {
                sources.add(new Source(id, release.file()));
            }
        });
        var draft = reader.draft(id);
        if (draft != null) {
            sources.add(new Source(id, draft.file()));
        }
        return sources;
    }

    private String hide(String text, NamespaceId id, Source source) throws IOException {
        boolean isProperties = source.file().format() == FileFormat.PROPERTIES;
        boolean isInherited = !source.namespace().equals(id);
        // Clients receive inherited items in this normalized form.
        String stored = isProperties && isInherited
                ? PropertiesText.text(PropertiesText.parse(source.file().text()))
                : source.file().text();
        String result = text;
        int from = 0;
        for (Map.Entry<String, String> secret : secrets.find(
                        source.namespace(), reader.dataKeys(source.namespace()), stored)
                .entrySet()) {
            int at = stored.indexOf(secret.getKey(), from);
            from = at + secret.getKey().length();
            if (!result.contains(secret.getKey())) {
                String start =
                        stored.substring(stored.lastIndexOf('\n', at) + 1, at).stripLeading();
                for (String clear : isProperties ? forms(secret.getValue()) : List.of(secret.getValue())) {
                    // The stored ciphertext can be reused only in its own namespace and for exactly the same text.
                    boolean isSame = !isInherited && clear.equals(secret.getValue());
                    result = hide(result, start, clear, isSame ? secret.getKey() : Secrets.clear(clear));
                }
            }
        }
        return result;
    }

    /// Returns the forms in which a value of a properties file may come back: as it was written,
    /// and with only the necessary escapes.
    private static List<String> forms(String written) {
        var forms = new ArrayList<String>(List.of(written));
        var item = new TreeMap<>(PropertiesText.parse("=" + written));
        String line = PropertiesText.text(item).stripTrailing();
        if (!line.equals("=" + written)) {
            forms.add(line.substring(1));
        }
        return forms;
    }

    private static String hide(String text, String start, String clear, String hidden) {
        String result = start.isEmpty() ? text : replace(text, start, clear, hidden);
        return result.equals(text) && clear.length() >= UNIQUE_LENGTH ? replace(text, "", clear, hidden) : result;
    }

    /// Replaces `clear` by `hidden` wherever it follows `start`, is not part of a longer word, and
    /// is not already inside a secret.
    private static String replace(String text, String start, String clear, String hidden) {
        String known = start + clear;
        var marked = Secrets.positions(text);
        var result = new StringBuilder();
        int from = 0;
        for (int at = text.indexOf(known); at >= 0; at = text.indexOf(known, at + known.length())) {
            int end = at + known.length();
            boolean isMarked = !marked.get(at + start.length(), end).isEmpty();
            if (!isWithinWord(text, at) && !isWithinWord(text, end) && !isMarked) {
                result.append(text, from, at).append(start).append(hidden);
                from = end;
            }
        }
        return result.append(text, from, text.length()).toString();
    }

    private static boolean isWithinWord(String text, int at) {
        return at > 0
                && at < text.length()
                && Character.isLetterOrDigit(text.charAt(at - 1))
                && Character.isLetterOrDigit(text.charAt(at));
    }
}
