package io.althing.cli.admin;

import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.Alarm;
import java.util.List;
import picocli.CommandLine;

/// The commands `alarm list` and `alarm disarm`. A raised alarm, such as `NOSPACE`, makes the
/// cluster reject writes.
public final class AlarmCommands {
    private AlarmCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("list", ListAlarms::new, "Show the alarms of all members."),
                Subcommand.of("disarm", Disarm::new, "Disarm all alarms. Remove their causes first."));
    }

    private abstract static class AlarmSubcommand extends ClusterCommand {
        void show(List<Alarm> alarms) {
            for (Alarm each : alarms) {
                String member = Long.toHexString(each.member());
                commonOptions.print(
                        "member " + member + " alarm:" + each.kind(),
                        Json.of("member", member).with("alarm", each.kind()));
            }
        }
    }

    private static final class ListAlarms extends AlarmSubcommand {
        @Override
        protected void execute(Althing althing) {
            show(althing.maintenance().alarms().await());
        }
    }

    private static final class Disarm extends AlarmSubcommand {
        @Override
        protected void execute(Althing althing) {
            for (Alarm each : althing.maintenance().alarms().await()) {
                althing.maintenance().disarm(each).await();
                show(List.of(each));
            }
        }
    }
}
