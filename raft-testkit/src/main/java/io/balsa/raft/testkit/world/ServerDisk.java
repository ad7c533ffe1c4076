package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into a server's disk. A fault is <i>armed</i> in advance, and fires once, at the next matching
 * operation.
 */
public final class ServerDisk implements SimulatedDisk.Faults {

    private final Draws draws;
    private boolean syncFailureArmed;
    private int operationsUntilError; // 0 if no error is armed
    private int operationsUntilPowerCut; // 0 if no power cut is armed
    private boolean cutInHardStateArmed;
    private boolean cutInLogArmed;
    private boolean cutAfterHardStateArmed;
    private boolean wroteHardState;
    private boolean lostPowerBetweenWrites;
    private boolean lostPower;
    private boolean injectedError;
    private boolean faultsSuspended;
    private int publicationsUntilPowerCut; // 0 if no power cut is armed
    private boolean justRenamedSnapshot;
    private SimulatedDatabase.@Nullable Step powerCutStep;
    private boolean syncHasFailed;
    private boolean receiptFailureArmed;
    private boolean justRenamedReceivedSnapshot;
    private boolean receiptHasFailed;

    public ServerDisk(Draws draws) {
        this.draws = draws;
    }

    /** Arms a failure of the next sync. */
    public void failSync() {
        syncFailureArmed = true;
    }

    /**
     * Arms or disarms a failure of the directory sync after a received snapshot is renamed. {@link #endFaults} does not
     * disarm it.
     */
    public void failSnapshotReceipt(boolean fails) {
        receiptFailureArmed = fails;
    }

    public boolean hasFailedSnapshotReceipt() {
        return receiptHasFailed;
    }

    /** Arms an I/O error after this many operations. */
    public void failAfter(int operations) {
        operationsUntilError = operations;
    }

    /** Arms a power cut after this many operations. */
    public void cutPowerAfter(int operations) {
        operationsUntilPowerCut = operations;
    }

    /** Whether the power was cut, so that the machine is about to crash. */
    public boolean hasLostPower() {
        return lostPower;
    }

    /** Arms a power cut between the write of the term and vote and the write of the entries of the same batch. */
    public void cutPowerAfterHardState() {
        cutAfterHardStateArmed = true;
    }

    /** Arms a power cut during a write of the term and vote. */
    public void cutPowerInHardState() {
        cutInHardStateArmed = true;
    }

    /** Arms a power cut during a write of entries. */
    public void cutPowerInLog() {
        cutInLogArmed = true;
    }

    /**
     * Arms a power cut in the publication of a snapshot, that is, in the directory sync that follows the rename of the
     * nth snapshot from now.
     */
    public void cutPowerInPublication(int nth) {
        publicationsUntilPowerCut = nth;
    }

    /** Arms a power cut for when the database reaches this step. */
    public void cutPowerAt(SimulatedDatabase.Step step) {
        powerCutStep = step;
    }

    /** Called when the database reaches a step. Returns true if the next disk operation will cut the power. */
    public boolean onDatabaseStep(SimulatedDatabase.Step step) {
        if (step != powerCutStep) {
            return false;
        }
        powerCutStep = null;
        operationsUntilPowerCut = 1;
        return true;
    }

    /** Disarms the faults that have not fired yet. Faults that have fired keep their effect. */
    public void endFaults() {
        publicationsUntilPowerCut = 0;
        powerCutStep = null;
        syncFailureArmed = false;
        operationsUntilError = 0;
        operationsUntilPowerCut = 0;
        cutInHardStateArmed = false;
        cutInLogArmed = false;
        cutAfterHardStateArmed = false;
    }

    /** Resets the state that belongs to one process. */
    public void onProcessEnded() {
        injectedError = false;
        syncHasFailed = false;
        receiptHasFailed = false;
        lostPower = false;
        lostPowerBetweenWrites = false;
        wroteHardState = false;
    }

    /** Marks the end of a batch of writes. */
    public void onSynced() {
        wroteHardState = false;
    }

    /** Whether an I/O error was injected in this incarnation, so that the node may legitimately stop. */
    public boolean hasInjectedError() {
        return injectedError;
    }

    /** Whether the power was cut after the term and vote were written and before the entries of the same batch. */
    public boolean lostPowerBetweenWrites() {
        return lostPowerBetweenWrites;
    }

    /** Whether a sync of this process has failed. */
    public boolean hasFailedSync() {
        return syncHasFailed;
    }

    /** Runs a disk access of the simulator itself, which must not trigger an armed fault. */
    public <T> T withoutFaults(Supplier<T> access) {
        boolean wasSuspended = faultsSuspended;
        faultsSuspended = true;
        try {
            return access.get();
        } finally {
            faultsSuspended = wasSuspended;
        }
    }

    @Override
    public void before(Operation operation, String file) throws IOException {
        if (faultsSuspended) {
            return;
        }
        if ((operationsUntilPowerCut > 0 && --operationsUntilPowerCut == 0)
                || cutsAtWrite(operation, file)
                || cutsPublication(operation, file)) {
            lostPower = true;
            lostPowerBetweenWrites = wroteHardState && isLogFile(file);
            throw new SimulatedDisk.PowerCut(draws.nextDouble());
        }
        boolean sync = operation == Operation.FORCE || operation == Operation.SYNC_DIRECTORY;
        if (failsSnapshotReceipt(operation, file) || (sync && syncFailureArmed)) {
            syncFailureArmed = false;
            syncHasFailed = true;
            fail("Input/output error while syncing " + file);
        }
        if (operationsUntilError > 0 && --operationsUntilError == 0) {
            fail("Input/output error, " + operation + " " + file);
        }
    }

    private boolean failsSnapshotReceipt(Operation operation, String file) {
        boolean fails = receiptFailureArmed && justRenamedReceivedSnapshot && operation == Operation.SYNC_DIRECTORY;
        justRenamedReceivedSnapshot = operation == Operation.RENAME && file.endsWith(".snap.part");
        receiptFailureArmed &= !fails;
        receiptHasFailed |= fails;
        return fails;
    }

    private boolean cutsPublication(Operation operation, String file) {
        boolean publishes = justRenamedSnapshot && operation == Operation.SYNC_DIRECTORY;
        justRenamedSnapshot = operation == Operation.RENAME && file.startsWith("snapshot");
        return publishes && publicationsUntilPowerCut > 0 && --publicationsUntilPowerCut == 0;
    }

    private boolean cutsAtWrite(Operation operation, String file) {
        if (file.startsWith("commits")) {
            return false; // the commit record belongs to no batch of the log thread
        }
        boolean cutsNow = operation == Operation.WRITE && (isLogFile(file) ? cutInLogArmed : cutInHardStateArmed);
        cutInHardStateArmed &= !cutsNow;
        cutInLogArmed &= !cutsNow;
        boolean cutsBetweenWrites =
                cutAfterHardStateArmed && wroteHardState && isLogFile(file) && operation == Operation.WRITE;
        wroteHardState = (operation == Operation.WRITE && !cutsBetweenWrites) ? !isLogFile(file) : wroteHardState;
        cutAfterHardStateArmed &= !cutsBetweenWrites;
        return cutsNow || cutsBetweenWrites;
    }

    private static boolean isLogFile(String file) {
        return file.startsWith("log-");
    }

    /** Occasionally transfers fewer bytes than a read or write asked for. */
    @Override
    public int atMost(Operation operation, String file, int bytes) {
        return bytes > 1 && draws.chance(0.02) ? 1 + draws.nextInt(bytes) : bytes;
    }

    private void fail(String message) throws IOException {
        injectedError = true;
        throw new IOException(message);
    }
}
