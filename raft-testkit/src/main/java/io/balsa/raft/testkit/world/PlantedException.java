package io.balsa.raft.testkit.world;

/** What a simulated build throws on purpose. It is the only exception that a {@link MachineAdapter} lets get a verdict. */
public final class PlantedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public PlantedException() {
        super("this build throws at this entry", null, /* enableSuppression= */ true, /* writableStackTrace= */ false);
    }
}
