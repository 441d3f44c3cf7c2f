package io.althing.store.engine;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Converts file exceptions into one-line error messages.
public final class FileErrors {
    private FileErrors() {}

    /// Returns a message with the file and the reason. Java's own message often has only the file
    /// name, and leaves the reason to the type of the exception.
    public static String explain(Exception e) {
        return switch (e) {
            case NoSuchFileException missing -> "there is no " + missing.getFile();
            case AccessDeniedException denied ->
                "the user " + System.getProperty("user.name") + " has no permission for " + denied.getFile()
                        + ": check the owner and the mode of the file and of its folders";
            case FileAlreadyExistsException there -> there.getFile() + " is there already";
            case NotDirectoryException file -> file.getFile() + " is not a directory";
            case DirectoryNotEmptyException folder -> folder.getFile() + " is not empty";
            case CharacterCodingException _ -> "the text is not in UTF-8";
            case IOException _
            when "No space left on device".equals(e.getMessage()) ->
                e.getMessage() + ": free some space on that disk, or use another one";
            default -> String.valueOf(e.getMessage());
        };
    }
}
