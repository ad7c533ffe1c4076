package io.balsa.raft.runtime.apply;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.runtime.snapshot.StateSnapshots;
import io.balsa.raft.runtime.state.ApplyScope;
import java.io.IOException;
import java.io.OutputStream;

/** A snapshot whose codecs know that they write one, so that they refuse a value that a restore would change (ADR 95). */
record ScopedSnapshot(SnapshotWriter view, ApplyScope.Saved scope) implements SnapshotWriter {

    /** Called within the capture's scope. A file set encodes nothing. */
    static SnapshotWriter of(SnapshotWriter view) {
        return view instanceof StateSnapshots.FileSet
                ? view
                : new ScopedSnapshot(view, ApplyScope.saveAs(ApplyScope.SNAPSHOT_WRITER));
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        ApplyScope.Saved outer = scope.enter();
        try {
            view.writeTo(out);
        } finally {
            outer.enter();
        }
    }

    @Override
    public void close() {
        view.close();
    }
}
