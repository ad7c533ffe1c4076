package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.SimulatedDisk;
import io.balsa.raft.testkit.SimulatedDisk.Operation;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into a server's disk. A fault is <i>armed</i> in advance, and fires once, at the next matching
 * operation.
 */
public final class ServerDisk implements SimulatedDisk.Faults {

    private final Draws draws;
    private boolean syncFails;
    private int operationsUntilError; // 0 if no error is armed
    private int operationsUntilPowerCut; // 0 if no power cut is armed
    private boolean cutsInHardState;
    private boolean cutsInLog;
    private boolean cutsAfterHardState;
    private boolean wroteHardState;
    private boolean betweenWrites;
    private boolean lostPower;
    private boolean injectedError;
    private boolean suspended;
    private int publicationsUntilPowerCut; // 0 if no power cut is armed
    private boolean renamedSnapshot;
    private SimulatedDatabase.@Nullable Step powerCutStep;
    private boolean syncHasFailed;
    private boolean receiptFails;
    private boolean renamedReceived;
    private boolean receiptHasFailed;

    public ServerDisk(Draws draws) {
        this.draws = draws;
    }

    /** Arms a failure of the next sync. */
    public void failSync() {
        syncFails = true;
    }

    /**
     * Arms or disarms a failure of the directory sync after a received snapshot is renamed. {@link #endFaults} does not
     * disarm it.
     */
    public void failSnapshotReceipt(boolean fails) {
        receiptFails = fails;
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
        cutsAfterHardState = true;
    }

    /** Arms a power cut during a write of the term and vote. */
    public void cutPowerInHardState() {
        cutsInHardState = true;
    }

    /** Arms a power cut during a write of entries. */
    public void cutPowerInLog() {
        cutsInLog = true;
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
        syncFails = false;
        operationsUntilError = 0;
        operationsUntilPowerCut = 0;
        cutsInHardState = false;
        cutsInLog = false;
        cutsAfterHardState = false;
    }

    /** Resets the state that belongs to one process. */
    public void onProcessEnded() {
        injectedError = false;
        syncHasFailed = false;
        receiptHasFailed = false;
        lostPower = false;
        betweenWrites = false;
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
        return betweenWrites;
    }

    /** Whether a sync of this process has failed. */
    public boolean hasFailedSync() {
        return syncHasFailed;
    }

    /** Runs a disk access of the simulator itself, which must not trigger an armed fault. */
    public <T> T withoutFaults(Supplier<T> access) {
        boolean wasSuspended = suspended;
        suspended = true;
        try {
            return access.get();
        } finally {
            suspended = wasSuspended;
        }
    }

    @Override
    public void before(Operation operation, String file) throws IOException {
        if (suspended) {
            return;
        }
        if ((operationsUntilPowerCut > 0 && --operationsUntilPowerCut == 0)
                || cutsAtWrite(operation, file)
                || cutsPublication(operation, file)) {
            lostPower = true;
            betweenWrites = wroteHardState && isLogFile(file);
            throw new SimulatedDisk.PowerCut(draws.nextDouble());
        }
        boolean sync = operation == Operation.FORCE || operation == Operation.SYNC_DIRECTORY;
        if (failsSnapshotReceipt(operation, file) || (sync && syncFails)) {
            syncFails = false;
            syncHasFailed = true;
            fail("Input/output error while syncing " + file);
        }
        if (operationsUntilError > 0 && --operationsUntilError == 0) {
            fail("Input/output error, " + operation + " " + file);
        }
    }

    private boolean failsSnapshotReceipt(Operation operation, String file) {
        boolean fails = receiptFails && renamedReceived && operation == Operation.SYNC_DIRECTORY;
        renamedReceived = operation == Operation.RENAME && file.endsWith(".snap.part");
        receiptFails &= !fails;
        receiptHasFailed |= fails;
        return fails;
    }

    private boolean cutsPublication(Operation operation, String file) {
        boolean publishes = renamedSnapshot && operation == Operation.SYNC_DIRECTORY;
        renamedSnapshot = operation == Operation.RENAME && file.startsWith("snapshot");
        return publishes && publicationsUntilPowerCut > 0 && --publicationsUntilPowerCut == 0;
    }

    private boolean cutsAtWrite(Operation operation, String file) {
        boolean cutsNow = operation == Operation.WRITE && (isLogFile(file) ? cutsInLog : cutsInHardState);
        cutsInHardState &= !cutsNow;
        cutsInLog &= !cutsNow;
        boolean cutsBetweenWrites =
                cutsAfterHardState && wroteHardState && isLogFile(file) && operation == Operation.WRITE;
        wroteHardState = (operation == Operation.WRITE && !cutsBetweenWrites) ? !isLogFile(file) : wroteHardState;
        cutsAfterHardState &= !cutsBetweenWrites;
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
