package io.althing.tasks.runtime;

import io.althing.tasks.error.ActorDiedException;
import io.althing.tasks.error.OwnerDiedException;
import io.althing.tasks.serial.Marshaller;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.RecordCodec;
import io.ray.api.exception.RayException;
import io.ray.api.exception.RayTaskException;
import io.ray.api.exception.RayWorkerException;
import io.ray.api.exception.UnreconstructableException;
import io.ray.api.id.ActorId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.List;

/// An error that is stored instead of an object's value. Each `get` of the object throws it as an
/// exception.
///
/// @param cause the serialised exception of the user's code, or an empty array
record Failure(Kind kind, String text, String actor, byte[] cause) {
    enum Kind {
        TASK,
        WORKER,
        ACTOR,
        LOST,
        OWNER,
        RUNTIME
    }

    private static final int TRACE_CHARACTERS_MAX = 16_000;

    static Packed of(Kind kind, String text) {
        return new Failure(kind, text, "", new byte[0]).toValue();
    }

    static Packed thrown(Marshaller values, Throwable thrown) {
        byte[] cause;
        try {
            cause = values.write(thrown);
        } catch (RuntimeException e) {
            cause = new byte[0];
        }
        String text = trace(thrown);
        if (thrown instanceof OutOfMemoryError) {
            text = "The worker's heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                    + " MiB is too small for it. Split the " + "data, or raise -Xmx in ray.job.jvm-options.0. " + text;
        }
        return new Failure(Kind.TASK, text, "", cause.length > ObjectData.INLINE_BYTES_MAX ? new byte[0] : cause)
                .toValue();
    }

    static String trace(Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        return trace.toString().substring(0, Math.min(trace.getBuffer().length(), TRACE_CHARACTERS_MAX));
    }

    static Failure from(Packed value) {
        return RecordCodec.decode(Failure.class, value.bytes());
    }

    Packed toValue() {
        return Packed.inline(Packed.Format.FAILURE, RecordCodec.encode(this), List.of());
    }

    Failure after(String beginning) {
        return new Failure(kind, beginning + text, actor, cause);
    }

    String firstLine() {
        return text.lines().findFirst().orElse("");
    }

    RayException toException(Marshaller values) {
        return switch (kind) {
            case TASK -> taskException(values);
            case WORKER -> new RayWorkerException(text);
            case ACTOR ->
                new ActorDiedException(ActorId.fromBytes(HexFormat.of().parseHex(actor)), text);
            case LOST -> new UnreconstructableException(text);
            case OWNER -> new OwnerDiedException(text);
            case RUNTIME -> new RayException(text);
        };
    }

    private RayException taskException(Marshaller values) {
        Throwable thrown;
        try {
            thrown = cause.length == 0 ? null : (Throwable) values.read(cause);
        } catch (RuntimeException | LinkageError e) {
            thrown = null;
        }
        // If the exception could not be deserialised, use the full text, which contains its stack trace.
        RayException exception = new RayTaskException(thrown == null ? text : firstLine());
        exception.initCause(thrown);
        return exception;
    }
}
