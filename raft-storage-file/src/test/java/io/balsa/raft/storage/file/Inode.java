package io.balsa.raft.storage.file;

/** The contents of a {@link FaultyDisk}'s file, independent of its name. The arrays are replaced, never modified. */
final class Inode {
    byte[] durable = new byte[0];
    byte[] visible = new byte[0];

    Inode copy() {
        Inode copy = new Inode();
        copy.durable = durable;
        copy.visible = visible;
        return copy;
    }
}
