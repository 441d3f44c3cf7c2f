package io.althing.stacks.plugin;

import com.google.protobuf.ByteString;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/// A self-signed certificate for `localhost`, created for one run of the plugin.
///
/// The JDK has no API to issue certificates, and a library for it would double the size of `ctl`.
/// Everything except the key and the dates is constant, so this class writes the structure from RFC
/// 5280, section 4.1, directly.
record PluginCertificate(ByteString der, ByteString privateKey) {
    private static final int SEQUENCE = 0x30;
    private static final int BIT_STRING = 0x03;
    private static final int GENERALIZED_TIME = 0x18;
    private static final ByteString VERSION_3_SERIAL_1 = ByteString.fromHex("a003020102020101");
    private static final ByteString ECDSA_WITH_SHA_256 = ByteString.fromHex("300a06082a8648ce3d040302");
    private static final ByteString HOST = ByteString.copyFromUtf8("localhost");
    private static final ByteString COMMON_NAME =
            ByteString.fromHex("30143112301006035504030c09").concat(HOST);
    private static final ByteString ALTERNATIVE_NAME =
            ByteString.fromHex("a318301630140603551d11040d300b8209").concat(HOST);

    static PluginCertificate create() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        OffsetDateTime now = OffsetDateTime.now(ZoneOffset.UTC);
        ByteString content = element(
                SEQUENCE,
                VERSION_3_SERIAL_1,
                ECDSA_WITH_SHA_256,
                COMMON_NAME,
                element(SEQUENCE, time(now.minusDays(1)), time(now.plusDays(30))),
                COMMON_NAME,
                ByteString.copyFrom(keys.getPublic().getEncoded()),
                ALTERNATIVE_NAME);
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        signer.update(content.toByteArray());
        ByteString signature = element(BIT_STRING, ByteString.fromHex("00"), ByteString.copyFrom(signer.sign()));
        return new PluginCertificate(
                element(SEQUENCE, content, ECDSA_WITH_SHA_256, signature),
                ByteString.copyFrom(keys.getPrivate().getEncoded()));
    }

    static InputStream pem(String label, ByteString content) {
        String body = Base64.getMimeEncoder().encodeToString(content.toByteArray());
        return ByteString.copyFromUtf8("-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n")
                .newInput();
    }

    private static ByteString time(OffsetDateTime time) {
        return element(
                GENERALIZED_TIME,
                ByteString.copyFromUtf8(DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT)
                        .format(time)));
    }

    private static ByteString element(int tag, ByteString... parts) {
        ByteString content = ByteString.copyFrom(List.of(parts));
        int size = content.size();
        String header = size < 0x80 ? "%02x%02x" : size < 0x100 ? "%02x81%02x" : "%02x82%04x";
        return ByteString.fromHex(header.formatted(tag, size)).concat(content);
    }

    @Override
    public String toString() {
        return "a certificate for localhost";
    }
}
