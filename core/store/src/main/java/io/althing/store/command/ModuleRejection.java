package io.althing.store.command;

/// The response to a request to a state machine module that was refused, either by the module or
/// before the request reached it. Nothing has changed.
///
/// @param text the reason, and what the client can do about it
public record ModuleRejection(String text) implements ModuleResponse {
    @Override
    public boolean isRefusal() {
        return true;
    }
}
