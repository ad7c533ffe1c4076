package io.balsa.raft.fuzzing;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The bytes that Jazzer mutates. The first holds a target's number and two flags. The rest is either the target's input, or
 * the number of a seed and a few edits of it. Most of Jazzer's own mutations shift bytes, which fails a binary format's
 * first length check; an edit changes one field in place.
 */
final class Recipe {

    private static final int TARGET_MASK = 0x3f;
    private static final int EDITS_A_SEED = 0x40;
    private static final int KEEPS_CHECKSUMS = 0x80;

    /** The offset (u16), the kind of edit (u8) and its argument (i8). */
    private static final int EDIT_BYTES = 4;

    /** A rare kind of edit, because its inputs are slow. It exposes recursion and quadratic costs. */
    private static final byte REPEAT = 0x55;

    private static final int REPEATED_BYTES = 16 << 10;
    private static final int MAX_EDITS = 4;
    private static final long[] BOUNDARIES = {0, 1 << 16, 1 << 24, 1L << 31, 1L << 32, 1L << 62, Long.MIN_VALUE};

    private Recipe() {}

    /** Both kinds of recipe for each seed. */
    static List<byte[]> forSeeds(int target, List<byte[]> seeds) {
        List<byte[]> recipes = new ArrayList<>();
        for (int i = 0; i < seeds.size(); i++) {
            recipes.add(ByteBuffer.allocate(1 + seeds.get(i).length)
                    .put((byte) target)
                    .put(seeds.get(i))
                    .array());
            recipes.add(Arrays.copyOf(new byte[] {(byte) (target | EDITS_A_SEED), (byte) i}, 2 + 2 * EDIT_BYTES));
        }
        return recipes;
    }

    static int target(byte[] recipe, int count) {
        return (recipe[0] & TARGET_MASK) % count;
    }

    static byte[] input(byte[] recipe, Target<?> target) {
        ByteBuffer rest = ByteBuffer.wrap(recipe).position(1);
        boolean edits = (recipe[0] & EDITS_A_SEED) != 0 && rest.hasRemaining();
        byte[] input = edits ? edited(target.seeds(), rest) : Bytes.of(rest);
        return (recipe[0] & KEEPS_CHECKSUMS) != 0 ? input : target.withChecksums(input);
    }

    private static byte[] edited(List<byte[]> seeds, ByteBuffer edits) {
        byte[] seed = seeds.get(Byte.toUnsignedInt(edits.get()) % seeds.size());
        ByteBuffer out = ByteBuffer.allocate(seed.length + Long.BYTES).put(seed);
        for (int i = 0; i < MAX_EDITS && edits.remaining() >= EDIT_BYTES; i++) {
            int at = Short.toUnsignedInt(edits.getShort()) % seed.length;
            byte kind = edits.get();
            byte argument = edits.get();
            if (kind == REPEAT) {
                return repeated(Arrays.copyOf(out.array(), seed.length), at, 1 + (argument & 15));
            }
            switch (kind & 3) {
                case 0 -> out.put(at, (byte) (out.get(at) + argument));
                case 1 -> out.put(at, argument);
                case 2 -> out.putInt(at, (int) nearBoundary(argument));
                default -> out.putLong(at, nearBoundary(argument));
            }
        }
        return Arrays.copyOf(out.array(), seed.length);
    }

    static long nearBoundary(byte argument) {
        return BOUNDARIES[Math.floorMod(argument >> 2, BOUNDARIES.length)] + (argument & 3) - 2;
    }

    private static byte[] repeated(byte[] input, int at, int maxLength) {
        int length = Math.min(maxLength, input.length - at);
        ByteBuffer out = ByteBuffer.allocate(input.length + REPEATED_BYTES).put(input, 0, at);
        for (int i = 0; i < REPEATED_BYTES / length; i++) {
            out.put(input, at, length);
        }
        return Bytes.of(out.put(input, at, input.length - at).flip());
    }
}
