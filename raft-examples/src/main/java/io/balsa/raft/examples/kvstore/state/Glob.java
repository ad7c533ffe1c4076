package io.balsa.raft.examples.kvstore.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * A key pattern: {@code *} matches any text, {@code ?} one character, {@code [a-z]} a class and {@code [!a-z]} its
 * complement; a backslash escapes.
 *
 * <p>Matching simulates an NFA with a bit set, so it reads the text once and never backtracks. Not thread-safe.
 */
public final class Glob {

    private static final int MAX_MASKS = 4096;

    private final List<IntPredicate> characters = new ArrayList<>();
    private final BitSet loops = new BitSet(); // the pattern positions that follow a *
    private final StringBuilder prefix = new StringBuilder();
    private boolean plain = true;
    private final long[] loopMask;
    private final Map<Integer, long[]> masks = new HashMap<>(); // by character: the positions that accept it

    private Glob(int[] pattern) {
        int next = 0;
        while (next < pattern.length) {
            next = pattern[next] == '*' ? any(next) : one(pattern, next);
        }
        loopMask = wordsOf(loops);
    }

    /**
     * Parses a pattern.
     *
     * @throws IllegalArgumentException if the pattern is malformed
     */
    public static Glob of(String pattern) {
        return new Glob(pattern.codePoints().toArray());
    }

    private int any(int at) {
        plain = false;
        loops.set(characters.size());
        return at + 1;
    }

    private int one(int[] pattern, int at) {
        if (pattern[at] == '[') {
            plain = false;
            CharacterClass read = new CharacterClass(pattern, at + 1);
            characters.add(read);
            return read.end();
        }
        if (pattern[at] == '?') {
            plain = false;
            characters.add(any -> true);
            return at + 1;
        }
        int position = pattern[at] == '\\' ? at + 1 : at;
        if (position == pattern.length) {
            throw new IllegalArgumentException("a pattern cannot end with a single backslash");
        }
        int literal = pattern[position];
        characters.add(character -> character == literal);
        if (plain) {
            prefix.appendCodePoint(literal);
        }
        return position + 1;
    }

    /** Returns the literal prefix that every match begins with. */
    String prefix() {
        return prefix.toString();
    }

    boolean matches(String text) {
        long[] positions = new long[loopMask.length];
        positions[0] = 1;
        text.codePoints().forEach(character -> step(positions, maskOf(character)));
        int end = characters.size();
        return ((positions[end / Long.SIZE] >>> end) & 1) == 1;
    }

    /**
     * Advances the NFA by one character. An active position moves on if it accepts the character. It also stays active
     * if it follows a {@code *}.
     */
    private void step(long[] positions, long[] mask) {
        long carry = 0;
        for (int i = 0; i < positions.length; i++) {
            long taken = positions[i] & mask[i];
            positions[i] = (taken << 1) | carry | (positions[i] & loopMask[i]);
            carry = taken >>> (Long.SIZE - 1);
        }
    }

    private long[] maskOf(int character) {
        long[] known = masks.get(character);
        if (known != null) {
            return known;
        }
        BitSet taking = new BitSet();
        for (int i = 0; i < characters.size(); i++) {
            taking.set(i, characters.get(i).test(character));
        }
        if (masks.size() == MAX_MASKS) {
            masks.clear();
        }
        long[] mask = wordsOf(taking);
        masks.put(character, mask);
        return mask;
    }

    private long[] wordsOf(BitSet bits) {
        return Arrays.copyOf(bits.toLongArray(), characters.size() / Long.SIZE + 1);
    }

    /** A character class such as {@code [a-z]}. A leading {@code !} or {@code ^} negates the class. */
    private static final class CharacterClass implements IntPredicate {

        private record Range(int first, int last) {}

        private final int[] pattern;
        private final List<Range> ranges = new ArrayList<>();
        private final boolean negated;
        private int next;

        private CharacterClass(int[] pattern, int start) {
            this.pattern = pattern;
            next = start;
            negated = at('!') || at('^');
            next += negated ? 1 : 0;
            do { // a leading ']' is a literal
                int first = literal();
                boolean range = at('-') && next + 1 < pattern.length && pattern[next + 1] != ']';
                next += range ? 1 : 0;
                int last = range ? literal() : first;
                if (last < first) {
                    throw new IllegalArgumentException("a range in a pattern must ascend, as in [a-z]");
                }
                ranges.add(new Range(first, last));
            } while (!at(']'));
            next++;
        }

        private boolean at(char character) {
            return next < pattern.length && pattern[next] == character;
        }

        private int literal() {
            next += at('\\') ? 1 : 0;
            if (next >= pattern.length) {
                throw new IllegalArgumentException("a '[' in a pattern needs a ']' after it, or a backslash before it");
            }
            return pattern[next++];
        }

        /** Returns the index in the pattern after the closing bracket. */
        int end() {
            return next;
        }

        @Override
        public boolean test(int character) {
            boolean listed = ranges.stream().anyMatch(range -> range.first() <= character && character <= range.last());
            return listed != negated;
        }
    }
}
