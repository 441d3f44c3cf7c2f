package io.althing.stacks.plan;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.StackException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A plan as it is saved in a file. It holds a digest of the changes instead of the resources'
/// values. To apply it, the engine plans again and fails if the digest differs. This also detects
/// objects that were changed outside the stack.
///
/// @param state the fingerprint of the state
/// @param variables the variables that were given on the command line, except sensitive ones
/// @param variableFiles the paths of the variable files that were given on the command line
/// @param text the human-readable plan, for reviewers
public record SavedPlan(
        PlanOptions options,
        String state,
        String configuration,
        String digest,
        Map<String, String> variables,
        List<String> variableFiles,
        String text) {
    private static final int FORMAT = 1;

    public String toJson() {

        ObjectNode json = JsonTrees.object().put("althing_plan", FORMAT).put("destroy", options.destroys());
        json.set("targets", JsonTrees.of(options.targets()));
        json.set("replace", JsonTrees.of(options.replacements()));
        json.put("assume_not_created", options.assumesNotCreated());
        json.put("state", state);
        json.put("configuration", configuration);
        json.put("digest", digest);
        json.set("variables", JsonTrees.of(new TreeMap<>(variables)));
        json.set("variable_files", JsonTrees.of(variableFiles));
        json.set("text", JsonTrees.of(text.lines().toList()));
        return JsonTrees.write(json, true) + "\n";
    }

    /// Parses the text of a plan file.
    ///
    /// @throws StackException if the text does not have the format that [#toJson] writes
    public static SavedPlan parse(String text) {
        try {
            Value json = HclJson.infer(HclJson.parse(text));
            if (json.get("althing_plan").asInt() != FORMAT) {
                throw new StackException("another version of Althing has saved this plan; plan again");
            }
            Map<String, String> variables = new HashMap<>();
            json.get("variables").entries().forEach((name, value) -> variables.put(name, value.asString()));
            return new SavedPlan(
                    new PlanOptions(
                            json.get("destroy").asBool(),
                            strings(json.get("targets")),
                            strings(json.get("replace")),
                            json.get("assume_not_created").asBool()),
                    json.get("state").asString(),
                    json.get("configuration").asString(),
                    json.get("digest").asString(),
                    variables,
                    strings(json.get("variable_files")),
                    String.join("\n", strings(json.get("text"))));
        } catch (ValueException e) {
            throw new StackException("this file is no plan of `ctl stack plan --out`");
        }
    }

    private static List<String> strings(Value list) {
        return list.elements().stream().map(Value::asString).toList();
    }
}
