package io.balsa.raft.transport.http.credential;

import java.util.regex.Pattern;

/** A variable that was left in the place of a token or secret, which anyone who has seen the template can guess (ADR 244). */
public final class Placeholder {

    /** A random token may hold any of these characters, so only the whole credential counts, with or without quotes. */
    private static final Pattern VARIABLE =
            Pattern.compile("[\"'`]?(\\$\\{.+}|\\$\\(.+\\)|\\{\\{.+}}|\\$[A-Z_][A-Z0-9_]*|%[A-Z_][A-Z0-9_]*%)[\"'`]?");

    private Placeholder() {}

    public static boolean is(String credential) {
        return VARIABLE.matcher(credential).matches();
    }

    /** Throws an {@link IllegalArgumentException}, which does not quote the token, if that is a placeholder. */
    public static void refuseAsToken(String token) {
        if (is(token)) {
            throw new IllegalArgumentException(
                    "the token is an unresolved variable; set the variable, or write the token in its place");
        }
    }
}
