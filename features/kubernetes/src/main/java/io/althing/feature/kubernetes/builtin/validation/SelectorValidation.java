package io.althing.feature.kubernetes.builtin.validation;

import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.store.data.Limit;
import java.util.HashSet;
import java.util.Set;

/// Validates labels, selectors and scheduling constraints.
final class SelectorValidation {
    /// The maximum number of labels and values in a selector. It is limited because controllers
    /// match each selector of a namespace against each pod in it.
    @Limit(of = "labels and values in the selector of a Kubernetes object", per = Limit.Per.REQUEST)
    private static final int TERMS_MAX = 500;

    private SelectorValidation() {}

    static void check(String definition, ObjectField part) {
        switch (definition) {
            case "meta.LabelSelector" -> {
                labels(part.get("matchLabels"));
                terms(
                        part,
                        part.get("matchLabels").node().size()
                                + ObjectJson.stream(part.get("matchExpressions").node())
                                        .mapToLong(each ->
                                                Math.max(1, each.path("values").size()))
                                        .sum());
            }
            case "meta.LabelSelectorRequirement" -> requirement(part, false);
            case "NodeSelectorRequirement" -> requirement(part, true);
            case "NodeSelector" -> {
                if (!part.get("nodeSelectorTerms").isSet()) {
                    part.get("nodeSelectorTerms").missing("must have at least one node selector term");
                }
            }
            case "PreferredSchedulingTerm", "WeightedPodAffinityTerm" -> {
                ObjectField weight = part.get("weight");
                if (weight.number() < 1 || weight.number() > 100) {
                    weight.invalid(weight.number(), "must be in the range 1-100");
                }
            }
            case "PodAffinityTerm" -> {
                topologyKey(part);
                part.get("topologyKey").hasFormat(NameFormat.QUALIFIED_NAME);
            }
            case "TopologySpreadConstraint" -> {
                topologyKey(part);
                if (part.get("maxSkew").number() <= 0) {
                    part.get("maxSkew").invalid("must be greater than zero");
                }
                part.get("whenUnsatisfiable").oneOf("DoNotSchedule", "ScheduleAnyway");
            }
            case "Toleration" -> toleration(part);
            case "NodeSpec" -> taints(part.get("taints"));
            default -> {}
        }
    }

    static void terms(ObjectField selector, long count) {
        if (count > TERMS_MAX) {
            selector.add(FieldError.tooMany(selector.path(), count, TERMS_MAX));
        }
    }

    static void labels(ObjectField labels) {
        for (String key : labels.names()) {
            labels.hasFormat(NameFormat.QUALIFIED_NAME, key);
            labels.hasFormat(NameFormat.LABEL_VALUE, labels.key(key).text());
        }
    }

    private static void topologyKey(ObjectField term) {
        if (!term.get("topologyKey").isSet()) {
            term.get("topologyKey").missing("can not be empty");
        }
    }

    private static void requirement(ObjectField requirement, boolean isForNodes) {
        ObjectField values = requirement.get("values");
        String operator = requirement.get("operator").text();
        if (operator.equals("In") || operator.equals("NotIn")) {
            if (!values.isSet()) {
                values.missing("must be specified when `operator` is 'In' or 'NotIn'");
            }
        } else if (operator.equals("Exists") || operator.equals("DoesNotExist")) {
            values.forbidIfSet("may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
        } else if (!isForNodes || !(operator.equals("Gt") || operator.equals("Lt"))) {
            requirement.get("operator").invalid("not a valid selector operator");
        } else if (values.node().size() != 1) {
            values.missing("must be specified single value when `operator` is 'Lt' or 'Gt'");
        }
        requirement.get("key").hasFormat(NameFormat.QUALIFIED_NAME);
        if (!isForNodes) {
            values.items().forEach(each -> each.hasFormat(NameFormat.LABEL_VALUE));
        }
    }

    private static void toleration(ObjectField toleration) {
        ObjectField operator = toleration.get("operator");
        toleration.get("key").hasFormatIfSet(NameFormat.QUALIFIED_NAME);
        if (!toleration.get("key").isSet() && !operator.is("Exists")) {
            operator.invalid(
                    operator.text(),
                    "operator must be Exists when `key` is empty, which means \"match all values and all keys\"");
        }
        if (toleration.get("tolerationSeconds").isSet()
                && !toleration.get("effect").is("NoExecute")) {
            toleration
                    .get("effect")
                    .invalid(
                            toleration.get("effect").text(),
                            "effect must be 'NoExecute' when `tolerationSeconds` is set");
        }
        if (operator.is("Exists") && toleration.get("value").isSet()) {
            operator.invalid(toleration.get("value").text(), "value must be empty when `operator` is 'Exists'");
        }
        if (toleration.get("effect").isSet()) {
            toleration.get("effect").oneOf("NoSchedule", "PreferNoSchedule", "NoExecute");
        }
    }

    private static void taints(ObjectField taints) {
        Set<String> seen = new HashSet<>();
        for (ObjectField taint : taints.items()) {
            taint.get("key").hasFormat(NameFormat.QUALIFIED_NAME);
            taint.get("value").hasFormat(NameFormat.LABEL_VALUE);
            if (!seen.add(taint.get("key").text() + ":" + taint.get("effect").text())) {
                taint.add(new FieldError(
                        "FieldValueDuplicate",
                        taint.path(),
                        FieldError.duplicate("", taint.node()).message()
                                + ": taints must be unique by key and effect pair"));
            }
        }
    }
}
