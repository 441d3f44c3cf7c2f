package io.althing.protocol.dns.answer;

import io.althing.platform.TargetNetworks;
import io.althing.protocol.dns.answer.DnsAnswer.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Responds to DNS queries. No query makes it throw. For one thread at a time if the directory is.
public final class DnsResponder {
    /// The size that passes most networks without fragments (DNS flag day 2020). Responses name it as
    /// the limit for queries.
    static final int UNFRAGMENTED_BYTES_MAX = 1232;

    /// What a datagram holds with the longest headers of IPv4 and UDP. Below that, the client decides:
    /// HAProxy asks for 8,192 bytes, and takes an instance that is left out for one that is gone.
    private static final int UDP_BYTES_MAX = 65_467;

    private static final int PLAIN_UDP_BYTES_MAX = 512;
    private static final int PLAIN_UDP_INSTANCES_MAX = 3;
    private static final int TCP_BYTES_MAX = 65_535;

    /// A compressed A record.
    private static final int RECORD_BYTES_MIN = 16;

    private static final int QR_BIT = 0x80;

    private final Answers answers;

    public DnsResponder(DnsDirectory directory, DnsOptions options) {
        this.answers = new Answers(directory, options);
    }

    /// Returns the response; null if the bytes are no query.
    ///
    /// @param isUdp whether the sender may have forged its address, and can receive little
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
            // A client that names the smallest size is like one without EDNS: it gets a choice.
            boolean marksTruncation = isPlainUdp || isUdp && bytesMax > PLAIN_UDP_BYTES_MAX;
            return fitted(query, answer, bytesMax, marksTruncation);
        });
    }

    /// Returns a response that is not longer than the query and tells the client to repeat it over
    /// TCP, where it cannot forge its address; null if the bytes are no query.
    public byte @Nullable [] referToTcp(byte[] bytes) {
        return respond(bytes, DnsResponder::truncated);
    }

    /// Returns what resolves the names that this one does not serve.
    ///
    /// @param clients the networks that may ask for such names, besides this machine
    public Recursors recursors(List<InetSocketAddress> servers, TargetNetworks clients) {
        return new Recursors(servers, clients, name -> answers.zone(name) != null);
    }

    /// Returns null for a host name, without looking it up.
    public static @Nullable InetAddress address(String host) {
        return ZoneRecords.literal(host);
    }

    @FunctionalInterface
    private interface Response {
        byte[] to(Message query);
    }

    private static byte @Nullable [] respond(byte[] bytes, Response response) {
        // A response to a response could go back and forth forever.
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
        OPTRecord options = query.getOPT();
        if (options != null && options.getVersion() > 0) {
            return begin(query, Rcode.BADVERS).toWire();
        }
        if (question.getDClass() != DClass.IN && question.getDClass() != DClass.ANY) {
            return begin(query, Rcode.REFUSED).toWire();
        }
        try {
            return response.to(query);
        } catch (RuntimeException _) {
            // Resolvers ignore one without the question, and wait.
            return begin(query, Rcode.SERVFAIL).toWire();
        }
    }

    /// A response without a question, for a query that may be unreadable.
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

    /// Leaves out additional records first, which clients can do without, then records of the answer.
    private byte[] fitted(Message query, DnsAnswer answer, int bytesMax, boolean marksTruncation) {
        int count = answer.entries().size();
        byte[] response = response(query, answer, count, true, false);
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
            additional.forEach(each -> response.addRecord(each, Section.ADDITIONAL));
        }
        ZoneRecords zone = answers.zone(query.getQuestion().getName());
        if (answer.entries().isEmpty() && answer.isAuthoritative() && zone != null) {
            response.addRecord(zone.startOfAuthority(), Section.AUTHORITY);
        }
        return response.toWire();
    }
}
