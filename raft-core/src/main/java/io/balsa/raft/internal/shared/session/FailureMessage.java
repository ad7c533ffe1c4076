package io.balsa.raft.internal.shared.session;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The message of a failed command's refusal (ADR 126). It starts with the failure code, so the failure survives any protocol that
 * carries a text, and earlier clients see an ordinary invalid command.
 */
public record FailureMessage(int code, String detail) {

    private static final String PREFIX = "the command failed with code ";
    private static final Pattern FORM = Pattern.compile(PREFIX + "(\\d{1,5}): (.*)", Pattern.DOTALL);

    /** Empty if the text is that of another refusal. */
    public static Optional<FailureMessage> parse(@Nullable String text) {
        return Optional.ofNullable(text)
                .map(FORM::matcher)
                .filter(Matcher::matches)
                .map(parts -> new FailureMessage(Integer.parseInt(parts.group(1)), parts.group(2)))
                .filter(message -> message.code <= Character.MAX_VALUE);
    }

    public String text() {
        return PREFIX + code + ": " + detail;
    }
}
