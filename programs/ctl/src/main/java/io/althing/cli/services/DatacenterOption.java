package io.althing.cli.services;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;

/// The option `--dc`, which selects the data centre whose services a command shows.
final class DatacenterOption extends ArgumentGroup {
    private final Argument<String> name =
            option("--dc", "NAME", "those of another data centre; `datacenters` shows which are known");

    String name() {
        return name.get();
    }
}
