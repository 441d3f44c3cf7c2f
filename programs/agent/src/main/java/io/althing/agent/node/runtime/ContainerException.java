package io.althing.agent.node.runtime;

/// Thrown when a container cannot start. The reason and the message appear in the container's
/// status, and the message also in an Event.
public final class ContainerException extends Exception {
    /// The reason for a program that could not be started. Unlike with other reasons, the attempt
    /// counts as a failed run of the container.
    public static final String START_ERROR = "StartError";

    /// The reason for an image that could not be downloaded or unpacked.
    public static final String PULL_ERROR = "ErrImagePull";

    private static final long serialVersionUID = 1L;

    private final String reason;

    /// @param reason the short reason that `kubectl get pods` shows, such as `CreateContainerError`
    public ContainerException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /// Creates an exception with the reason `CreateContainerConfigError`, for example for a missing
    /// ConfigMap.
    public static ContainerException ofConfiguration(String message) {
        return new ContainerException("CreateContainerConfigError", message);
    }

    public String reason() {
        return reason;
    }
}
