package io.balsa.raft.internal.runtime.agent;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** Atomic access to a volatile field. An {@code AtomicLong} would cost a cache miss of its own in each of thousands of replicas. */
public final class AtomicFields {

    private AtomicFields() {}

    /** The handle of a field in the class that made the lookup. */
    public static VarHandle of(MethodHandles.Lookup lookup, String name, Class<?> type) {
        try {
            return lookup.findVarHandle(lookup.lookupClass(), name, type);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
