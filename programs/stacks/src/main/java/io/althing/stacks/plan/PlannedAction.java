package io.althing.stacks.plan;

import java.util.List;

/// The action that a plan takes for an object.
public enum PlannedAction {
    NO_OP("", "", "no-op"),
    CREATE("+", "will be created", "create"),
    READ("<=", "will be read during apply", "read"),
    UPDATE("~", "will be updated in-place", "update"),
    DELETE("-", "will be destroyed", "delete"),
    FORGET(".", "will be removed from the state, but will not be destroyed", "forget"),
    REPLACE("-/+", "must be replaced", "delete", "create"),
    REPLACE_CREATING_FIRST("+/-", "must be replaced", "create", "delete");

    final String symbol;
    final String phrase;
    private final String words;

    PlannedAction(String symbol, String phrase, String... words) {
        this.symbol = symbol;
        this.phrase = phrase;
        this.words = String.join(" ", words);
    }

    /// Returns the action as `tofu show -json` lists it.
    public List<String> words() {
        return List.of(words.split(" "));
    }

    public boolean creates() {
        return words.contains("create");
    }

    public boolean deletes() {
        return words.contains("delete");
    }
}
