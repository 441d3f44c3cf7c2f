package io.althing.server;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HistoryComparer;
import io.althing.server.ctl.HistorySides;
import java.io.IOException;
import java.util.Map;

/// Provides the comparison of two histories to the commands of the module `ctl`.
public final class ServerHistoryComparer implements HistoryComparer {
    @Override
    public String compare(CommonOptions commonOptions, String first, String second, Map<String, String> flags)
            throws IOException {
        return new HistorySides(new ServeFlags(), commonOptions, flags)
                .compare(first, second, HistorySides.LISTED_DEFAULT)
                .text();
    }
}
