package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.LeaseId;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Put;
import java.io.IOException;

/// Writes one key.
public final class PutCommand extends CtlCommand {
    /// The maximum number of bytes read from standard input. It is more than any member accepts.
    private static final int VALUE_BYTES_MAX = 64 * 1024 * 1024;

    private final Argument<String> key = parameter("KEY");
    private final Argument<String> value = parameter("VALUE", "the value, or - for standard input");
    private final Argument<String> lease = option("--lease", "ID", "delete the key when this lease ends");

    @Override
    public Integer call() throws IOException {
        Put put = Put.of(
                        commonOptions.key(key.get()),
                        value.get().equals("-") ? read() : commonOptions.bytes(value.get()))
                .withLease(lease.get().isEmpty() ? 0 : LeaseId.read(lease.get()));
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            long revision = althing.kv().put(put).await().revision();
            commonOptions.print("written at revision " + revision, "revision", revision);
        }
        return 0;
    }

    private Bytes read() throws IOException {
        byte[] all = commonOptions.terminal().in().readNBytes(VALUE_BYTES_MAX + 1);
        if (all.length > VALUE_BYTES_MAX) {
            throw CommandFailure.failed("nothing was written: a value may have at most " + VALUE_BYTES_MAX + " bytes");
        }
        return Bytes.of(all);
    }
}
