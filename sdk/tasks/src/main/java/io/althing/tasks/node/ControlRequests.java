package io.althing.tasks.node;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.wire.Note;

/// Executes the requests that drivers and workers send to the control store as [Note] messages.
public final class ControlRequests {
    private ControlRequests() {}

    /// Executes a request and returns the response. This method blocks. A failure is returned as
    /// [Note.Refused].
    public static Note execute(ControlStore store, Note request) {
        try {
            if (request instanceof Note.ReadView read) {
                return new Note.Viewed(store.view(read.afterRevision(), read.waitMillis()));
            } else if (request instanceof Note.CreateActor create) {
                store.createActor(create.spec(), create.creation());
            } else if (request instanceof Note.StopActor stop) {
                store.actorStopped(stop.actor(), 0, false, stop.reason());
            } else if (request instanceof Note.CreateGroup create) {
                store.createGroup(create.spec());
            } else if (request instanceof Note.RemoveGroup remove) {
                store.removeGroup(remove.group());
            } else {
                store.report(((Note.Report) request).report());
            }
            return new Note.Done();
        } catch (RuntimeException e) {
            return new Note.Refused(String.valueOf(e.getMessage()), e instanceof IllegalArgumentException);
        }
    }
}
