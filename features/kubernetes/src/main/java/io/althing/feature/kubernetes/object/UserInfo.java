package io.althing.feature.kubernetes.object;

import io.althing.store.auth.Caller;
import java.util.List;

/// The identity of the sender of a request.
///
/// @param caller the user of the cluster whose limits apply. It can differ from `name`, for example
///     with impersonation
/// @param name the name that bindings and webhooks see, such as `system:serviceaccount:default:app`
public record UserInfo(Caller caller, String name, List<String> groups) {}
