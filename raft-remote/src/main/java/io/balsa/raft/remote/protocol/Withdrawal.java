package io.balsa.raft.remote.protocol;

import java.util.BitSet;
import java.util.HexFormat;

/**
 * The queries of a running batch that have lost their callers (ADR 248). It travels as a header of an empty batch: the id, a space, and a
 * little-endian bitmap of the positions in hexadecimal.
 *
 * @param batchId from the {@link Batch#ID_HEADER} of the running batch's response
 */
public record Withdrawal(String batchId, BitSet items) {

    public static final String HEADER = "Balsa-Withdraw";

    public String encode() {
        return batchId + " " + HexFormat.of().formatHex(items.toByteArray());
    }

    /** Throws {@link IllegalArgumentException} if the text is malformed. */
    public static Withdrawal decode(String text) {
        int space = text.indexOf(' ');
        if (space < 0) {
            throw new IllegalArgumentException("it has no space");
        }
        return new Withdrawal(
                text.substring(0, space), BitSet.valueOf(HexFormat.of().parseHex(text, space + 1, text.length())));
    }
}
