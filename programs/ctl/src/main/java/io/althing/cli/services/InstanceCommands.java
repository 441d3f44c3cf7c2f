package io.althing.cli.services;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceAdmin.Drained;
import io.althing.client.discovery.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The commands that change one instance of a service: `set-state`, `adjust`, `drain` and
/// `deregister`.
final class InstanceCommands {
    private InstanceCommands() {}

    private abstract static class InstanceCommand extends ClusterCommand {
        private final Argument<String> service = parameter(ServiceCommands.SERVICE);
        private final Argument<String> id = parameter("INSTANCE", "its id, as `show` prints it");
        private final Argument<String> node =
                option("--node", "NODE", "if several nodes have an instance with this id");

        abstract void execute(Althing althing, ServiceInstance instance);

        @Override
        protected void execute(Althing althing) {
            List<ServiceInstance> all =
                    althing.serviceAdmin().report(service.get()).await().instances();
            List<ServiceInstance> found = all.stream()
                    .filter(each -> each.id().equals(id.get())
                            && (node.get().isEmpty() || each.node().equals(node.get())))
                    .toList();
            if (found.isEmpty()) {
                throw CommandFailure.failed("the service " + EscapedText.cell(service.get()) + " has no instance "
                        + EscapedText.cell(id.get()) + (all.isEmpty() ? "" : "; `services show` lists its instances"));
            }
            if (found.size() > 1) {
                throw CommandFailure.misused("several nodes have an instance " + EscapedText.cell(id.get())
                        + ": add --node with one of "
                        + found.stream().map(ServiceInstance::node).collect(Collectors.joining(", ")));
            }
            execute(althing, found.getFirst());
        }

        /// Prints a result. In structured output, the fields that identify the instance are added.
        void report(String human, ServiceInstance instance, String name, Object value) {
            commonOptions.print(
                    human,
                    Json.of("service", instance.service())
                            .with("instance", instance.id())
                            .with("node", instance.node())
                            .with(name, value));
        }
    }

    @SuppressWarnings("ExposedPrivateType") // Only picocli uses the supertype.
    static final class SetState extends InstanceCommand {
        private final Argument<ServiceInstance.State> state =
                parameter("up|starting|draining|down", "", ServiceInstance.State.class);

        @Override
        void execute(Althing althing, ServiceInstance instance) {
            althing.serviceAdmin().setState(instance, state.get()).await();
            String word = Json.word(state.get());
            report(EscapedText.cell(instance.id()) + " is " + word, instance, "state", word);
        }
    }

    @SuppressWarnings("ExposedPrivateType") // Only picocli uses the supertype.
    static final class Drain extends InstanceCommand {
        private final Argument<Integer> waitSeconds =
                option("--wait", "SECONDS", "maximum waiting time; 30 by default", 30);

        @Override
        void execute(Althing althing, ServiceInstance instance) {
            CommandFailure.requireAtLeast(0, "--wait", waitSeconds.get());
            Drained drained = althing.serviceAdmin()
                    .drain(instance, Duration.ofSeconds(waitSeconds.get()))
                    .await();
            if (!drained.isConfirmed()) {
                String members =
                        drained.missingMembers().stream().map(Long::toHexString).collect(Collectors.joining(", "));
                throw CommandFailure.failed(EscapedText.cell(instance.id()) + " is draining, but subscribers may still"
                        + " call it: not all have confirmed" + (members.isEmpty() ? "" : " at the members " + members));
            }
            report(
                    EscapedText.cell(instance.id()) + " is draining, and all subscribers know it",
                    instance,
                    "state",
                    Json.word(ServiceInstance.State.DRAINING));
        }
    }

    @SuppressWarnings("ExposedPrivateType") // Only picocli uses the supertype.
    static final class Deregister extends InstanceCommand {
        private final Confirmation confirmation = confirmation();

        @Override
        void execute(Althing althing, ServiceInstance instance) {
            String name = EscapedText.cell(instance.id()) + " of " + EscapedText.cell(instance.service());
            UseWarning.print(commonOptions, althing, "service", instance.service());
            confirmation.ask("remove the instance " + name + ", which is " + Json.word(instance.state()));
            althing.serviceAdmin().deregister(instance).await();
            report("removed " + name, instance, "removed", true);
            String service = EscapedText.cell(instance.service());
            commonOptions.printNote("to undo this, run `ctl revert " + service + " REVISION` with the last revision"
                    + " before the removal in `ctl log " + service + "`; an instance with a lease must register again");
        }
    }

    @SuppressWarnings("ExposedPrivateType") // Only picocli uses the supertype.
    static final class Adjust extends InstanceCommand {
        private final Argument<Integer> weight = option("--weight", "N", "0 to 65535", Integer.class);
        private final Argument<String> labels =
                option("--labels", "LIST", "separated by commas: NAME=VALUE sets a label, and NAME- removes it");
        private final Argument<Boolean> isReset = flag("--reset", "undo all such changes");

        @Override
        void execute(Althing althing, ServiceInstance instance) {
            if (isReset.get() == (weight.isPresent() || !labels.get().isEmpty())) {
                throw CommandFailure.misused("pass --weight or --labels, or else only --reset");
            }
            Map<String, String> set = new TreeMap<>();
            List<String> removed = new ArrayList<>();
            for (String label : labels.get().isEmpty()
                    ? List.<String>of()
                    : List.of(labels.get().split(","))) {
                int equals = label.indexOf('=');
                if (equals > 0) {
                    set.put(label.substring(0, equals), label.substring(equals + 1));
                } else if (label.endsWith("-")) {
                    removed.add(label.substring(0, label.length() - 1));
                } else {
                    throw CommandFailure.misused("--labels needs NAME=VALUE or NAME-, not " + EscapedText.cell(label));
                }
            }
            var newWeight = weight.isPresent() ? OptionalInt.of(weight.get()) : OptionalInt.empty();
            var admin = althing.serviceAdmin();
            (isReset.get() ? admin.reset(instance) : admin.adjust(instance, newWeight, set, removed)).await();
            report(
                    EscapedText.cell(instance.id()) + (isReset.get() ? " is reset" : " is adjusted"),
                    instance,
                    "adjusted",
                    !isReset.get());
        }
    }
}
