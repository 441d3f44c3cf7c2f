package io.althing.tasks.node;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.wire.WireMessage;

/// Executes the requests that drivers and workers send to the control store as [WireMessage] messages.
public final class ControlRequests {
    private ControlRequests() {}

    /// Executes a request and returns the response. This method blocks. A failure is returned as
    /// [WireMessage.Refused].
    public static WireMessage execute(ControlStore store, WireMessage request) {
        try {
            if (request instanceof WireMessage.ReadView read) {
                return new WireMessage.Viewed(store.view(read.afterRevision(), read.waitMillis()));
            } else if (request instanceof WireMessage.CreateActor create) {
                store.createActor(create.spec(), create.creation());
            } else if (request instanceof WireMessage.StopActor stop) {
                store.actorStopped(stop.actor(), 0, false, stop.reason());
            } else if (request instanceof WireMessage.CreateGroup create) {
                store.createGroup(create.spec());
            } else if (request instanceof WireMessage.RemoveGroup remove) {
                store.removeGroup(remove.group());
            } else {
                store.report(((WireMessage.Report) request).report());
            }
            return new WireMessage.Done();
        } catch (RuntimeException e) {
            return new WireMessage.Refused(String.valueOf(e.getMessage()), e instanceof IllegalArgumentException);
        }
    }
}
