package io.balsa.raft.examples.kvstore.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.text.Endpoint;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLEncoder;

/** Encodes and decodes keys in URLs. */
public final class HttpUrls {

    private HttpUrls() {}

    /** Refuses {@code https://} for a listener that would serve plain HTTP anyway. */
    public static void requirePlain(String option, Endpoint address) {
        if (address.isHttps()) {
            throw new IllegalArgumentException(
                    option + " serves plain HTTP; for https, put a TLS proxy in front of it");
        }
    }

    /** Encodes a key as a path segment. */
    public static String encodeKey(String key) {
        Bytes.utf8(key); // refuses an unpaired surrogate, which the encoder would turn into a question mark
        String encoded = URLEncoder.encode(key, UTF_8).replace("+", "%20");
        // Clients and proxies may normalize away the segments "." and "..", so their dots are encoded.
        return key.equals(".") || key.equals("..") ? encoded.replace(".", "%2E") : encoded;
    }

    /**
     * Returns the key after validating it.
     *
     * @throws IllegalArgumentException if the key is invalid
     */
    public static String checkedKey(String key) {
        checkLength(Bytes.utf8(key));
        return key;
    }

    /**
     * Decodes a path segment to a key. Unlike in a form, a plus sign does not stand for a space.
     *
     * @throws IllegalArgumentException if the segment is not a valid key
     */
    public static String decodeKey(String segment) {
        if (segment.chars().anyMatch(c -> c >= 128)) {
            throw new IllegalArgumentException("a key outside of ASCII must be percent-encoded UTF-8");
        }
        String octets; // one character for each byte, because Netty would replace malformed UTF-8
        try {
            octets = QueryStringDecoder.decodeComponent(segment.replace("+", "%2B"), ISO_8859_1);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("a '%' in a key must be followed by two hexadecimal digits", e);
        }
        Bytes key = Bytes.owned(octets.getBytes(ISO_8859_1));
        checkLength(key);
        return key.asText()
                .orElseThrow(() -> new IllegalArgumentException("a key must be UTF-8 text, percent-encoded"));
    }

    private static void checkLength(Bytes key) {
        if (key.length() < 1 || key.length() > KvCodec.MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "a key must have 1 to " + KvCodec.MAX_KEY_BYTES + " bytes, not " + key.length());
        }
    }
}
