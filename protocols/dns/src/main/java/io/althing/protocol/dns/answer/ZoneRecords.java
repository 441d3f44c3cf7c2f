package io.althing.protocol.dns.answer;

import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.protocol.dns.answer.DnsAnswer.Entry;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Address;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/// Creates the DNS records of one domain.
record ZoneRecords(Name domain, String datacenter, long ttlSeconds) {
    private static final int PRIORITY = 1;
    private static final int TXT_STRING_MAX = 255;
    private static final int REFRESH_SECONDS = 3600;
    private static final int RETRY_SECONDS = 600;
    private static final int EXPIRE_SECONDS = 86_400;
    private static final String PLAIN_TEXT_PREFIX = "rfc1035-";

    /// Matches a backquote, an equals sign, and each space at the start or the end of a key.
    private static final Pattern QUOTED_IN_KEY = Pattern.compile("[`=]|(?<=^ {0,128}) | (?= *$)");

    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*\\.?");

    static boolean wants(int asked, int type) {
        return asked == type || asked == Type.ANY;
    }

    /// Returns the A, AAAA or CNAME record for a host, or an empty list if the record does not
    /// match the requested type.
    ///
    /// @param host an IP address or a host name
    List<Record> host(Name name, int asked, String host) {
        InetAddress address = literal(host);
        if (address != null) {
            return address(name, asked, address);
        }
        Name target = wants(asked, Type.A) || asked == Type.AAAA ? absolute(host, Name.root) : null;
        return target == null ? List.of() : List.of(new CNAMERecord(name, DClass.IN, ttlSeconds, target));
    }

    /// Returns the records for a host that may have a further address in each family. As in Consul,
    /// the tags `lan_ipv4` and `lan_ipv6` take precedence over the host.
    ///
    /// @param tagged returns the address with a tag, or null if there is none
    List<Record> host(Name name, int asked, String host, Function<String, @Nullable String> tagged) {
        List<Record> records = new ArrayList<>(host(name, asked, host));
        for (int type : new int[] {Type.A, Type.AAAA}) {
            String text = wants(asked, type) ? tagged.apply(type == Type.A ? "lan_ipv4" : "lan_ipv6") : null;
            InetAddress address = text == null ? null : literal(text);
            List<Record> ofTag = address == null ? List.of() : address(name, type, address);
            if (!ofTag.isEmpty()) {
                records.removeIf(each -> each.getType() == type || each.getType() == Type.CNAME);
                records.addAll(ofTag);
            }
        }
        return records;
    }

    List<Record> address(Name name, int asked, InetAddress address) {
        if (address instanceof Inet4Address) {
            return wants(asked, Type.A) ? List.of(new ARecord(name, DClass.IN, ttlSeconds, address)) : List.of();
        }
        return wants(asked, Type.AAAA) ? List.of(new AAAARecord(name, DClass.IN, ttlSeconds, address)) : List.of();
    }

    /// Returns the SRV record of an instance, or null if its address cannot be expressed in DNS.
    @Nullable
    Entry service(Name name, ServiceInstance instance) {
        Name target = target(instance);
        if (target == null) {
            return null;
        }
        int weight = instance.health() == Health.WARNING
                ? instance.definition().warningWeight()
                : instance.definition().passingWeight();
        var service = new SRVRecord(
                name,
                DClass.IN,
                ttlSeconds,
                PRIORITY,
                weight,
                instance.definition().port(),
                target);
        InetAddress address = literal(instance.host());
        return new Entry(service, address == null ? List.of() : address(target, Type.ANY, address));
    }

    /// Returns the target name for an instance's SRV record, or null if there is no valid name. If
    /// the instance uses its node's IP address, the node's name is preferred, because people can
    /// read it.
    private @Nullable Name target(ServiceInstance instance) {
        InetAddress address = literal(instance.host());
        if (address == null) {
            return absolute(instance.host(), Name.root);
        }
        Name node = instance.definition().address().isEmpty()
                ? node(instance.definition().id().node())
                : null;
        return node != null
                ? node
                : absolute(HexFormat.of().formatHex(address.getAddress()) + ".addr." + datacenter, domain);
    }

    /// Returns the DNS name of a node, or null if the node's name is not valid in DNS.
    @Nullable
    Name node(String node) {
        return node.endsWith(".") ? null : absolute(node + ".node." + datacenter, domain);
    }

    static @Nullable Name absolute(String text, Name origin) {
        try {
            return HOST_NAME.matcher(text).matches() ? Name.fromString(text, origin) : null;
        } catch (TextParseException _) {
            return null;
        }
    }

    /// Returns a TXT record for each label of the node.
    List<Record> texts(Name name, Node node) {
        List<Record> texts = new ArrayList<>();
        for (Map.Entry<String, String> label : node.labels().entrySet()) {
            byte[] text = text(label.getKey(), label.getValue()).getBytes(StandardCharsets.UTF_8);
            texts.add(Record.newRecord(name, Type.TXT, DClass.IN, ttlSeconds, strings(text)));
        }
        return texts;
    }

    /// Returns `key=value` with the quoting of RFC 1464. As in Consul, a key that begins with
    /// `rfc1035-` is left out, so that a node can publish any text.
    private static String text(String key, String value) {
        if (key.regionMatches(true, 0, PLAIN_TEXT_PREFIX, 0, PLAIN_TEXT_PREFIX.length())) {
            return value;
        }
        return QUOTED_IN_KEY.matcher(key).replaceAll("`$0") + "=" + value.replace("`", "``");
    }

    /// Encodes a text as TXT data: strings of at most 255 bytes, each preceded by its length.
    private static byte[] strings(byte[] text) {
        int count = Math.max(1, Math.ceilDiv(text.length, TXT_STRING_MAX));
        byte[] strings = new byte[text.length + count];
        for (int i = 0; i < count; i++) {
            int from = i * TXT_STRING_MAX;
            int length = Math.min(TXT_STRING_MAX, text.length - from);
            strings[from + i] = (byte) length;
            System.arraycopy(text, from, strings, from + i + 1, length);
        }
        return strings;
    }

    Record pointer(Name name, Name target) {
        return new PTRRecord(name, DClass.IN, ttlSeconds, target);
    }

    Entry nameServer(List<InetAddress> servers) {
        Name name = subdomain("ns");
        List<Record> addresses = new ArrayList<>();
        servers.forEach(each -> addresses.addAll(address(name, Type.ANY, each)));
        return new Entry(new NSRecord(domain, DClass.IN, ttlSeconds, name), addresses);
    }

    /// Returns the SOA record of the domain. Its last field tells resolvers how long they may cache
    /// that a name does not exist.
    Record startOfAuthority() {
        return new SOARecord(
                domain,
                DClass.IN,
                ttlSeconds,
                subdomain("ns"),
                subdomain("hostmaster"),
                System.currentTimeMillis() / 1000,
                REFRESH_SECONDS,
                RETRY_SECONDS,
                EXPIRE_SECONDS,
                ttlSeconds);
    }

    private Name subdomain(String label) {
        return Name.fromConstantString(label + "." + domain);
    }

    /// Parses an IP address. Returns null for a host name, and never does a DNS lookup.
    static @Nullable InetAddress literal(String host) {
        byte[] bytes = Address.toByteArray(host, Address.IPv4);
        if (bytes == null) {
            bytes = host.indexOf(':') < 0 ? null : Address.toByteArray(host, Address.IPv6);
        }
        try {
            return bytes == null ? null : InetAddress.getByAddress(bytes);
        } catch (UnknownHostException _) {
            return null;
        }
    }
}
