package io.althing.platform.endpoint;

/// The user that the certificate of a client names.
///
/// @param name the common name; empty if there is none
/// @param issuedMillis the start of the certificate's validity
public record CertificateUser(String name, long issuedMillis) {

    public static final CertificateUser NONE = new CertificateUser("", 0);

    public boolean isEmpty() {
        return name.isEmpty();
    }
}
