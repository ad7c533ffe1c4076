package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.plan.Fault;
import java.util.BitSet;

/** A set of links that drop all messages until the cut is healed. Several cuts may include the same link. */
final class Cut {

    private final Fault shape;
    private final SimulatedServer victim;
    private final BitSet links = new BitSet();
    private boolean stoppedAny;

    Cut(Fault shape, SimulatedServer victim) {
        this.shape = shape;
        this.victim = victim;
    }

    Fault shape() {
        return shape;
    }

    /** The server that this cut targets. Not every cut has one. */
    SimulatedServer victim() {
        return victim;
    }

    /** Cuts a link, in one direction. */
    void add(int link) {
        links.set(link);
    }

    boolean has(int link) {
        return links.get(link);
    }

    /** Records a dropped message, and returns whether it is the first. */
    boolean stops() {
        boolean first = !stoppedAny;
        stoppedAny = true;
        return first;
    }
}
