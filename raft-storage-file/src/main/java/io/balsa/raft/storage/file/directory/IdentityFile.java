package io.balsa.raft.storage.file.directory;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.Corruption;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The file that makes a directory a store. It holds the owner and the initial membership, and the owner never changes.
 * After the {@linkplain FileStamp stamp} come the length of the membership (u32) and {@link Membership#encode its
 * encoding}.
 */
public record IdentityFile(NodeIdentity identity, Membership initialMembership, int format) {

    // Far more than any membership needs, so that a corrupt file size cannot exhaust the memory.
    private static final int MAX_BYTES = 128 * 1024 * 1024;

    public IdentityFile(NodeIdentity identity, Membership initialMembership) {
        this(identity, initialMembership, FileStamp.FORMAT);
    }

    /**
     * Whether the owner is the only voter. The latest membership entry decides; without one, the snapshot's membership
     * does, and without a snapshot, the initial one.
     */
    public boolean isSoleVoter(List<LogEntry> memberships, Optional<SnapshotInfo> snapshot) {
        long covered = snapshot.map(SnapshotInfo::index).orElse(0L);
        Membership latest = memberships.stream()
                .filter(entry -> entry.index() > covered)
                .reduce((_, later) -> later)
                .map(IdentityFile::membershipIn)
                .or(() -> snapshot.map(SnapshotInfo::membership))
                .orElse(initialMembership);
        return latest.voters().stream().allMatch(identity.node()::equals);
    }

    /** Decodes a stored membership entry, or throws a {@link StorageException}. */
    public static Membership membershipIn(LogEntry entry) {
        try {
            return Membership.decode(entry.data());
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    "the stored membership entry " + entry.position() + " cannot be decoded: " + e.getMessage(), e);
        }
    }

    public IdentityFile withFileSets() {
        return new IdentityFile(identity, initialMembership, FileStamp.FILE_SET_FORMAT);
    }

    public IdentityFile withInitialMembership(Membership membership) {
        return new IdentityFile(identity, membership, format);
    }

    public ByteBuffer encode() {
        byte[] membership = initialMembership.encode();
        ByteBuffer block = FileStamp.begin(
                FileStamp.IDENTITY_MAGIC, FileStamp.BYTES + Integer.BYTES + membership.length, identity, format);
        return FileStamp.seal(block.putInt(membership.length).put(membership));
    }

    /** Reads the file, and throws unless it is intact and has a single-group format that this release supports. */
    public static IdentityFile read(Disk disk) throws IOException {
        ByteBuffer block;
        try (DiskFile file = disk.open(FileNames.IDENTITY)) {
            block = file.readAll(ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES)), 0);
        }
        if (!FileStamp.isIntact(block, FileStamp.IDENTITY_MAGIC)) {
            throw corrupt(disk, "not an identity file, or checksum mismatch");
        }
        if (FileStamp.formatOf(block) == FileStamp.SHARED_FORMAT && block.limit() == FileStamp.BYTES) {
            throw new StorageException(
                    "the store in " + disk
                            + " holds the groups of a RaftHost; open it with SharedFileStorage, or give an offline command --group");
        }
        if (!FileStamp.isSupported(block)) {
            throw new StorageException("the store in " + disk + " has format " + FileStamp.formatOf(block)
                    + ", but this version of Balsa supports only format " + FileStamp.FORMAT + " or "
                    + FileStamp.FILE_SET_FORMAT
                    + "; start it with the version that wrote the store");
        }
        try {
            NodeIdentity identity = FileStamp.identityOf(block);
            if (block.getInt() != block.remaining()) {
                throw corrupt(disk, "the length field does not match the file size");
            }
            byte[] membership = new byte[block.remaining()];
            block.get(membership);
            return new IdentityFile(identity, Membership.decode(membership), FileStamp.formatOf(block));
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw Corruption.undecodable(disk, FileNames.IDENTITY, 0, e);
        }
    }

    /** Throws unless the store belongs to this cluster and node. */
    public void requireOwner(Disk disk, NodeIdentity requested) {
        requireOwner(disk, identity, requested);
    }

    public static void requireOwner(Disk disk, NodeIdentity identity, NodeIdentity requested) {
        if (!identity.cluster().equals(requested.cluster())) {
            throw new StorageException("the store in " + disk + " belongs to cluster '" + identity.cluster()
                    + "', not to '" + requested.cluster() + "'; give the server a directory of its own");
        }
        if (!identity.node().equals(requested.node())) {
            throw new StorageException("the store in " + disk + " belongs to node "
                    + identity.node().value() + ", not to node "
                    + requested.node().value()
                    + "; give the server a directory of its own");
        }
    }

    private static CorruptionException corrupt(Disk disk, String problem) {
        return Corruption.of(disk, FileNames.IDENTITY, 0, 0, problem);
    }
}
