package io.althing.tasks.node;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.wire.Message;

/// The part of the control store that drivers and workers use, as messages.
public final class ControlRequests {
    private ControlRequests() {}

    /// Carries out a request, and blocks meanwhile. A failure becomes [Message.Refused].
    public static Message execute(ControlStore store, Message request) {
        try {
            if (request instanceof Message.ReadView read) {
                return new Message.Viewed(store.view(read.afterRevision(), read.waitMillis()));
            } else if (request instanceof Message.CreateActor create) {
                store.createActor(create.spec(), create.creation());
            } else if (request instanceof Message.StopActor stop) {
                store.actorStopped(stop.actor(), 0, false, stop.reason());
            } else if (request instanceof Message.CreateGroup create) {
                store.createGroup(create.spec());
            } else if (request instanceof Message.RemoveGroup remove) {
                store.removeGroup(remove.group());
            } else {
                store.report(((Message.Report) request).report());
            }
            return new Message.Done();
        } catch (RuntimeException e) {
            return new Message.Refused(String.valueOf(e.getMessage()), e instanceof IllegalArgumentException);
        }
    }
}
