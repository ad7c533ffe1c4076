package io.balsa.raft.testkit.workload;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Formats bytes for messages, as text if they are printable. */
public final class ByteFormat {

    private static final int MAX_LENGTH = 80;

    private ByteFormat() {}

    public static String of(byte[] bytes) {
        if (bytes.length == 0) {
            return "nothing";
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        boolean readable = text.chars().allMatch(c -> c >= ' ' && c != 0xFFFD && !Character.isISOControl(c));
        String shown = readable ? "'" + text + "'" : "0x" + HexFormat.of().formatHex(bytes);
        return shown.length() <= MAX_LENGTH ? shown : shown.substring(0, MAX_LENGTH) + "… (" + bytes.length + " bytes)";
    }

    /** The word at this position of a text, counted from 0. */
    static String wordOf(byte[] text, int position) {
        return new String(text, StandardCharsets.UTF_8).split(" ", -1)[position];
    }
}
