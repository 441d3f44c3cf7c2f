package io.althing.agent.node.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.althing.feature.kubernetes.object.PodHeaders;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A member's response to the announcement of a pod's connection; see [PodHeaders].
///
/// @param isAccepted false for a member before version 1.2, which treats the announcement as an
///     ordinary request. The connection then has an unread response, and must be closed
/// @param isOpen whether the member serves clients without a login
/// @param openHosts the value of [PodHeaders#OPEN_HOSTS]
public record PodAnnouncement(boolean isAccepted, boolean isOpen, List<String> openHosts) {
    private static final int HEAD_LENGTH_MAX = 64 << 10;
    private static final Pattern HOSTS = Pattern.compile("(?im)^" + PodHeaders.OPEN_HOSTS + ": *(.*)$");

    /// Sends the announcement on a new connection, and reads the head of the response.
    static PodAnnouncement exchange(Socket member, String account, Duration timeout) throws IOException {
        List<String> lines = List.of(
                "GET /api HTTP/1.1", "Host: kubernetes.default.svc", PodHeaders.ACCOUNT + ": " + account, "", "");
        member.getOutputStream().write(String.join("\r\n", lines).getBytes(ISO_8859_1));
        member.setSoTimeout((int) timeout.toMillis());
        String head = readHead(member.getInputStream());
        member.setSoTimeout(0);
        if (head.startsWith("HTTP/1.1 204 ")) {
            Matcher hosts = HOSTS.matcher(head);
            return hosts.find()
                    ? new PodAnnouncement(true, true, List.of(hosts.group(1).split(",")))
                    : new PodAnnouncement(true, false, List.of());
        } else if (head.startsWith("HTTP/1.1 200 ") || head.startsWith("HTTP/1.1 401 ")) {
            return new PodAnnouncement(false, head.startsWith("HTTP/1.1 200 "), List.of());
        }
        throw new IOException(
                "the member has responded with " + head.lines().findFirst().orElse(""));
    }

    /// Reads byte by byte, so that nothing after the head is consumed.
    private static String readHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_LENGTH_MAX) {
                throw new EOFException("the member has not sent a complete response");
            }
            head.append((char) next);
        }
        return head.toString();
    }
}
