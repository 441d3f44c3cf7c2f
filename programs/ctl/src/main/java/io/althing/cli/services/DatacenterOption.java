package io.althing.cli.services;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.HasArguments;

/// The option `--dc`, which selects the data centre whose services a command shows.
final class DatacenterOption implements HasArguments {
    private String name = "";

    @Override
    public void declare(Arguments arguments) {
        arguments.option(
                "--dc",
                "NAME",
                "those of another data centre; `datacenters` shows which are known",
                value -> name = value);
    }

    String name() {
        return name;
    }
}
