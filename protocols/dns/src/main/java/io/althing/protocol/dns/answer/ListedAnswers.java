package io.althing.protocol.dns.answer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Answers questions about the domain `cluster.local` from records that another program has computed.
///
/// @param records see [DnsResponder#ofCluster]
record ListedAnswers(BiFunction<Name, Integer, @Nullable List<Record>> records, long ttlSeconds)
        implements AnswerSource {
    @Override
    public @Nullable ZoneRecords zone(Name name) {
        return name.subdomain(KubernetesAnswers.DOMAIN)
                ? new ZoneRecords(KubernetesAnswers.DOMAIN, "", ttlSeconds)
                : null;
    }

    @Override
    public DnsAnswer find(Name name, int type, int instancesMax) {
        List<Record> all = records.apply(name, type);
        if (all == null) {
            return zone(name) == null ? DnsAnswer.REFUSED : DnsAnswer.NO_SUCH_NAME;
        }
        List<DnsAnswer.Entry> entries = new ArrayList<>();
        all.stream()
                .filter(each -> each.getType() == type || each.getType() == Type.CNAME || type == Type.ANY)
                .forEach(each -> entries.add(DnsAnswer.Entry.of(each)));
        Collections.shuffle(entries);
        // Resolvers expect an alias before the records of its target.
        entries.sort(Comparator.comparing(each -> each.record().getType() != Type.CNAME));
        // A client needs all pods of a headless Service, so a long answer is truncated and not thinned out.
        return DnsAnswer.of(entries);
    }

    @Override
    public boolean offersRecursion() {
        return true;
    }
}
