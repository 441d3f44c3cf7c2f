package io.althing.server.tls;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Options for the TLS of one kind of connection.
///
/// @param own certificate for accepted connections
/// @param dialling certificate for outgoing connections
/// @param trust which certificates are accepted; null if none is requested
/// @param selfSigning set if a missing certificate is to be generated
public record TlsOptions(
        KeyFiles own,
        KeyFiles dialling,
        @Nullable TrustOptions trust,
        @Nullable SelfSigning selfSigning,
        Protocols protocols) {

    /// Files in PEM: a certificate, followed by those of intermediate authorities, and its key.
    public record KeyFiles(Path certificate, Path key) {}

    /// @param authorities certificates of the accepted authorities
    /// @param revoked the authorities' lists of revoked certificates
    /// @param commonNames if not empty, a certificate must have one of these common names
    /// @param hosts if not empty, a certificate must be valid for one of these hosts
    /// @param isAddressChecked whether a certificate with host names is accepted only from their
    ///     addresses
    public record TrustOptions(
            Path authorities,
            @Nullable Path revoked,
            List<String> commonNames,
            List<String> hosts,
            boolean isAddressChecked) {
        public TrustOptions {
            commonNames = List.copyOf(commonNames);
            hosts = List.copyOf(hosts);
        }
    }

    /// @param hosts names and addresses in the certificate
    public record SelfSigning(int years, List<String> hosts) {
        public SelfSigning {
            hosts = List.copyOf(hosts);
        }
    }

    /// @param versions as JSSE names them
    /// @param cipherSuites for TLS 1.2; empty for the default
    public record Protocols(List<String> versions, List<String> cipherSuites) {
        public static final Protocols DEFAULT = new Protocols(List.of("TLSv1.3", "TLSv1.2"), List.of());

        public Protocols {
            versions = List.copyOf(versions);
            cipherSuites = List.copyOf(cipherSuites);
        }
    }
}
