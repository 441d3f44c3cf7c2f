package io.althing.server.tls;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The TLS options for either client connections or peer connections.
///
/// @param own the certificate and key for accepted connections
/// @param dialling the certificate and key for outgoing connections
/// @param trust the rules for verifying the other side's certificate; null if it is neither
///     requested nor verified
/// @param selfSigning the options for generating a missing certificate; null if none is generated
public record TlsOptions(
        KeyFiles own,
        KeyFiles dialling,
        @Nullable TrustOptions trust,
        @Nullable SelfSigning selfSigning,
        Protocols protocols) {

    /// The PEM files of a certificate and its private key. The certificate file may also contain
    /// the certificates of intermediate authorities.
    public record KeyFiles(Path certificate, Path key) {}

    /// The rules for verifying the other side's certificate.
    ///
    /// @param authorities the file with the certificates of the trusted authorities
    /// @param revoked the file with the certificate revocation lists; null if there is none
    /// @param commonNames if not empty, a certificate must have one of these common names
    /// @param hosts if not empty, a certificate must be valid for one of these hosts
    /// @param isAddressChecked whether a certificate that names hosts is accepted only from the
    ///     addresses of those hosts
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

    /// The options for generating a self-signed certificate.
    ///
    /// @param years how long the certificate is valid
    /// @param hosts the host names and IP addresses to put into the certificate
    public record SelfSigning(int years, List<String> hosts) {
        public SelfSigning {
            hosts = List.copyOf(hosts);
        }
    }

    /// The allowed TLS versions and cipher suites.
    ///
    /// @param versions the versions under their Java names, such as `TLSv1.3`
    /// @param cipherSuites the cipher suites for TLS 1.2; empty for the default suites
    public record Protocols(List<String> versions, List<String> cipherSuites) {
        public static final Protocols DEFAULT = new Protocols(List.of("TLSv1.3", "TLSv1.2"), List.of());

        public Protocols {
            versions = List.copyOf(versions);
            cipherSuites = List.copyOf(cipherSuites);
        }
    }
}
