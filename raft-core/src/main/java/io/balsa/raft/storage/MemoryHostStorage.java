package io.balsa.raft.storage;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An in-memory {@link HostStorage} for tests, with a {@link MemoryStorage} for each group. A host can restart on it. Thread-safe. */
public final class MemoryHostStorage implements HostStorage {

    private final SortedMap<Integer, MemoryStorage> stores = new TreeMap<>();
    private final SortedSet<Integer> deleted = new TreeSet<>();
    private final SortedSet<Integer> unfinishedDeletions = new TreeSet<>();
    private @Nullable NodeIdentity owner;
    private boolean isOpen;

    /** Creates an empty store. The first {@link #open} sets its owner. */
    public MemoryHostStorage() {}

    @Override
    public synchronized NodeIdentity open(NodeIdentity host) {
        NodeIdentity storedOwner = owner == null ? host : owner;
        if (isOpen
                || !storedOwner.cluster().equals(host.cluster())
                || !storedOwner.node().equals(host.node())) {
            throw new StorageException("This store " + (isOpen ? "is in use by " : "belongs to ") + storedOwner
                    + "; give " + host + " a store of its own.");
        }
        owner = storedOwner;
        isOpen = true;
        return storedOwner;
    }

    @Override
    public synchronized SortedSet<Integer> groups() {
        SortedSet<Integer> groups = new TreeSet<>(stores.keySet());
        groups.removeIf(group -> initialMembership(group).isEmpty());
        return groups;
    }

    @Override
    public synchronized Optional<Membership> initialMembership(int group) {
        return Optional.ofNullable(stores.get(group)).flatMap(MemoryStorage::initialMembership);
    }

    @Override
    public synchronized MemoryStorage group(int group) {
        return stores.computeIfAbsent(group, _ -> new MemoryStorage());
    }

    @Override
    public synchronized boolean isDeleted(int group) {
        return deleted.contains(group) && initialMembership(group).isEmpty();
    }

    @Override
    public synchronized void delete(int group) {
        stores.put(group, group(group).tombstone());
        deleted.add(group);
        unfinishedDeletions.add(group);
    }

    @Override
    public synchronized SortedSet<Integer> unfinishedDeletions() {
        return new TreeSet<>(unfinishedDeletions);
    }

    @Override
    public synchronized void finishDeletion(int group) {
        unfinishedDeletions.remove(group);
    }

    @Override
    public boolean collect() {
        return false;
    }

    @Override
    public List<Integer> groupsToCompact() {
        return List.of();
    }

    @Override
    public long scrub() {
        return Long.MAX_VALUE;
    }

    @Override
    public SortedSet<Integer> corruptGroups() {
        return Collections.emptySortedSet();
    }

    @Override
    public void checkIntact() {}

    @Override
    public synchronized void close() {
        isOpen = false;
        stores.values().forEach(MemoryStorage::close);
    }
}
