package io.balsa.raft.testkit.throwing;

import io.balsa.raft.StateMachine;
import java.util.BitSet;
import java.util.HexFormat;

/**
 * A state machine whose state is its <i>effects</i>: the indexes of the entries that have changed it. Every result and every read returns
 * all of them. An entry writes before it throws, so a missing undo or rebuild shows.
 */
interface Tally extends StateMachine {

    BitSet effects();

    default boolean hasTimer() {
        return false;
    }

    static String format(BitSet effects) {
        return HexFormat.of().formatHex(effects.toByteArray());
    }

    static BitSet parse(String effects) {
        return BitSet.valueOf(HexFormat.of().parseHex(effects));
    }
}
