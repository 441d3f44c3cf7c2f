package io.althing.node.recovery;

import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import java.nio.ByteBuffer;

/// Reads and writes the marks which say that an operator has skipped a command, or only one
/// module's cleanup for a lease that the command ends. The marks precede the encoded command.
///
/// Each mark is a zero byte, with which no command begins, then a module number (1 byte) and a
/// lease id (8 bytes). Both are 0 if the whole command is skipped.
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

    /// Returns whether the command has a mark that tells this module to skip the end of this lease.
    public static boolean has(ByteBuffer command, int module, long lease) {
        for (int at = 0; isMark(command, at); at += MARK_BYTES) {
            if (Byte.toUnsignedInt(command.get(at + 1)) == module && command.getLong(at + 2) == lease) {
                return true;
            }
        }
        return false;
    }

    /// Decodes a command that may have marks. If the whole command is skipped, returns a command
    /// that changes nothing.
    public static Command decode(ByteBuffer command) {
        if (isCommandSkipped(command)) {
            return new Command.CheckState();
        }
        return CommandCodec.decode(command.position(endOfMarks(command)));
    }

    /// Returns the protocol of a command that may have marks; empty if it has no protocol.
    public static String protocolOf(ByteBuffer command) {
        return CommandCodec.protocolOf(command, endOfMarks(command));
    }

    private static int endOfMarks(ByteBuffer command) {
        int at = 0;
        while (isMark(command, at)) {
            at += MARK_BYTES;
        }
        return at;
    }

    private static boolean isMark(ByteBuffer command, int at) {
        return command.limit() - at > MARK_BYTES && command.get(at) == 0;
    }
}
