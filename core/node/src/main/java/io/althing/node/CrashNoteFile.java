package io.althing.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One file of the [CrashNotes]. The file has two fixed slots, called *places*, with at most one
/// note each. A note consists of the name's length, the version, the number of crashes, and the
/// name of the work. Thread-safe. Every method may block for as long as the disk hangs.
public final class CrashNoteFile {
    private static final System.Logger LOG = System.getLogger(CrashNoteFile.class.getName());

    /// A place is one page, so the end of the process leaves either a whole note or none.
    private static final int PLACE_BYTES = 4 << 10;

    private static final int NAME_AT = Integer.BYTES + Long.BYTES + Integer.BYTES;

    /// The place for the running work.
    public static final int RUNNING = 0;

    /// The place for a crash that is not in its key yet.
    public static final int UNREPORTED = PLACE_BYTES;

    /// @param crashes how often the work has crashed at this member
    public record Work(String name, long version, int crashes) {}

    private final String feature;

    /// Null if there is no data directory, after a failure, and after [#close].
    private @Nullable CrashNotes notes;

    private @Nullable DiskFile file;

    public CrashNoteFile(String feature, @Nullable CrashNotes notes) {
        this.feature = feature;
        this.notes = notes;
    }

    public synchronized @Nullable Work read(int place) {
        if (notes == null || !notes.exists(feature)) {
            return null;
        }
        ByteBuffer note = ByteBuffer.allocate(PLACE_BYTES);
        try {
            file(notes).read(note, place);
        } catch (IOException e) {
            failed(e);
            return null;
        }
        int length = note.getInt(0);
        if (length <= 0 || length > PLACE_BYTES - NAME_AT) {
            return null;
        }
        String name = new String(note.array(), NAME_AT, length, UTF_8);
        return new Work(name, note.getLong(Integer.BYTES), note.getInt(Integer.BYTES + Long.BYTES));
    }

    /// Writes a note, or clears the place if `latest` returns null.
    ///
    /// @param latest is called under this file's lock, so that an older note never replaces a newer
    public synchronized void write(int place, Supplier<@Nullable Work> latest) {
        if (notes == null) {
            return;
        }
        Work work = latest.get();
        byte[] name = work == null ? new byte[0] : work.name.getBytes(UTF_8);
        ByteBuffer note = ByteBuffer.allocate(NAME_AT + name.length);
        if (work != null) {
            note.putInt(name.length).putLong(work.version).putInt(work.crashes).put(name);
        }
        try {
            file(notes).write(note.rewind(), place);
        } catch (IOException e) {
            failed(e);
        }
    }

    private DiskFile file(CrashNotes in) throws IOException {
        if (file == null) {
            file = in.open(feature);
        }
        return file;
    }

    private void failed(IOException failure) {
        LOG.log(
                Level.WARNING,
                "event=crash_note_failed feature={0} reason=\"{1}\" note=\"until its next start, this member cannot"
                        + " recognise an object that kills it; check the data directory\"",
                feature,
                failure.getMessage());
        close();
    }

    public synchronized void close() {
        notes = null;
        try (var _ = file) {
            file = null;
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot close the crash notes of " + feature, e);
        }
    }
}
