package io.althing.feature.kubernetes.api;

import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerContext;

/// The ways to the objects at one member. Any thread. None of them checks a permission: see `rbac`.
public interface ObjectApis {
    /// Returns those of a running member.
    static ObjectApis of(ProtocolContext context) {
        return context.shared(ObjectApis.class, _ -> {
            throw new IllegalStateException("the feature kubernetes has not started");
        });
    }

    /// Returns the API for a client. Its requests wait in a bounded queue, in which users take turns, and its
    /// futures complete on threads that may compute but must not wait. Costs nothing.
    ObjectApi forUser(UserInfo user);

    /// Returns the API for a controller. All work runs on its scheduler, and its writes are refused once another
    /// member leads. Costs nothing.
    ObjectApi forController(ControllerContext context);

    /// Returns about how many bytes of heap an object takes as a tree; 0 if this member does not have it.
    long memoryOf(ApiResource storedType, String namespace, String name);

    LocalObjects local();

    ObjectFaults faults();
}
