package io.balsa.raft.cli.archive;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads a generation's backup, which is an ordinary {@link ExportedSnapshot}. */
record Backup(Disk disk, String file) {

    /** What the start of a backup says. */
    record Head(String cluster, SnapshotInfo info, String historyId) {}

    Head head() throws IOException {
        try (InputStream in = open()) {
            ExportedSnapshot header = ExportedSnapshot.read(in);
            try (SnapshotContent.Opened content = SnapshotContent.open(in)) {
                GroupState group = ReplicatedState.parse(content.sections()).group();
                return new Head(header.cluster(), header.info(), group.history().toString());
            }
        }
    }

    /** Like {@link #head}, but first reads the whole file, and throws if it is corrupt. */
    Head verified() throws IOException {
        try (InputStream in = open()) {
            SnapshotInfo info = ExportedSnapshot.read(in).info();
            CRC32C checksum = new CRC32C();
            long bytes = new CheckedInputStream(in, checksum).transferTo(OutputStream.nullOutputStream());
            if (bytes != info.sizeBytes() || (int) checksum.getValue() != info.checksum()) {
                throw new IOException(file + " does not match its size and checksum");
            }
        }
        return head();
    }

    InputStream open() throws IOException {
        DiskFile opened = disk.open(file);
        InputStream stream = new InputStream() {
            private long position;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = opened.read(ByteBuffer.wrap(into, offset, length), position);
                position += Math.max(0, count);
                return count;
            }

            @Override
            public void close() throws IOException {
                opened.close();
            }
        };
        return new BufferedInputStream(stream, 1 << 16);
    }
}
