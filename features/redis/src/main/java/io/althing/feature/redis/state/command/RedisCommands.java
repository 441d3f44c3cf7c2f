package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.store.cluster.FeatureLevel;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All commands that the state machine executes, by name.
///
/// Scripts look up commands while the log is applied, and all members must get the same result
/// during a rolling upgrade. So a command or an option that a later version adds must stay unknown
/// until all members have that version, which the cluster's feature level shows.
public final class RedisCommands {
    private static final Map<String, RedisCommand> BY_NAME = new LinkedHashMap<>();

    static {
        Stream.of(
                        StringCommands.all(),
                        KeyspaceCommands.all(),
                        ExpiryCommands.all(),
                        HashCommands.all(),
                        ListCommands.all(),
                        SetCommands.all(),
                        SetCombinations.all(),
                        SortedSetCommands.all(),
                        SortedSetRanges.all(),
                        EvalCommands.all(),
                        KeyCopies.all(),
                        ofThirdLevel())
                .flatMap(List::stream)
                .sorted(Comparator.comparing(RedisCommand::name))
                .forEach(command -> BY_NAME.put(command.name(), command));
    }

    private RedisCommands() {}

    private static List<RedisCommand> ofThirdLevel() {
        return Stream.of(
                        StringCommands.ofThirdLevel(),
                        BitCommands.ofThirdLevel(),
                        HyperLogLogCommands.ofThirdLevel(),
                        KeyspaceCommands.ofThirdLevel(),
                        KeyCopies.ofThirdLevel(),
                        SortCommand.ofThirdLevel(),
                        HashCommands.ofThirdLevel(),
                        FieldExpiryCommands.ofThirdLevel(),
                        ListCommands.ofThirdLevel(),
                        SortedSetRanges.ofThirdLevel(),
                        SortedSetCombinations.ofThirdLevel(),
                        GeoCommands.ofThirdLevel())
                .flatMap(List::stream)
                .map(command -> command.since(FeatureLevel.THIRD))
                .toList();
    }

    /// Returns the command with this lower-case name, or null if there is none.
    public static @Nullable RedisCommand find(String name) {
        return BY_NAME.get(name);
    }

    public static List<RedisCommand> all() {
        return List.copyOf(BY_NAME.values());
    }

    /// Returns the definition of the command that the words name.
    ///
    /// @throws CommandException if the command is unknown, or has a wrong number of arguments
    public static RedisCommand of(RedisWords words, int featureLevel) {
        RedisCommand command = find(words.name());
        if (command == null) {
            throw words.unknownCommand();
        }
        if (command.featureLevel() > featureLevel) {
            throw new CommandException("ERR unknown command '" + words.quoted(0) + "': it needs feature level "
                    + command.featureLevel() + ", which the cluster reaches when all members are upgraded");
        }
        if (!words.fits(command.arity())) {
            throw CommandException.arity(command.name());
        }
        return command;
    }
}
