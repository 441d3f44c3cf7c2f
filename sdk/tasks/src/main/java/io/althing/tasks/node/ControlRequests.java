package io.althing.tasks.node;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.wire.Note;

/// The part of the control store that drivers and workers use, as messages.
public final class ControlRequests {
    private ControlRequests() {}

    /// Carries out a request, and blocks meanwhile. A failure becomes [Note.Refused].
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
