package io.balsa.raft.transport.http.wire;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An inclusive range of protocol versions from 1 upwards, written as {@code 1-3}. */
public record ProtocolRange(int lowest, int highest) {

    /** Version 2 adds the {@linkplain StreamKind#CONTROL control stream}. */
    public static final ProtocolRange SUPPORTED = new ProtocolRange(1, 2);

    private static final Pattern SYNTAX = Pattern.compile("([0-9]{1,5})-([0-9]{1,5})");

    public ProtocolRange {
        if (lowest < 1 || highest < lowest) {
            throw new IllegalArgumentException(lowest + "-" + highest + " is not a valid version range");
        }
    }

    /** Parses a range; throws {@link IllegalArgumentException} if it is malformed. */
    static ProtocolRange parse(String text) {
        Matcher range = SYNTAX.matcher(text);
        if (!range.matches()) {
            throw new IllegalArgumentException("malformed version range");
        }
        return new ProtocolRange(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)));
    }

    public Optional<Integer> highestCommon(ProtocolRange other) {
        int chosen = Math.min(highest, other.highest);
        return chosen < Math.max(lowest, other.lowest) ? Optional.empty() : Optional.of(chosen);
    }

    @Override
    public String toString() {
        return lowest + "-" + highest;
    }
}
