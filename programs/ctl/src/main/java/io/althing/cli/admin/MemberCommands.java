package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.Membership;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;

/// The `member` commands, which show and change the membership of the cluster.
public final class MemberCommands {
    private MemberCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("list", ListMembers::new, "Show the members."),
                Subcommand.of("add", Add::new, "Add a member, and show how to start it."),
                Subcommand.of("remove", Remove::new, "Remove a member permanently."),
                Subcommand.of("update", Update::new, "Change a member's addresses for other members."),
                Subcommand.of("promote", Promote::new, "Make a learner a voter."),
                Subcommand.of("replace", Replace::new, "Replace a member, running or lost, by a new one."));
    }

    private static String name(ClusterMember member) {
        return member.name().isEmpty() ? "(unstarted)" : member.name();
    }

    /// Finds a member by its id or its name.
    static ClusterMember find(Althing althing, String idOrName) {
        return find(althing.membership().list().await(), idOrName);
    }

    static ClusterMember find(List<ClusterMember> all, String idOrName) {
        List<ClusterMember> found = all.stream()
                .filter(each -> Long.toHexString(each.id()).equals(idOrName.replaceFirst("^0+", ""))
                        || !idOrName.isEmpty() && each.name().equals(idOrName))
                .toList();
        if (found.isEmpty()) {
            throw CommandFailure.failed("there is no member " + idOrName + ", only " + describe(all));
        }
        if (found.size() > 1) {
            throw CommandFailure.failed("several members have that name, as during a replacement: " + describe(found)
                    + "; find the right one with `ctl member list`, and give its id");
        }
        return found.getFirst();
    }

    private static String describe(List<ClusterMember> members) {
        return members.stream()
                .map(each -> Long.toHexString(each.id()) + " (" + name(each) + ")")
                .collect(Collectors.joining(", "));
    }

    private static final class ListMembers extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            listing(althing.membership().list().await())
                    .fields("id")
                    .column("NAME", MemberCommands::name)
                    .fields("role")
                    .text("PEERS REACH IT AT", ClusterMember::peerUrls)
                    .text("CLIENTS", ClusterMember::clientUrls)
                    .print();
        }
    }

    private static final class Add extends ClusterCommand {
        private final Argument<String> name = parameter("NAME", "its name");
        private final Argument<List<String>> urls =
                requiredListOption("--peer-urls", "URL,...", "its addresses for other members");
        private final Argument<Boolean> isLearner =
                flag("--learner", "keep it a learner until `member promote`, instead of until it has caught up");

        @Override
        protected void execute(Althing althing) {
            Membership.Added added =
                    althing.membership().add(urls.get(), isLearner.get()).await();
            long id = added.member().id();
            String cluster = added.all().stream()
                    .flatMap(each -> each.peerUrls().stream()
                            .map(url -> (each.id() == id ? name.get() : each.name()) + "=" + url))
                    .collect(Collectors.joining(","));
            commonOptions.print(
                    "member " + Long.toHexString(id) + " is added.\nStart it with an empty --data-dir and\n"
                            + "  --name " + name.get() + " --initial-cluster-state existing\n"
                            + "  --initial-advertise-peer-urls "
                            + String.join(",", added.member().peerUrls()) + "\n  --initial-cluster " + cluster,
                    Json.of("id", Long.toHexString(id))
                            .with("name", name.get())
                            .with("peerUrls", added.member().peerUrls())
                            .with("initialCluster", cluster));
        }
    }

    private static final class Remove extends ClusterCommand {
        private final Argument<String> member = parameter("ID|NAME");
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            ClusterMember meant = find(althing, member.get());
            String id = Long.toHexString(meant.id());
            confirmation.ask("remove the member " + id + " (" + name(meant) + ") permanently");
            int left = althing.membership().remove(meant.id()).await().size();
            commonOptions.print(
                    "member " + id + " is removed; " + left + " are left",
                    Json.of("id", id).with("members", left));
        }
    }

    private static final class Update extends ClusterCommand {
        private final Argument<String> member = parameter("ID|NAME");
        private final Argument<List<String>> urls = requiredListOption("--peer-urls", "URL,...", "");

        @Override
        protected void execute(Althing althing) {
            ClusterMember meant = find(althing, member.get());
            althing.membership().update(meant.id(), urls.get()).await();
            String id = Long.toHexString(meant.id());
            commonOptions.print(
                    "member " + id + " is reached at " + String.join(",", urls.get()),
                    Json.of("id", id).with("peerUrls", urls.get()));
        }
    }

    private static final class Promote extends ClusterCommand {
        private final Argument<String> member = parameter("ID|NAME");

        @Override
        protected void execute(Althing althing) {
            ClusterMember meant = find(althing, member.get());
            althing.membership().promote(meant.id()).await();
            String id = Long.toHexString(meant.id());
            commonOptions.print("member " + id + " votes", "id", id);
        }
    }

    private static final class Replace extends ClusterCommand {
        private final Argument<String> member = parameter("ID|NAME");
        private final Argument<List<String>> urls =
                listOption("--peer-urls", "URL,...", "addresses of the new member; those of the old one by default");

        @Override
        protected void execute(Althing althing) {
            Membership.Replaced done =
                    althing.membership().replace(member.get(), urls.get()).await();
            String cluster = String.join(",", done.cluster());
            commonOptions.print(
                    "member " + Long.toHexString(done.id()) + " takes the place of "
                            + Long.toHexString(done.replaced()) + " (" + done.name() + ") once it has caught up.\n"
                            + "Start it with an empty --data-dir and\n"
                            + "  --name " + done.name() + " --initial-cluster-state existing\n"
                            + "  --initial-advertise-peer-urls " + String.join(",", done.peerUrls()) + "\n"
                            + "  --initial-cluster " + cluster,
                    Json.of("id", Long.toHexString(done.id()))
                            .with("replaced", Long.toHexString(done.replaced()))
                            .with("name", done.name())
                            .with("peerUrls", done.peerUrls())
                            .with("initialCluster", cluster));
        }
    }
}
