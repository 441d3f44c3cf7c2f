package io.althing.protocol.dns.answer;

import io.althing.platform.TargetNetworks;
import io.althing.protocol.dns.answer.DnsAnswer.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Parses DNS queries and encodes their responses. No query causes an exception. This class is
/// thread-safe only if its directory is.
public final class DnsResponder {
    /// The largest message that passes most networks without fragmentation (DNS flag day 2020).
    /// Responses advertise it as the size limit for queries.
    static final int UNFRAGMENTED_BYTES_MAX = 1232;

    /// The largest UDP payload that fits with the longest IPv4 and UDP headers. Up to this size,
    /// the client's own limit applies. A lower cap would harm HAProxy, which asks for 8,192 bytes
    /// and treats an omitted instance as gone.
    private static final int UDP_BYTES_MAX = 65_467;

    private static final int PLAIN_UDP_BYTES_MAX = 512;
    private static final int PLAIN_UDP_INSTANCES_MAX = 3;
    private static final int TCP_BYTES_MAX = 65_535;

    /// The size of the smallest record, which is an A record with a compressed name.
    private static final int RECORD_BYTES_MIN = 16;

    private static final int QR_BIT = 0x80;

    private final AnswerSource answers;

    public DnsResponder(DnsDirectory directory, DnsOptions options) {
        this(new Answers(directory, options));
    }

    private DnsResponder(AnswerSource answers) {
        this.answers = answers;
    }

    /// Returns a responder for the pods of a Kubernetes node, which serves the domain `cluster.local`.
    ///
    /// @param records returns the records for a name and a type, or null if the name does not exist.
    ///     Records of other types are dropped. The records of an alias include those of its target
    /// @param ttlSeconds how long resolvers may cache that a name does not exist
    public static DnsResponder ofCluster(BiFunction<Name, Integer, @Nullable List<Record>> records, long ttlSeconds) {
        return new DnsResponder(new ListedAnswers(records, ttlSeconds));
    }

    /// Returns the response, or null if the bytes are not a query.
    ///
    /// @param isUdp whether the query came over UDP, where the sender's address may be forged and
    ///     responses must be small
    public byte @Nullable [] respond(byte[] bytes, boolean isUdp) {
        return respond(bytes, query -> {
            Record question = query.getQuestion();
            if (isUdp && question.getType() == Type.ANY) {
                return truncated(query);
            }
            OPTRecord options = query.getOPT();
            int bytesMax = isUdp ? udpBytesMax(options) : TCP_BYTES_MAX;
            boolean isPlainUdp = isUdp && options == null;
            DnsAnswer answer = answers.find(
                    question.getName(),
                    question.getType(),
                    isPlainUdp ? PLAIN_UDP_INSTANCES_MAX : bytesMax / RECORD_BYTES_MIN);
            // A client that advertises the minimum size of 512 bytes gets a subset of the records, without the
            // truncation flag.
            boolean marksTruncation = isPlainUdp || isUdp && bytesMax > PLAIN_UDP_BYTES_MAX;
            return fitted(query, answer, bytesMax, marksTruncation);
        });
    }

    /// Returns an empty, truncated response, or null if the bytes are not a query. The response is
    /// no longer than the query. It makes the client retry over TCP, where the client cannot forge
    /// its address.
    public byte @Nullable [] referToTcp(byte[] bytes) {
        return respond(bytes, DnsResponder::truncated);
    }

    /// Returns a forwarder for the names that this responder does not serve.
    ///
    /// @param clients the networks that may query such names, besides this machine
    public Recursors recursors(List<InetSocketAddress> servers, TargetNetworks clients) {
        return new Recursors(servers, clients, name -> answers.zone(name) != null);
    }

    /// Parses an IP address. Returns null for a host name, and never does a DNS lookup.
    public static @Nullable InetAddress address(String host) {
        return ZoneRecords.literal(host);
    }

    @FunctionalInterface
    private interface Response {
        byte[] to(Message query);
    }

    private static byte @Nullable [] respond(byte[] bytes, Response response) {
        // Never answer a response: two servers could keep answering each other forever.
        if (bytes.length < Header.LENGTH || (bytes[2] & QR_BIT) != 0) {
            return null;
        }
        Message query;
        try {
            query = new Message(bytes);
        } catch (IOException | RuntimeException _) {
            return failed(bytes, Rcode.FORMERR);
        }
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            return failed(bytes, Rcode.NOTIMP);
        }
        Record question = query.getQuestion();
        if (question == null || query.getHeader().getCount(Section.QUESTION) != 1) {
            return failed(bytes, Rcode.FORMERR);
        }
        // Like Consul, answer a later version of EDNS in version 0, instead of refusing it with BADVERS.
        if (question.getDClass() != DClass.IN && question.getDClass() != DClass.ANY) {
            return begin(query, Rcode.REFUSED).toWire();
        }
        try {
            return response.to(query);
        } catch (RuntimeException _) {
            // Include the question, because resolvers ignore a response without it and keep waiting.
            return begin(query, Rcode.SERVFAIL).toWire();
        }
    }

    /// Returns an error response that has only a header. It works even if the rest of the query
    /// cannot be parsed.
    private static byte[] failed(byte[] query, int rcode) {
        var header = new Header((query[0] & 0xff) << 8 | query[1] & 0xff);
        header.setOpcode(query[2] >> 3 & 0xf);
        header.setFlag(Flags.QR);
        header.setRcode(rcode);
        return header.toWire();
    }

    static Message begin(Message query, int rcode) {
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        if (query.getHeader().getFlag(Flags.RD)) {
            response.getHeader().setFlag(Flags.RD);
        }
        response.getHeader().setRcode(rcode & 0xf);
        response.addRecord(query.getQuestion(), Section.QUESTION);
        if (query.getOPT() != null) {
            response.addRecord(new OPTRecord(UNFRAGMENTED_BYTES_MAX, rcode >> 4, 0), Section.ADDITIONAL);
        }
        return response;
    }

    private static byte[] truncated(Message query) {
        Message response = begin(query, Rcode.NOERROR);
        response.getHeader().setFlag(Flags.TC);
        return response.toWire();
    }

    static int udpBytesMax(@Nullable OPTRecord options) {
        return options == null
                ? PLAIN_UDP_BYTES_MAX
                : Math.clamp(options.getPayloadSize(), PLAIN_UDP_BYTES_MAX, UDP_BYTES_MAX);
    }

    /// Encodes the response so that it fits into `bytesMax`. It first drops the metadata of nodes,
    /// then the other additional records, which are optional too, and then records of the answer.
    private byte[] fitted(Message query, DnsAnswer answer, int bytesMax, boolean marksTruncation) {
        int count = answer.entries().size();
        byte[] response = response(query, answer, count, true, false);
        if (response.length > bytesMax && !answer.metadata().isEmpty()) {
            return fitted(query, answer.withMetadata(List.of()), bytesMax, marksTruncation);
        }
        while (response.length > bytesMax) {
            response = response(
                    query,
                    answer,
                    count,
                    false,
                    marksTruncation && count < answer.entries().size());
            if (response.length > bytesMax) {
                count = Math.min(count - 1, count * bytesMax / response.length);
            }
        }
        return response;
    }

    private byte[] response(Message query, DnsAnswer answer, int count, boolean hasAdditional, boolean isTruncated) {
        Message response = begin(query, answer.rcode());
        if (answer.isAuthoritative()) {
            response.getHeader().setFlag(Flags.AA);
        }
        if (answers.offersRecursion()) {
            response.getHeader().setFlag(Flags.RA);
        }
        if (isTruncated) {
            response.getHeader().setFlag(Flags.TC);
        }
        List<Entry> entries = answer.entries().subList(0, count);
        Set<Record> additional = new LinkedHashSet<>();
        for (Entry entry : entries) {
            response.addRecord(entry.record(), Section.ANSWER);
            additional.addAll(entry.additional());
        }
        if (hasAdditional) {
            additional.addAll(answer.metadata());
            additional.forEach(each -> response.addRecord(each, Section.ADDITIONAL));
        }
        ZoneRecords zone = answers.zone(query.getQuestion().getName());
        if (answer.entries().isEmpty() && answer.isAuthoritative() && zone != null) {
            response.addRecord(zone.startOfAuthority(), Section.AUTHORITY);
        }
        return response.toWire();
    }
}
