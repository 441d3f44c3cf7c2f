package io.althing.protocol.seata.wire;

import io.netty.handler.codec.CorruptedFrameException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.MergedWarpMessage;
import org.apache.seata.core.protocol.MessageType;
import org.apache.seata.serializer.seata.MessageCodecFactory;

/// Decodes messages with Seata's codecs. The codecs trust the length fields of a message, so this
/// class checks the lengths first. Otherwise a short message could allocate gigabytes.
public final class MessageReader {
    /// The message types that clients send to a coordinator, except for the batch type
    /// [MessageType#TYPE_SEATA_MERGE].
    public static final Set<Short> TYPES = Set.of(
            MessageType.TYPE_REG_CLT,
            MessageType.TYPE_REG_RM,
            ResourceUnregistration.TYPE,
            MessageType.TYPE_GLOBAL_BEGIN,
            MessageType.TYPE_GLOBAL_COMMIT,
            MessageType.TYPE_GLOBAL_ROLLBACK,
            MessageType.TYPE_GLOBAL_STATUS,
            MessageType.TYPE_GLOBAL_REPORT,
            MessageType.TYPE_GLOBAL_LOCK_QUERY,
            MessageType.TYPE_BRANCH_REGISTER,
            MessageType.TYPE_BRANCH_STATUS_REPORT,
            MessageType.TYPE_BRANCH_COMMIT_RESULT,
            MessageType.TYPE_BRANCH_ROLLBACK_RESULT);

    private MessageReader() {}

    static AbstractMessage read(ByteBuffer in) {
        try {
            short type = in.getShort();
            return type == MessageType.TYPE_SEATA_MERGE ? readGroup(in) : readOne(type, in);
        } catch (BufferUnderflowException e) {
            throw new CorruptedFrameException("a message is malformed: it is shorter than its length fields say", e);
        }
    }

    /// Reads a batch of requests, which is answered by a single response.
    private static MergedWarpMessage readGroup(ByteBuffer in) {
        in.getInt();
        int count = in.getShort();
        var group = new MergedWarpMessage();
        for (int i = 0; i < count; i++) {
            group.msgs.add(readOne(in.getShort(), in));
        }
        return group;
    }

    private static AbstractMessage readOne(short type, ByteBuffer in) {
        if (!TYPES.contains(type)) {
            throw new CorruptedFrameException("messages of type " + type
                    + " are not for a coordinator, or are newer than this version of Althing");
        }
        checkLengths(type, in.duplicate());
        AbstractMessage message = emptyMessage(type);
        Frame.codec(type).decode(message, in);
        return message;
    }

    /// Returns a message of the given type whose fields are not set yet.
    public static AbstractMessage emptyMessage(short type) {
        return switch (type) {
            case MessageType.TYPE_REG_CLT -> new ManagerRegistration("", "");
            case ResourceUnregistration.TYPE -> new ResourceUnregistration();
            case ResourceUnregistration.Response.TYPE -> new ResourceUnregistration.Response();
            default -> MessageCodecFactory.getMessage(type);
        };
    }

    /// Checks that the strings of the message fit into its remaining bytes. Only the types listed
    /// here have strings that can exceed 32,767 bytes and that their codecs do not check.
    private static void checkLengths(short type, ByteBuffer in) {
        switch (type) {
            case MessageType.TYPE_BRANCH_REGISTER, MessageType.TYPE_GLOBAL_LOCK_QUERY -> {
                skip(in, in.getShort());
                skip(in, Byte.BYTES);
                skip(in, in.getShort());
                skip(in, in.getInt());
                skip(in, in.getInt());
            }
            case MessageType.TYPE_BRANCH_STATUS_REPORT -> {
                skip(in, in.getShort());
                skip(in, Long.BYTES + Byte.BYTES);
                skip(in, in.getShort());
                skip(in, in.getInt());
            }
            default -> {
                // The codecs of the other types need no extra check.
            }
        }
    }

    private static void skip(ByteBuffer in, int length) {
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + Math.max(0, length));
    }
}
