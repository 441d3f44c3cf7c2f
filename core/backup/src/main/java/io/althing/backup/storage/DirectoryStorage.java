package io.althing.backup.storage;

import io.althing.store.engine.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Stores backups in a directory, which may be on a network file system. Readable by its owner
/// only.
public final class DirectoryStorage implements BackupStorage {
    /// The suffix of files that are being written. After a crash such a file is left behind.
    private static final String UNFINISHED = ".part";

    private static final String AFTER_ALL_CHILDREN = "/\uffff";

    private static final FileAttribute<?> OWNER_ONLY_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final FileAttribute<?> OWNER_ONLY_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path root;

    public DirectoryStorage(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public List<StoredObject> list(String prefix, String after) throws IOException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory; set another path");
        }
        List<StoredObject> found = new ArrayList<>();
        try {
            collect(root.resolve(prefix), prefix, after, found);
        } catch (FileSystemException e) {
            throw explained("list", e);
        }
        found.sort(Comparator.comparing(StoredObject::name));
        return found;
    }

    /// Adds the files below a directory whose names sort after `after`. Subdirectories that can
    /// hold only earlier names are skipped, so that listing a long log again examines only the new
    /// files.
    private static void collect(Path directory, String prefix, String after, List<StoredObject> found)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                String name = prefix + child.getFileName();
                if ((name + AFTER_ALL_CHILDREN).compareTo(after) <= 0 || name.endsWith(UNFINISHED)) {
                    continue;
                }
                if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
                    collect(child, name + "/", after, found);
                } else if (name.compareTo(after) > 0) {
                    add(child, name, found);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        } catch (NoSuchFileException _) {
            // Deleted by another member meanwhile.
        }
    }

    private static void add(Path file, String name, List<StoredObject> found) throws IOException {
        try {
            found.add(new StoredObject(name, Files.size(file)));
        } catch (NoSuchFileException _) {
            // Deleted by another member meanwhile.
        }
    }

    @Override
    public byte[] read(String name, int bytesMax) throws IOException {
        try {
            return readAll(name, bytesMax);
        } catch (FileSystemException e) {
            throw explained("read", e);
        }
    }

    private byte[] readAll(String name, int bytesMax) throws IOException {
        try (FileChannel in = FileChannel.open(path(name), StandardOpenOption.READ)) {
            long size = in.size();
            if (size > bytesMax) {
                throw new IOException(
                        path(name) + " has " + size + " bytes, which is larger than any object of a" + " backup");
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            while (content.hasRemaining() && in.read(content) >= 0) {
                // A read may return less than requested.
            }
            if (content.hasRemaining()) {
                throw new IOException(path(name) + " became shorter while it was read");
            }
            return content.array();
        }
    }

    @Override
    public boolean write(String name, byte[] content) throws IOException {
        try {
            return writeNew(name, content);
        } catch (FileSystemException e) {
            throw explained("write", e);
        }
    }

    private boolean writeNew(String name, byte[] content) throws IOException {
        Path file = path(name);
        Path directory = file.resolveSibling("");
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        createDirectories(directory);
        // The temporary name is safe to use: no other member writes it, because it contains the leader's term. A
        // file that a crash has left behind is replaced.
        Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
        Files.deleteIfExists(unfinished);
        try (FileChannel out = FileChannel.open(
                unfinished, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY_FILE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(directory);
        return true;
    }

    private void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.getParent();
        if (parent != null) {
            createDirectories(parent);
        }
        try {
            Files.createDirectory(directory, OWNER_ONLY_DIRECTORY);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
        if (parent != null) {
            DurableFiles.sync(parent);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = path(name);
        Files.deleteIfExists(file);
        // Empty directories are deleted, or every listing would have to read them.
        for (Path each = file.getParent(); each != null && !each.equals(root); each = each.getParent()) {
            try {
                Files.deleteIfExists(each);
            } catch (DirectoryNotEmptyException _) {
                return;
            }
        }
    }

    /// Returns an exception whose message includes the cause. The JDK's message has only the file
    /// name, and the cause must be derived from the type of the exception.
    private static IOException explained(String what, FileSystemException e) {
        String reason = switch (e) {
            case NoSuchFileException _ -> "it does not exist";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "the name is used by another file";
            case FileSystemException other -> String.valueOf(other.getReason());
        };
        return new IOException("cannot " + what + " " + e.getFile() + ": " + reason, e);
    }

    private Path path(String name) throws IOException {
        Path path = root.resolve(name).normalize();
        if (!path.startsWith(root) || path.equals(root)) {
            throw new IOException("invalid name of a backup object: " + name);
        }
        return path;
    }

    @Override
    public String toString() {
        return root.toString();
    }

    @Override
    public void close() {}
}
