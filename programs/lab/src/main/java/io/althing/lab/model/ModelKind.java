package io.althing.lab.model;

import io.althing.lab.stage.StageModel;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The protocol models that a user can choose in the Lab, each with its options.
public enum ModelKind {
    RAFT(_ -> new RaftModel()),
    PAXOS(
            PaxosModel::new,
            Option.wrong(PaxosModel.IGNORES_PROMISE),
            Option.wrong(PaxosModel.KEEPS_OWN_VALUE),
            Option.wrong(PaxosModel.HAS_NO_DISK)),
    MULTI_PAXOS(MultiPaxosModel::new, Option.wrong(PaxosModel.IGNORES_PROMISE)),
    ZAB(ZabModel::new, Option.wrong(ZabModel.IGNORES_EPOCH)),
    QUORUM(
            QuorumModel::new,
            new Option(QuorumModel.REPLICAS, 1, 5, 3, false),
            new Option(QuorumModel.READ_QUORUM, 1, 5, 2, false),
            new Option(QuorumModel.WRITE_QUORUM, 1, 5, 2, false),
            new Option(QuorumModel.REPAIRS, 0, 1, 1, false)),
    REDIS_REPLICA(_ -> new RedisReplicaModel()),
    REDLOCK(RedlockModel::new, Option.wrong(RedlockModel.RESTARTS_AT_ONCE)),
    FENCED_LOCK(FencedLockModel::new, Option.wrong(FencedLockModel.HAS_NO_TOKENS)),
    TWO_PHASE(_ -> new CommitModel(CommitModel.Kind.TWO_PHASE)),
    THREE_PHASE(_ -> new CommitModel(CommitModel.Kind.THREE_PHASE)),
    REPLICATED_COMMIT(_ -> new CommitModel(CommitModel.Kind.REPLICATED)),
    GOSSIP(_ -> new GossipModel());

    /// A numeric setting of a model. With the range 0 to 1, it is an on/off switch.
    ///
    /// @param usual the default value
    /// @param isWrong whether the option turns on a deliberate bug in the protocol
    public record Option(String name, int min, int max, int usual, boolean isWrong) {
        static Option wrong(String name) {
            return new Option(name, 0, 1, 0, true);
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // The value is never changed.
    private final Function<ModelOptions, StageModel> constructor;

    @SuppressWarnings("ImmutableEnumChecker") // The value is never changed.
    private final List<Option> options;

    ModelKind(Function<ModelOptions, StageModel> constructor, Option... options) {
        this.constructor = constructor;
        this.options = List.of(options);
    }

    /// Returns the model's name as it appears in URLs and requests, such as `multi-paxos`.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public List<Option> options() {
        return options;
    }

    /// Creates a model for one run.
    ///
    /// @param choice the model's name, followed by the options that differ from their defaults,
    ///     such as `quorum,r:1,w:1`
    /// @throws IllegalArgumentException for an unknown name, and for a value out of bounds
    public static StageModel create(String choice) {
        List<String> words = List.of(choice.split(",", -1));
        ModelKind kind = Stream.of(values())
                .filter(each -> each.word().equals(words.getFirst()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown model '" + words.getFirst() + "'"));
        Map<String, Integer> chosen = new HashMap<>();
        kind.options.forEach(option -> chosen.put(option.name, option.usual));
        for (String word : words.subList(1, words.size())) {
            Option option = kind.options.stream()
                    .filter(each -> word.matches(each.name + ":[" + each.min + "-" + each.max + "]"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(kind.word() + " has no option '" + word + "'"));
            chosen.put(option.name, word.charAt(word.length() - 1) - '0');
        }
        return kind.constructor.apply(new ModelOptions(chosen));
    }
}
