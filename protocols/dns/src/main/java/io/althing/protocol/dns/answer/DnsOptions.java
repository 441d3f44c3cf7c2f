package io.althing.protocol.dns.answer;

import java.util.List;
import org.xbill.DNS.Name;

/// The settings that determine the names and the TTL in DNS answers.
///
/// @param domains the domains that are served, such as `consul.`
/// @param datacenter the name of this cluster in names such as `web.service.dc1.consul`
/// @param ttlSeconds how long resolvers may cache an answer
public record DnsOptions(List<Name> domains, String datacenter, long ttlSeconds) {
    public DnsOptions {
        domains = List.copyOf(domains);
    }

    /// Creates the options from domain names in text form.
    ///
    /// @param domains valid host names, without a trailing dot
    public static DnsOptions of(List<String> domains, String datacenter, long ttlSeconds) {
        return new DnsOptions(
                domains.stream()
                        .map(domain -> Name.fromConstantString(domain + "."))
                        .toList(),
                datacenter,
                ttlSeconds);
    }
}
