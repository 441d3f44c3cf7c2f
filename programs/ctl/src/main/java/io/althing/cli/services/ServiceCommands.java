package io.althing.cli.services;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.SubscribersCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceAdmin.ServiceReport;
import io.althing.client.discovery.ServiceAdmin.ServiceSummary;
import io.althing.client.discovery.ServiceInstance;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/// Commands for the service registry.
public final class ServiceCommands {
    static final String SERVICE = "SERVICE";

    private ServiceCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("list", ListServices::new, "Show the services with their numbers of instances."),
                Subcommand.of("show", Show::new, "Show the instances of a service, and why some are not healthy."),
                Subcommand.of(
                        "register",
                        RegisterCommand::new,
                        "Register an instance of a program that does not do so itself. It stays until `deregister`;"
                                + " with a health check, clients skip it while the check fails."),
                Subcommand.of(
                        "set-state",
                        InstanceCommands.SetState::new,
                        "Set the state of an instance. Clients call it only while it is up. Draining and down stay"
                                + " when its program registers again."),
                Subcommand.of(
                        "adjust",
                        InstanceCommands.Adjust::new,
                        "Change the weight and the labels of an instance. The change stays when its"
                                + " program registers again."),
                Subcommand.of(
                        "drain",
                        InstanceCommands.Drain::new,
                        "Take an instance out of use, and wait until all subscribers know it. Then it can stop"
                                + " without a failed call, if another instance is available."
                                + " `set-state SERVICE INSTANCE up` reverts this."),
                Subcommand.of(
                        "deregister",
                        InstanceCommands.Deregister::new,
                        "Remove an instance at once; `ctl revert` restores it. A program that is still connected"
                                + " registers itself again."),
                Subcommand.of(
                        "watch",
                        WatchServiceCommand::new,
                        "Show the instances of a service and their changes, until Ctrl-C. Changes in"
                                + " quick succession are combined."),
                Subcommand.of(
                        "subscribers",
                        SubscribersCommand::new,
                        "Show the clients that subscribe to services, and so learn of each change at"
                                + " once. Needs the role root."));
    }

    private static final class ListServices extends ClusterCommand {
        private final Argument<String> prefix = optionalParameter("PREFIX", "prefix of the names; all by default", "");
        private final DatacenterOption datacenterOption = include(new DatacenterOption());

        @Override
        protected void execute(Althing althing) {
            List<ServiceSummary> all = althing.serviceAdmin()
                    .services(prefix.get(), datacenterOption.name())
                    .await();
            listing(all)
                    .fields("service", "instances", "available")
                    .text("TAGS", each -> String.join(", ", each.tags()))
                    .printOr("there are no services" + (prefix.get().isEmpty() ? "" : " with this prefix"));
        }
    }

    private static final class Show extends ClusterCommand {
        private final Argument<String> service = parameter(SERVICE);
        private final DatacenterOption datacenterOption = include(new DatacenterOption());

        @Override
        protected void execute(Althing althing) {
            ServiceReport report = althing.serviceAdmin()
                    .report(service.get(), datacenterOption.name())
                    .await();
            if (report.instances().isEmpty()) {
                throw CommandFailure.failed("there is no service " + EscapedText.cell(service.get())
                        + "; `services list` shows all that you may read");
            }
            Set<ServiceInstance> overdue = Set.copyOf(report.overdue());
            listing(report.instances())
                    .json(each -> Json.from(each)
                            .with("overdue", overdue.contains(each))
                            .with("failing", report.failing(each)))
                    .fields("instance")
                    .column("ADDRESS", ServiceInstance::address)
                    .fields("state", "health", "weight")
                    .column("ZONE", ServiceInstance::zone)
                    .column("VERSION", ServiceInstance::version)
                    .fields("node")
                    .print();
            if (commonOptions.isStructured()) {
                return;
            }
            if (!datacenterOption.name().isEmpty()) {
                commonOptions.printNote(
                        "this copy was confirmed " + DatacentersCommand.duration(report.age()) + " ago");
            }
            if (!report.overdue().isEmpty()) {
                commonOptions.print("");
                report.overdue()
                        .forEach(each -> commonOptions.print(EscapedText.cell(each.id())
                                + " is overdue: it has expired together with many others, so clients still call it"));
            }
            if (!report.failing().isEmpty()) {
                commonOptions.print("");
                report.failing().forEach(each -> commonOptions.print(InstanceFormat.line(each)));
            }
        }
    }
}
