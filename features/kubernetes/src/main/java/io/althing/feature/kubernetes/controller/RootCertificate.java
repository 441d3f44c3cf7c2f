package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.OwnPorts;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.concurrent.CompletionStage;

/// Supplies the CA certificate with which clients verify this member's Kubernetes port.
@FunctionalInterface
public interface RootCertificate {
    /// Returns the certificate in PEM format. Thread-safe.
    ///
    /// @throws ApiStatusException if the member has not opened its ports yet
    CompletionStage<String> pem();

    /// Returns a supplier of the last certificate in the member's own chain.
    static RootCertificate of(ProtocolContext context) {
        return () -> context.shared(OwnPorts.class, _ -> {
                    throw new ApiStatusException(503, "ServiceUnavailable", "the member has not opened its ports");
                })
                .certificates()
                .thenApply(chain -> pem(chain.getLast()));
    }

    private static String pem(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was read can be written", e);
        }
    }
}
