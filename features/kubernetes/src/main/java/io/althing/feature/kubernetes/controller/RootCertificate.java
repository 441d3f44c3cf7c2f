package io.althing.feature.kubernetes.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The certificate by which clients trust this member's Kubernetes port. Any thread.
public final class RootCertificate {
    private final CompletableFuture<String> pem = new CompletableFuture<>();

    /// The protocol calls this once its port has a certificate.
    public void set(String text) {
        pem.complete(text);
    }

    /// Never completes at a member that does not serve the protocol.
    public CompletionStage<String> pem() {
        return pem;
    }
}
