package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.plan.Fault;
import java.util.BitSet;
import java.util.function.BooleanSupplier;

/** A set of links that drop all messages until the cut is healed. Several cuts may include the same link. */
public final class Cut {

    private final Fault shape;
    private final BooleanSupplier victimLeads;
    private final BitSet links = new BitSet();
    private boolean hasDropped;

    public Cut(Fault shape, BooleanSupplier victimLeads) {
        this.shape = shape;
        this.victimLeads = victimLeads;
    }

    /** The kind of partition that this cut belongs to. */
    public Fault shape() {
        return shape;
    }

    /** Whether the server that this network fault targets is the leader now. */
    public boolean victimLeads() {
        return victimLeads.getAsBoolean();
    }

    /** Cuts a link, in one direction. */
    public void add(int link) {
        links.set(link);
    }

    boolean has(int link) {
        return links.get(link);
    }

    /** Records a dropped message, and returns whether it is the first. */
    boolean recordDrop() {
        boolean first = !hasDropped;
        hasDropped = true;
        return first;
    }
}
