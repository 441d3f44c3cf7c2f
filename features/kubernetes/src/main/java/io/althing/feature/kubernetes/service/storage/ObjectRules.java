package io.althing.feature.kubernetes.service.storage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The configuration of the API: the kinds that it serves, and the admission checks for all writes.
///
/// @param definedBy returns the served resources of a CustomResourceDefinition
/// @param admissions the admission checks, in the order in which they run
/// @param firstObjects supplies the objects that are created at the first request, in addition to
///     the namespaces
public record ObjectRules(
        List<Resource> builtIn,
        Function<ObjectNode, List<Resource>> definedBy,
        List<Admission> admissions,
        Supplier<List<ObjectNode>> firstObjects) {}
