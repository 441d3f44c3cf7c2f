package io.althing.raft.script;

import io.althing.raft.RaftInput;
import io.althing.raft.RaftOptions;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The commands of transcripts.
final class TranscriptCommands {
    interface Command {
        void run(CommandArguments arguments);
    }

    private final SortedMap<String, Command> commands = new TreeMap<>();
    private final SortedSet<String> transitions;
    private final List<ScriptedCluster.PendingMessage> kept = new ArrayList<>();
    private @Nullable ScriptedCluster cluster;
    private Configuration initialConfiguration = Configuration.of(List.of());
    private RaftOptions options = ScriptedCluster.OPTIONS;

    /// @param transitions receives the changes of roles that occur
    TranscriptCommands(SortedSet<String> transitions) {
        this.transitions = transitions;
        addMemberCommands();
        addTimeCommands();
        addNetworkCommands();
        addRequestCommands();
        addStorageCommands();
        addStatusCommands();
    }

    private void addMemberCommands() {
        commands.put("append-bytes", arguments -> options = appendBytes((int) arguments.number(0)));
        commands.put("members", this::members);
        commands.put(
                "join", arguments -> arguments.ids().forEach(id -> cluster().start(id, initialConfiguration)));
    }

    private void addTimeCommands() {
        commands.put("campaign", arguments -> cluster().campaign(arguments.number(0)));
        commands.put(
                "tick", arguments -> arguments.ids().forEach(id -> cluster().tick(id.value())));
        commands.put("advance", arguments -> cluster().advance(arguments.number(0)));
        commands.put("run", arguments -> cluster().run(arguments.number(0)));
    }

    private void addNetworkCommands() {
        commands.put("deliver", arguments -> cluster().deliver(link(arguments)));
        commands.put("deliver-first", arguments -> cluster().deliverFirst(link(arguments)));
        commands.put("lose", arguments -> cluster().lose(link(arguments)));
        commands.put("keep", arguments -> kept.addAll(cluster().inFlight(link(arguments))));
        commands.put("replay", arguments -> replay());
        commands.put("cut", arguments -> cluster().partition(arguments.sides()));
        commands.put("mute", arguments -> cluster().cut(link(arguments)));
        commands.put("heal", arguments -> cluster().heal());
        commands.put("waiting", arguments -> waiting());
    }

    private void addRequestCommands() {
        commands.put("propose", this::propose);
        commands.put("read", arguments -> cluster().step(arguments.number(0), new RaftInput.Read(arguments.number(1))));
        commands.put(
                "change",
                arguments ->
                        cluster().change(arguments.number(0), arguments.from(1).configuration()));
        commands.put(
                "transfer",
                arguments -> cluster().step(arguments.number(0), new RaftInput.TransferLeadership(arguments.id(1))));
    }

    private void addStorageCommands() {
        commands.put(
                "persist", arguments -> arguments.ids().forEach(id -> cluster().persist(id.value())));
        commands.put(
                "apply", arguments -> arguments.ids().forEach(id -> cluster().apply(id.value())));
        commands.put("fetch", arguments -> cluster().fetch(arguments.number(0)));
        commands.put("compact", arguments -> cluster().compact(arguments.number(0), arguments.number(1)));
        commands.put("snapshot", arguments -> cluster().transferSnapshot(arguments.number(0), true));
        commands.put("lose-snapshot", arguments -> cluster().transferSnapshot(arguments.number(0), false));
        commands.put("install", arguments -> cluster().install(arguments.number(0)));
        commands.put(
                "crash", arguments -> arguments.ids().forEach(id -> cluster().crash(id.value())));
        commands.put(
                "restart", arguments -> arguments.ids().forEach(id -> cluster().restart(id.value())));
        commands.put(
                "abstain",
                arguments -> cluster().step(arguments.number(0), new RaftInput.Abstain(arguments.number(1))));
        commands.put(
                "unreachable",
                arguments -> cluster().step(arguments.number(0), new RaftInput.Unreachable(arguments.id(1))));
        commands.put(
                "peer-down", arguments -> cluster().step(arguments.number(0), new RaftInput.PeerDown(arguments.id(1))));
    }

    private void addStatusCommands() {
        commands.put("settle", arguments -> cluster().settle());
        commands.put("status", this::status);
        commands.put("log", arguments -> arguments.ids().forEach(this::log));
    }

    /// Runs one line and returns its output.
    List<String> run(String line) {
        List<String> words = new ArrayList<>(List.of(line.strip().split("\\s+")));
        boolean isQuiet = words.getLast().equals("quietly");
        if (isQuiet) {
            words.removeLast();
        }
        Command command = commands.get(words.getFirst());
        if (command == null) {
            throw new IllegalArgumentException("unknown command " + words.getFirst() + "; known: " + commands.keySet());
        }
        command.run(new CommandArguments(words.subList(1, words.size())));
        if (cluster == null) {
            return List.of();
        }
        transitions.addAll(cluster.transitions());
        List<String> lines = cluster.takeLines();
        return isQuiet ? List.of() : lines;
    }

    private ScriptedCluster cluster() {
        if (cluster == null) {
            throw new IllegalArgumentException("a transcript begins with: members 1 2 3");
        }
        return cluster;
    }

    private void members(CommandArguments arguments) {
        initialConfiguration = arguments.configuration();
        cluster = new ScriptedCluster(options, initialConfiguration);
    }

    /// Sets the size of one append; must come before `members`.
    private static RaftOptions appendBytes(int maxBytes) {
        RaftOptions all = ScriptedCluster.OPTIONS;
        return new RaftOptions(
                all.electionTimeoutNanos(),
                all.heartbeatNanos(),
                all.isFreshStart(),
                maxBytes,
                all.inflightMaxMessages(),
                all.inflightMaxBytes(),
                all.uncommittedMaxBytes(),
                all.windowMaxBytes());
    }

    /// No argument: all connections. One: all to that member. Two: from the first to the second.
    private static Predicate<ScriptedCluster.PendingMessage> link(CommandArguments arguments) {
        return switch (arguments.size()) {
            case 0 -> pendingMessage -> true;
            case 1 -> pendingMessage -> pendingMessage.to().equals(arguments.id(0));
            case 2 ->
                pendingMessage -> pendingMessage.from().equals(arguments.id(0))
                        && pendingMessage.to().equals(arguments.id(1));
            default -> throw new IllegalArgumentException("a connection has two ends");
        };
    }

    private void replay() {
        kept.forEach(cluster()::post);
        kept.clear();
    }

    private void waiting() {
        cluster()
                .inFlight(pendingMessage -> true)
                .forEach(pendingMessage -> cluster()
                        .note(pendingMessage.from() + " > " + pendingMessage.to() + " "
                                + TranscriptFormat.message(pendingMessage.raftMessage())));
    }

    private void propose(CommandArguments arguments) {
        boolean isInTerm = arguments.text(1).equals("in-term");
        CommandArguments texts = arguments.from(isInTerm ? 3 : 1);
        cluster()
                .proposeInTerm(
                        arguments.number(0),
                        isInTerm ? arguments.number(2) : 0,
                        texts.words().toArray(String[]::new));
    }

    private void status(CommandArguments arguments) {
        for (ScriptedNode node : cluster().nodes()) {
            if (arguments.isEmpty() || arguments.ids().contains(node.id)) {
                cluster()
                        .note(
                                node.isUp()
                                        ? TranscriptFormat.status(node.status(), node.appliedIndex())
                                        : node.id + " is down");
            }
        }
    }

    private void log(MemberId id) {
        ScriptedNode node = cluster().node(id);
        cluster()
                .note(id + " has durable term " + node.durableState().term() + ": "
                        + TranscriptFormat.entries(node.durableLog()));
    }
}
