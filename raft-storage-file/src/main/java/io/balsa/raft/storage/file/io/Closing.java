package io.balsa.raft.storage.file.io;

import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;

/** Closes resources without letting one failure skip the rest or hide another. */
public final class Closing {

    private Closing() {}

    /** Closes a resource after a failure, without hiding that failure. */
    public static void after(Throwable failure, Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Closes every resource, then throws the first failure, if any. */
    public static void all(Collection<? extends Closeable> open) throws IOException {
        IOException failure = null;
        for (Closeable next : open) {
            try {
                next.close();
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
