package io.althing.feature.kubernetes.body;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.schema.ValueBudget;
import io.althing.feature.kubernetes.schema.ValuePath;
import java.util.function.Consumer;

/// What the readers of JSON and YAML share while they build a tree: its limits, and the report of
/// fields that are given twice.
final class BodyTree {
    private static final int PROBLEMS_MAX = 100;

    /// The levels that hold an object's managed fields, which are as deep as the object.
    private static final int MANAGED_FIELDS_DEPTH = 4;

    final ValuePath path = new ValuePath();
    final ValueBudget budget = new ValueBudget("the body");
    private final Consumer<String> problems;
    private int problemCount;

    BodyTree(Consumer<String> problems) {
        this.problems = problems;
    }

    void countValue() {
        budget.charge(1);
        budget.checkDepth(path.depth() - MANAGED_FIELDS_DEPTH);
    }

    /// Sets the field at which the path is.
    void put(ObjectNode object, String name, JsonNode value) {
        if (object.replace(name, value) != null && problemCount++ < PROBLEMS_MAX) {
            problems.accept("duplicate field \"" + path + "\"");
        }
    }
}
