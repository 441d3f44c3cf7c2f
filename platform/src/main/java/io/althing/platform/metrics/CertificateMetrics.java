package io.althing.platform.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reports when the certificates expire that a member uses or trusts: its own, the intermediate
/// ones, and those of the authorities. Thread-safe.
public final class CertificateMetrics implements MetricsSource {

    private static final System.Logger LOG = System.getLogger(CertificateMetrics.class.getName());

    private final Map<String, List<Supplier<List<X509Certificate>>>> bySide = new TreeMap<>();

    /// Adds certificates that may be replaced while the member runs.
    ///
    /// @param side the kind of connection, such as `client`
    public synchronized void add(String side, Supplier<List<X509Certificate>> current) {
        bySide.computeIfAbsent(side, _ -> new ArrayList<>()).add(current);
    }

    /// Adds the certificates of a file that the member reads only at its start.
    ///
    /// @param file null if none is configured
    public void addFile(String side, @Nullable Path file) {
        if (file == null) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            List<X509Certificate> all = CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            add(side, () -> all);
        } catch (IOException | CertificateException e) {
            LOG.log(System.Logger.Level.WARNING, "event=certificate_not_checked file={0} why=\"{1}\"", file, e);
        }
    }

    @Override
    public synchronized void writeMetrics(PrometheusText out) {
        Map<String, Set<X509Certificate>> all = new TreeMap<>();
        bySide.forEach((side, sources) -> sources.forEach(
                source -> all.computeIfAbsent(side, _ -> new LinkedHashSet<>()).addAll(source.get())));
        out.gauge(
                "althing_certificate_end_timestamp_seconds",
                "When the first of the certificates expires that this member uses or trusts, since 1970.");
        all.forEach((side, certificates) -> certificates.stream()
                .mapToLong(CertificateMetrics::endSeconds)
                .min()
                .ifPresent(end -> out.sample(end, "side", side)));
        out.gauge(
                "althing_certificate_chain_end_timestamp_seconds",
                "When each certificate expires that this member uses or trusts, since 1970.");
        all.forEach((side, certificates) -> certificates.forEach(each -> out.sample(
                endSeconds(each),
                "side",
                side,
                "subject",
                each.getSubjectX500Principal().getName(),
                "serial",
                each.getSerialNumber().toString(16))));
    }

    private static long endSeconds(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().getEpochSecond();
    }
}
