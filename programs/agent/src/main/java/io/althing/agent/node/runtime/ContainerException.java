package io.althing.agent.node.runtime;

/// Says why a container cannot start, for its status and for an event.
public final class ContainerException extends Exception {
    /// The reason for which the attempt counts as a run that has failed.
    public static final String START_ERROR = "StartError";

    private static final long serialVersionUID = 1L;

    private final String reason;

    /// @param reason as `kubectl get pods` shows it, such as `CreateContainerError`
    public ContainerException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /// Returns the failure for something that the pod refers to.
    public static ContainerException ofConfiguration(String message) {
        return new ContainerException("CreateContainerConfigError", message);
    }

    public String reason() {
        return reason;
    }
}
