package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Passes calls to another file, so that a wrapper overrides only what it changes. */
public abstract class ForwardingFile implements DiskFile {

    private final DiskFile delegate;

    protected ForwardingFile(DiskFile delegate) {
        this.delegate = delegate;
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return delegate.read(into, position);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        return delegate.write(from, position);
    }

    @Override
    public void preallocate(long size) throws IOException {
        delegate.preallocate(size);
    }

    @Override
    public void force() throws IOException {
        delegate.force();
    }

    @Override
    public void truncate(long size) throws IOException {
        delegate.truncate(size);
    }

    @Override
    public long size() throws IOException {
        return delegate.size();
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
