package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.ConfigRequest.Fingerprint;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prepares operations for the log: encrypts their secrets, and checks files with the JSON Schema
/// of their namespace.
record OperationPreparer(Secrets secrets) {
    /// Returns whether the operation may need to be prepared.
    static boolean concerns(ConfigOperation operation) {
        return operation instanceof ConfigOperation.ReleaseDraft
                || operation instanceof ConfigOperation.PutSettings
                || file(operation) != null;
    }

    static @Nullable NamespaceFile file(ConfigOperation operation) {
        return switch (operation) {
            case ConfigOperation.Publish publish -> publish.file();
            case ConfigOperation.SaveDraft save -> save.file();
            case ConfigOperation.StartCanary start -> start.file();
            default -> null;
        };
    }

    /// Returns a copy of the operation with its file replaced by `other`.
    static ConfigOperation withFile(ConfigOperation operation, NamespaceFile other) {
        return switch (operation) {
            case ConfigOperation.Publish(var id, var _, var ifRelease, var checked) ->
                new ConfigOperation.Publish(id, other, ifRelease, checked);
            case ConfigOperation.SaveDraft(var id, var _, var base, var ifDraft) ->
                new ConfigOperation.SaveDraft(id, other, base, ifDraft);
            case ConfigOperation.StartCanary start -> start.withFile(other, start.checkedSettings());
            default -> operation;
        };
    }

    /// Rejects a file that has a secret which would not be encrypted as its author expects.
    ///
    /// @throws io.althing.platform.state.RefusalException if the mark of a secret is mistyped, or
    ///     if the file has a secret and the member has no master keys
    void checkMarks(ConfigOperation operation) {
        var file = file(operation);
        if (file == null) {
            return;
        }
        long line = Secrets.lineOfMistypedMark(file.text());
        if (line > 0) {
            throw ConfigRefusal.notValid(
                    namespace(operation),
                    "has a mistyped mark in line " + line + ": write a secret exactly as " + Secrets.clear("TEXT"));
        }
        if (!secrets.isOn() && Secrets.hasClear(file.text())) {
            throw ConfigRefusal.NO_MASTER_KEY.because(
                    "the file for " + namespace(operation).path()
                            + " has a secret, and secrets need a master key: start each member with --secret-keys");
        }
    }

    /// Returns the namespaces for which the operations contain a plain-text secret, and which have
    /// no data key yet.
    static List<NamespaceId> withoutKey(ConfigReader reader, List<ConfigOperation> operations) {
        return operations.stream()
                .filter(operation -> {
                    var file = file(operation);
                    return file != null && Secrets.hasClear(file.text());
                })
                // All clusters of a namespace share its data keys.
                .map(operation -> namespace(operation).inCluster(NamespaceId.DEFAULT))
                .distinct()
                .filter(id -> reader.dataKeys(id).isEmpty())
                .toList();
    }

    static NamespaceId namespace(ConfigOperation operation) {
        return switch (operation) {
            case ConfigOperation.Publish publish -> publish.namespace();
            case ConfigOperation.SaveDraft save -> save.namespace();
            case ConfigOperation.StartCanary start -> start.namespace();
            default -> throw new IllegalArgumentException("has no file: " + operation.getClass());
        };
    }

    /// Returns the operations with their secrets encrypted and their files validated.
    ///
    /// @throws io.althing.platform.state.RefusalException if a file is rejected
    List<ConfigOperation> prepare(ConfigReader reader, List<ConfigOperation> operations) {
        var prepared = new ArrayList<ConfigOperation>(operations.size());
        for (ConfigOperation operation : operations) {
            prepared.add(
                    switch (operation) {
                        case ConfigOperation.Publish(var id, var file, var ifRelease, var _) -> {
                            var encrypted = encrypt(reader, id, file);
                            yield new ConfigOperation.Publish(id, encrypted, ifRelease, check(reader, id, encrypted));
                        }
                        case ConfigOperation.SaveDraft(var id, var file, var base, var ifDraft) ->
                            new ConfigOperation.SaveDraft(id, encrypt(reader, id, file), base, ifDraft);
                        case ConfigOperation.StartCanary start -> {
                            var encrypted = encrypt(reader, start.namespace(), start.file());
                            yield start.withFile(encrypted, check(reader, start.namespace(), encrypted));
                        }
                        case ConfigOperation.ReleaseDraft(var id, var revision, var atMillis, var _) -> {
                            var draft = reader.draft(id);
                            // If the draft has changed, skip the check: the state machine will reject the
                            // operation.
                            long checked =
                                    draft == null || draft.revision() != revision ? 0 : check(reader, id, draft.file());
                            yield new ConfigOperation.ReleaseDraft(id, revision, atMillis, checked);
                        }
                        case ConfigOperation.PutSettings put -> {
                            checkSchema(put);
                            yield put;
                        }
                        default -> operation;
                    });
        }
        return prepared;
    }

    /// Returns the fingerprint to store, which is encrypted if a prepared operation has a secret.
    Fingerprint protect(ConfigReader reader, List<ConfigOperation> prepared, Fingerprint plain) {
        for (ConfigOperation operation : prepared) {
            if (file(operation) instanceof NamespaceFile file && Secrets.hasEncrypted(file.text())) {
                NamespaceId id = namespace(operation);
                return new Fingerprint(
                        encrypt(reader, id, file.withText(Secrets.clear(plain.text())))
                                .text(),
                        id);
            }
        }
        return plain;
    }

    /// Returns the text that a fingerprint had before [#protect].
    String plainText(ConfigReader reader, Fingerprint stored) {
        if (!(stored.encryptedFor() instanceof NamespaceId id)) {
            return stored.text();
        }
        try {
            return secrets.decrypt(id, reader.dataKeys(id), stored.text());
        } catch (IOException e) {
            throw Secrets.unavailable(id, e);
        }
    }

    private NamespaceFile encrypt(ConfigReader reader, NamespaceId id, NamespaceFile file) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(file.text())) {
            throw ConfigRefusal.notValid(
                    id,
                    "has an incomplete Unicode character (half of a surrogate pair), which UTF-8"
                            + " cannot encode: remove it");
        }
        boolean hasClear = Secrets.hasClear(file.text());
        if (!hasClear && !Secrets.hasEncrypted(file.text())) {
            return file;
        }
        var keys = reader.dataKeys(id);
        try {
            if (hasClear && file.format() == FileFormat.PROPERTIES) {
                // Check the syntax now, because the state machine cannot check encrypted text.
                PropertiesText.parse(file.text());
            }
            // Reject a secret of another namespace now, because programs could not decrypt it later.
            if (secrets.hasForeign(id, keys, file.text())) {
                throw ConfigRefusal.notValid(
                        id, "has an encrypted secret of another namespace: write it again as " + Secrets.clear("TEXT"));
            }
            return hasClear ? secrets.encrypt(id, keys.getLast(), file) : file;
        } catch (IllegalArgumentException e) {
            throw ConfigRefusal.notValid(id, e.getMessage());
        } catch (IOException e) {
            throw Secrets.unavailable(id, e);
        }
    }

    /// Rejects a file that has conflict markers or violates the JSON Schema of its namespace.
    ///
    /// @return the revision of the settings whose schema was used; 0 if there is no schema
    private static long check(ConfigReader reader, NamespaceId id, NamespaceFile file) {
        if (TextMerge.hasConflicts(file.text())) {
            throw ConfigRefusal.notValid(
                    id,
                    "has conflict markers: keep one of the two versions at each conflict, and" + " remove the markers");
        }
        String schema = reader.settings(id).schema();
        if (schema.isEmpty()) {
            return 0;
        }
        try {
            SchemaCheck.check(schema, file);
        } catch (IllegalArgumentException e) {
            throw ConfigRefusal.notValid(id, e.getMessage());
        }
        return reader.settingsRevision(id);
    }

    private static void checkSchema(ConfigOperation.PutSettings put) {
        String schema = put.settings().schema();
        if (!schema.isEmpty()) {
            try {
                SchemaCheck.checkSchema(schema);
            } catch (IllegalArgumentException e) {
                throw ConfigRefusal.notValid(put.namespace(), "cannot have this schema, which " + e.getMessage());
            }
        }
    }
}
