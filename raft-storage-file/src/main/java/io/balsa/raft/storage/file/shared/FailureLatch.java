package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.io.DiskFullException;
import io.balsa.raft.storage.file.io.IoErrors;
import io.balsa.raft.storage.file.io.IoStep;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Fails every operation on shared files after the first failure, because a repeated sync could falsely succeed.
 * Thread-safe.
 */
public final class FailureLatch {

    private final Disk disk;
    private volatile @Nullable Throwable failure;

    FailureLatch(Disk disk) {
        this.disk = disk;
    }

    /** Runs a step. If it fails for any reason other than a full disk, all later steps fail too. */
    public void run(String action, IoStep step) {
        check();
        try {
            step.run();
        } catch (DiskFullException e) {
            throw new StorageFullException("no disk space to " + describe(action, e), e);
        } catch (IOException e) {
            StorageException failed = new StorageException("cannot " + describe(action, e), e);
            fail(failed);
            throw failed;
        } catch (RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    private String describe(String action, IOException e) {
        return action + " in " + disk + ": " + IoErrors.reasonOf(e);
    }

    synchronized void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    public void check() {
        Throwable failed = failure;
        if (failed != null) {
            throw new StorageException(
                    "the store in " + disk + " can no longer be used: " + failed.getMessage(), failed);
        }
    }
}
