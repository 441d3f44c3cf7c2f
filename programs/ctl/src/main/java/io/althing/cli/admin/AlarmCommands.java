package io.althing.cli.admin;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.admin.Alarm;
import java.util.List;
import picocli.CommandLine;

/// The commands `alarm list` and `alarm disarm`. A raised alarm, such as `NOSPACE`, makes the
/// cluster reject writes.
public final class AlarmCommands {
    private AlarmCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(new ListAlarms(terminal), new Disarm(terminal));
    }

    private abstract static class AlarmSubcommand extends ClusterCommand {
        AlarmSubcommand(Terminal terminal) {
            super(terminal);
        }

        void show(List<Alarm> alarms) {
            for (Alarm each : alarms) {
                String member = Long.toHexString(each.member());
                commonOptions.print(
                        "member " + member + " alarm:" + each.kind(), "member", member, "alarm", each.kind());
            }
        }
    }

    private static final class ListAlarms extends AlarmSubcommand {
        ListAlarms(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show the alarms of all members.");
        }

        @Override
        protected void execute(Althing althing) {
            show(althing.maintenance().alarms().await());
        }
    }

    private static final class Disarm extends AlarmSubcommand {
        Disarm(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("disarm", "Disarm all alarms. Remove their causes first.");
        }

        @Override
        protected void execute(Althing althing) {
            for (Alarm each : althing.maintenance().alarms().await()) {
                althing.maintenance().disarm(each).await();
                show(List.of(each));
            }
        }
    }
}
