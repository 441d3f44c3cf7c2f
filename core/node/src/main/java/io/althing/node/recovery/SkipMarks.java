package io.althing.node.recovery;

import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import java.nio.ByteBuffer;

/// The marks before an encoded command of which an operator has skipped all or a part.
///
/// Layout of each: a zero, which no command begins with; the number of a state machine (1 byte) and a
/// lease (8 bytes), both 0 for the whole command.
public final class SkipMarks {
    private static final int MARK_BYTES = 2 + Long.BYTES;

    private SkipMarks() {}

    static ByteBuffer add(ByteBuffer command, int module, long lease) {
        return ByteBuffer.allocate(MARK_BYTES + command.remaining())
                .put((byte) 0)
                .put((byte) module)
                .putLong(lease)
                .put(command.duplicate())
                .flip();
    }

    public static boolean isCommandSkipped(ByteBuffer command) {
        return has(command, 0, 0);
    }

    /// Returns whether a state machine is not to handle the end of a lease in this command.
    public static boolean has(ByteBuffer command, int module, long lease) {
        for (int at = 0; isMark(command, at); at += MARK_BYTES) {
            if (Byte.toUnsignedInt(command.get(at + 1)) == module && command.getLong(at + 2) == lease) {
                return true;
            }
        }
        return false;
    }

    /// Decodes a command with or without marks. In place of a skipped one it returns one that changes
    /// nothing.
    public static Command decode(ByteBuffer command) {
        if (isCommandSkipped(command)) {
            return new Command.CheckState();
        }
        int at = 0;
        while (isMark(command, at)) {
            at += MARK_BYTES;
        }
        return CommandCodec.decode(command.position(at));
    }

    private static boolean isMark(ByteBuffer command, int at) {
        return command.limit() - at > MARK_BYTES && command.get(at) == 0;
    }
}
