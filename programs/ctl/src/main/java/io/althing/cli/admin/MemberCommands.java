package io.althing.cli.admin;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.Membership;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;

/// The `member` commands, which show and change the membership of the cluster.
public final class MemberCommands {
    private MemberCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new ListMembers(terminal),
                new Add(terminal),
                new Remove(terminal),
                new Update(terminal),
                new Promote(terminal),
                new Replace(terminal));
    }

    private static String name(ClusterMember member) {
        return member.name().isEmpty() ? "(unstarted)" : member.name();
    }

    /// Finds a member by its id or its name.
    static ClusterMember find(Althing althing, String idOrName) {
        List<ClusterMember> all = althing.membership().list().await();
        return all.stream()
                .filter(each -> Long.toHexString(each.id()).equals(idOrName.replaceFirst("^0+", ""))
                        || each.name().equals(idOrName))
                .findFirst()
                .orElseThrow(() -> CommandFailure.failed("there is no member " + idOrName + ", only "
                        + all.stream()
                                .map(each -> Long.toHexString(each.id()) + " (" + name(each) + ")")
                                .collect(Collectors.joining(", "))));
    }

    private static JsonObject json(ClusterMember member) {
        return Json.object(
                "id",
                Long.toHexString(member.id()),
                "name",
                member.name(),
                "role",
                role(member),
                "peerUrls",
                member.peerUrls(),
                "clientUrls",
                member.clientUrls());
    }

    private static String role(ClusterMember member) {
        return member.isLearner() ? "learner" : "voter";
    }

    private static final class ListMembers extends ClusterCommand {
        ListMembers(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show the members.");
        }

        @Override
        protected void execute(Althing althing) {
            List<ClusterMember> all = althing.membership().list().await();
            if (commonOptions.isStructured()) {
                all.forEach(each -> commonOptions.print(json(each)));
                return;
            }
            try (TextTable textTable = commonOptions.table("ID", "NAME", "ROLE", "PEERS REACH IT AT", "CLIENTS")) {
                all.forEach(each -> textTable.row(
                        Long.toHexString(each.id()),
                        name(each),
                        role(each),
                        String.join(",", each.peerUrls()),
                        String.join(",", each.clientUrls())));
            }
        }
    }

    private static final class Add extends ClusterCommand {
        private String name = "";
        private List<String> urls = List.of();
        private boolean isLearner;

        Add(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("add", "Add a member, and show how to start it.");
            arguments.parameter("NAME", "its name", value -> name = value);
            arguments
                    .list(
                            "--peer-urls",
                            "URL,...",
                            "its addresses for other members",
                            String.class,
                            value -> urls = value)
                    .required(true)
                    .splitRegex(",");
            arguments.flag(
                    "--learner",
                    "keep it a learner until `member promote`, instead of until it has caught up",
                    value -> isLearner = value);
        }

        @Override
        protected void execute(Althing althing) {
            Membership.Added added = althing.membership().add(urls, isLearner).await();
            long id = added.member().id();
            String cluster = added.all().stream()
                    .flatMap(each ->
                            each.peerUrls().stream().map(url -> (each.id() == id ? name : each.name()) + "=" + url))
                    .collect(Collectors.joining(","));
            commonOptions.print(
                    "member " + Long.toHexString(id) + " is added.\nStart it with an empty --data-dir and\n"
                            + "  --name " + name + " --initial-cluster-state existing\n"
                            + "  --initial-advertise-peer-urls "
                            + String.join(",", added.member().peerUrls()) + "\n  --initial-cluster " + cluster,
                    "id",
                    Long.toHexString(id),
                    "name",
                    name,
                    "peerUrls",
                    added.member().peerUrls(),
                    "initialCluster",
                    cluster);
        }
    }

    private static final class Remove extends ClusterCommand {
        private String member = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        Remove(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("remove", "Remove a member permanently.");
            arguments.parameter("ID|NAME", value -> member = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            ClusterMember meant = find(althing, member);
            String id = Long.toHexString(meant.id());
            commonOptions.confirm(
                    "remove the member " + id + " (" + name(meant) + ") permanently", confirmOption.isConfirmed());
            int left = althing.membership().remove(meant.id()).await().size();
            commonOptions.print("member " + id + " is removed; " + left + " are left", "id", id, "members", left);
        }
    }

    private static final class Update extends ClusterCommand {
        private String member = "";
        private List<String> urls = List.of();

        Update(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("update", "Change a member's addresses for other members.");
            arguments.parameter("ID|NAME", value -> member = value);
            arguments
                    .list("--peer-urls", "URL,...", "", String.class, value -> urls = value)
                    .required(true)
                    .splitRegex(",");
        }

        @Override
        protected void execute(Althing althing) {
            ClusterMember meant = find(althing, member);
            althing.membership().update(meant.id(), urls).await();
            String id = Long.toHexString(meant.id());
            commonOptions.print(
                    "member " + id + " is reached at " + String.join(",", urls), "id", id, "peerUrls", urls);
        }
    }

    private static final class Promote extends ClusterCommand {
        private String member = "";

        Promote(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("promote", "Make a learner a voter.");
            arguments.parameter("ID|NAME", value -> member = value);
        }

        @Override
        protected void execute(Althing althing) {
            ClusterMember meant = find(althing, member);
            althing.membership().promote(meant.id()).await();
            String id = Long.toHexString(meant.id());
            commonOptions.print("member " + id + " votes", "id", id);
        }
    }

    private static final class Replace extends ClusterCommand {
        private String member = "";
        private List<String> urls = List.of();

        Replace(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("replace", "Replace a member, running or lost, by a new one.");
            arguments.parameter("ID|NAME", value -> member = value);
            arguments
                    .list(
                            "--peer-urls",
                            "URL,...",
                            "addresses of the new member; those of the old one by default",
                            String.class,
                            value -> urls = value)
                    .splitRegex(",");
        }

        @Override
        protected void execute(Althing althing) {
            Membership.Replaced done =
                    althing.membership().replace(member, urls).await();
            String cluster = String.join(",", done.cluster());
            commonOptions.print(
                    "member " + Long.toHexString(done.id()) + " takes the place of "
                            + Long.toHexString(done.replaced()) + " (" + done.name() + ") once it has caught up.\n"
                            + "Start it with an empty --data-dir and\n"
                            + "  --name " + done.name() + " --initial-cluster-state existing\n"
                            + "  --initial-advertise-peer-urls " + String.join(",", done.peerUrls()) + "\n"
                            + "  --initial-cluster " + cluster,
                    "id",
                    Long.toHexString(done.id()),
                    "replaced",
                    Long.toHexString(done.replaced()),
                    "name",
                    done.name(),
                    "peerUrls",
                    done.peerUrls(),
                    "initialCluster",
                    cluster);
        }
    }
}
