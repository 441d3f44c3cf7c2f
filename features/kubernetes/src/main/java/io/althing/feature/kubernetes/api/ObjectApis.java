package io.althing.feature.kubernetes.api;

import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.cluster.AuditAction;

/// The entry point to the Kubernetes objects at one member. The APIs that it returns do not check
/// permissions; the caller does that with the package `rbac`. Thread-safe.
public interface ObjectApis {
    /// Returns the instance of a running member.
    static ObjectApis of(ProtocolContext context) {
        return context.shared(ObjectApis.class, _ -> {
            throw new IllegalStateException("the feature kubernetes has not started");
        });
    }

    /// Returns the API for a client's requests. The requests wait in a bounded queue that serves
    /// users in turn. The futures complete on threads on which callbacks may compute but must not
    /// block. This call is cheap.
    ObjectApi forUser(UserInfo user);

    /// Works like [#forUser(UserInfo)], and records each write in the audit log as this action.
    ObjectApi forUser(UserInfo user, AuditAction action);

    /// Returns the API for a controller. All its work runs on the controller's scheduler, and its
    /// writes are rejected once another member becomes the leader. This call is cheap.
    ObjectApi forController(ControllerContext context);

    /// Estimates the bytes of heap that an object needs as a parsed tree. Returns 0 if this member
    /// does not have the object.
    long memoryOf(ApiResource storedType, String namespace, String name);

    LocalObjects local();

    ObjectFaults faults();
}
