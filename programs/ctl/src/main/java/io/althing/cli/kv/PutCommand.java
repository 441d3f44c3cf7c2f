package io.althing.cli.kv;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Put;
import java.io.IOException;
import java.util.concurrent.Callable;

/// Writes one key.
public final class PutCommand implements Callable<Integer>, HasArguments {
    /// The maximum number of bytes read from standard input. It is more than any member accepts.
    private static final int VALUE_BYTES_MAX = 64 * 1024 * 1024;

    private final CommonOptions commonOptions;
    private String key = "";
    private String value = "";
    private String lease = "";

    public PutCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.parameter("KEY", value -> key = value);
        arguments.parameter("VALUE", "the value, or - for standard input", given -> value = given);
        arguments.option("--lease", "ID", "delete the key when this lease ends", value -> lease = value);
    }

    @Override
    public Integer call() throws IOException {
        Put put = Put.of(commonOptions.key(key), value.equals("-") ? read() : commonOptions.bytes(value))
                .withLease(lease.isEmpty() ? 0 : LeaseId.read(lease));
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            long revision = althing.kv().put(put).await().revision();
            if (commonOptions.isStructured()) {
                JsonObject out = new JsonObject();
                out.addProperty("revision", revision);
                commonOptions.print(out);
            } else {
                commonOptions.print("written at revision " + revision);
            }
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
