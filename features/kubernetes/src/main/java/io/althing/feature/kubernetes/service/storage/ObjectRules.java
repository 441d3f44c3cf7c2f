package io.althing.feature.kubernetes.service.storage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The kinds that are served, and the checks of all writes.
///
/// @param definedBy returns the served resources of a CustomResourceDefinition
/// @param admissions in the order in which they run
/// @param firstObjects returns what the first request creates besides the namespaces
public record ObjectRules(
        List<Resource> builtIn,
        Function<ObjectNode, List<Resource>> definedBy,
        List<Admission> admissions,
        Supplier<List<ObjectNode>> firstObjects) {}
