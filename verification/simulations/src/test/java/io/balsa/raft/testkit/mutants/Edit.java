package io.balsa.raft.testkit.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One block of adjacent changed lines in a diff. The removed tokens must match exactly. If they occur more than once,
 * the edit applies where the most tokens of context ({@code before} and {@code after}) match.
 */
record Edit(List<Token> before, List<Token> removed, List<Token> added, List<Token> after) {

    /** The minimum number of matching context tokens. Fewer could be just the punctuation around a similar line. */
    private static final int MIN_CONTEXT = 6;

    /** The edits of a hunk, whose lines begin with a space, a minus or a plus. */
    static List<Edit> allIn(List<String> hunk) {
        List<Token> old = Token.allIn(side(hunk, '-'));
        List<Token> changed = Token.allIn(side(hunk, '+'));
        List<Edit> edits = new ArrayList<>();
        int first = 0;
        while (first < hunk.size()) {
            int end = first;
            while (end < hunk.size() && !hunk.get(end).startsWith(" ")) {
                end++;
            }
            int from = countTokens(hunk.subList(0, first), '-');
            int to = countTokens(hunk.subList(0, end), '-');
            List<Token> added =
                    changed.subList(countTokens(hunk.subList(0, first), '+'), countTokens(hunk.subList(0, end), '+'));
            if (from < to || !added.isEmpty()) {
                edits.add(new Edit(old.subList(0, from), old.subList(from, to), added, old.subList(to, old.size())));
            }
            first = end + 1;
        }
        return edits;
    }

    private static int countTokens(List<String> lines, char sign) {
        return Token.allIn(side(lines, sign)).size();
    }

    /** The code before the change if the sign is a minus, or after the change if it is a plus. */
    private static String side(List<String> lines, char sign) {
        return lines.stream()
                .filter(line -> line.charAt(0) == ' ' || line.charAt(0) == sign)
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    /**
     * The index of the first source token to replace.
     *
     * @throws IllegalStateException if no place matches, or two match equally well
     */
    int locate(List<Token> source) {
        int best = Math.min(MIN_CONTEXT, before.size() + after.size());
        List<Integer> places = new ArrayList<>();
        for (int at = 0; at < source.size(); at++) {
            if (matchForward(source, at, removed) == removed.size()) {
                int context = matchBackward(source, at) + matchForward(source, at + removed.size(), after);
                if (context > best) {
                    best = context;
                    places.clear();
                }
                if (context == best) {
                    places.add(at);
                }
            }
        }
        if (places.size() != 1) {
            throw new IllegalStateException(places.size() + " places match" + Token.join(before) + ">>>"
                    + Token.join(removed) + "<<<" + Token.join(after));
        }
        return places.get(0);
    }

    private static int matchForward(List<Token> source, int at, List<Token> wanted) {
        int most = Math.min(wanted.size(), source.size() - at);
        int count = 0;
        while (count < most && isSame(source.get(at + count), wanted.get(count))) {
            count++;
        }
        return count;
    }

    private int matchBackward(List<Token> source, int at) {
        int most = Math.min(before.size(), at);
        int count = 0;
        while (count < most && isSame(source.get(at - 1 - count), before.get(before.size() - 1 - count))) {
            count++;
        }
        return count;
    }

    private static boolean isSame(Token one, Token other) {
        return one.text().equals(other.text());
    }
}
