package io.balsa.raft.remote.http;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** What a caller may do. No right implies another. */
public enum Right {
    /** Run queries and inspect the cluster. */
    READ,
    /** Propose commands. */
    WRITE,
    /** Change the cluster and download its state. */
    ADMIN;

    /**
     * Parses a comma-separated list such as {@code read,write}.
     *
     * @throws IllegalArgumentException if a name is unknown. The message omits the text, which may be a misplaced token
     */
    public static Set<Right> parse(String names) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String name : names.split(",", -1)) {
            rights.add(Arrays.stream(values())
                    .filter(right -> right.name().equalsIgnoreCase(name.strip()))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("rights must be a list of read, write and admin")));
        }
        return rights;
    }
}
