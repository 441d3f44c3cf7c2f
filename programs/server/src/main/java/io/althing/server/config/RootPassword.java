package io.althing.server.config;

import io.althing.platform.authentication.PasswordHasher;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/// The password with which a member turns authentication on. [#toString] hides it.
public record RootPassword(String text) {
    /// Reads the password from its setting or its file. Returns null if neither is given, or if the
    /// password is not valid.
    static @Nullable RootPassword of(Settings settings, ConfigErrors errors) {
        String given = settings.value(Setting.ROOT_PASSWORD);
        String file = settings.value(Setting.ROOT_PASSWORD_FILE);
        if (given.isEmpty() && file.isEmpty()) {
            return null;
        }
        String flag = "--" + (file.isEmpty() ? Setting.ROOT_PASSWORD : Setting.ROOT_PASSWORD_FILE).flag;
        return errors.parseOrNull(() -> {
            if (!given.isEmpty() && !file.isEmpty()) {
                throw new UsageException("--root-password and --root-password-file exclude each other: remove one");
            }
            if (!settings.value(Setting.STANDBY_OF).isEmpty()) {
                throw new UsageException(
                        flag + " has no effect with --standby-of, because a standby has the users of its primary:"
                                + " remove it");
            }
            String text = file.isEmpty() ? given : read(file);
            if (text.isEmpty() || PasswordHasher.isTooLong(text) || text.lines().count() > 1) {
                throw new UsageException(flag + " needs a password of one line, with 1 to " + PasswordHasher.BYTES_MAX
                        + " bytes in UTF-8");
            }
            return new RootPassword(text);
        });
    }

    private static String read(String file) throws UsageException {
        try {
            return Files.readString(Settings.path(Setting.ROOT_PASSWORD_FILE, file))
                    .replaceFirst("\r?\n\\z", "");
        } catch (IOException e) {
            throw new UsageException("--root-password-file cannot be read: " + FileErrors.explain(e));
        }
    }

    @Override
    public String toString() {
        return "(hidden)";
    }
}
