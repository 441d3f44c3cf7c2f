package io.althing.server.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// The names in a certificate: its common name, and the DNS names and IP addresses among its
/// subject alternative names.
record CertificateNames(String commonName, List<String> dnsNames, List<InetAddress> addresses) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        List<String> dnsNames = new ArrayList<>();
        List<InetAddress> addresses = new ArrayList<>();
        var alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
            if (name.get(0) instanceof Integer type && name.get(1) instanceof String text) {
                if (type == DNS_NAME) {
                    dnsNames.add(text.toLowerCase(Locale.ROOT));
                } else if (type == IP_ADDRESS) {
                    addresses.add(InetAddress.ofLiteral(text));
                }
            }
        }
        return new CertificateNames(commonName(certificate.getSubjectX500Principal()), dnsNames, addresses);
    }

    /// Returns the subject's common name, or an empty string if it has none. If there are several,
    /// returns the last one.
    static String commonName(X500Principal subject) {
        String found = "";
        try {
            for (Rdn part : new LdapName(subject.getName(X500Principal.RFC2253)).getRdns()) {
                Attribute name = part.toAttributes().get("CN");
                if (name != null && name.get() instanceof String text) {
                    found = text;
                }
            }
        } catch (InvalidNameException _) {
            return "";
        } catch (NamingException e) {
            throw new IllegalStateException("a name in memory cannot be read", e);
        }
        return found;
    }

    /// Returns whether the certificate is valid for a host, which is given as a DNS name or an IP
    /// address.
    boolean isFor(String host) {
        InetAddress address = literal(host);
        return address == null ? isForName(host) : addresses.contains(address);
    }

    private boolean isForName(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        int dot = name.indexOf('.');
        // A wildcard matches exactly one DNS label, and only the leftmost one.
        String anySibling = dot < 0 ? name : "*" + name.substring(dot);
        return dnsNames.contains(name) || dnsNames.contains(anySibling);
    }

    private static @Nullable InetAddress literal(String host) {
        try {
            return InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Returns whether a client may present this certificate from the given address. As in etcd, a
    /// certificate without DNS names and IP addresses is valid from any address. May block on DNS
    /// lookups.
    boolean mayComeFrom(InetAddress remote) {
        if (addresses.isEmpty() && dnsNames.isEmpty() || addresses.contains(remote)) {
            return true;
        }
        if (dnsNames.isEmpty()) {
            return false;
        }
        String name = remote.getCanonicalHostName().toLowerCase(Locale.ROOT);
        return dnsNames.stream()
                .anyMatch(each -> each.startsWith("*.")
                        ? name.endsWith(each.substring(1))
                        : name.equals(each) || resolves(each, remote));
    }

    private static boolean resolves(String name, InetAddress wanted) {
        try {
            return List.of(InetAddress.getAllByName(name)).contains(wanted);
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
