package io.balsa.raft.internal.shared.adapter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.function.Function;

/** Replaces a typed command's result if its codec would change it, so that the command stays applied and only its caller fails (ADR 235). */
public final class LossyResults {

    /** It is not UTF-8, so the codecs of earlier clients refuse it too. Replicas compare it, so it never changes and names no value. */
    private static final byte[] MARKER = "\377balsa-lossy-result\377".getBytes(ISO_8859_1);

    private LossyResults() {}

    /** The bytes of a command's result. */
    public static <R> byte[] encode(Function<R, byte[]> encoder, R result) {
        if (!ValueLoss.isExact()) {
            return encoder.apply(result);
        }
        ValueLoss.Encoded encoded = ValueLoss.encode(ValueLoss.Purpose.RESULT, encoder, result);
        return encoded.loss() == null ? encoded.bytes() : MARKER.clone();
    }

    /** Returns these bytes of a result, or throws {@link IllegalArgumentException} if they stand for a lossy one. */
    public static byte[] requireWhole(byte[] result) {
        if (Arrays.equals(result, MARKER)) {
            throw new IllegalArgumentException(
                    "the command was applied, but its result's codec would lose data; the nodes' logs name the value");
        }
        return result;
    }
}
