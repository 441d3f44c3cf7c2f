package io.althing.lab.model;

import io.althing.lab.stage.StageModel;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The models that a page can choose.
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

    /// A number to choose; a switch if it is 0 or 1.
    ///
    /// @param isWrong whether it turns on a deliberate mistake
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

    /// Returns the name in addresses, such as `multi-paxos`.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public List<Option> options() {
        return options;
    }

    /// Returns a model for one run.
    ///
    /// @param choice a name with the options that differ from the usual, such as `quorum,r:1,w:1`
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
