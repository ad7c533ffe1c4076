package io.balsa.raft.testkit.conformance;

import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.util.List;
import java.util.Set;

/** One rule of the {@link io.balsa.raft.storage.Storage} contract, with its check. Immutable and thread-safe. */
public final class StoragePromise {

    private final String name;
    private final String sentence;
    private final Set<Ability> needs;
    private final Check check;

    /** Throws if a storage breaks the rule. */
    @FunctionalInterface
    interface Check {
        void on(StorageUnderTest storage) throws Exception;
    }

    /** A check that runs on one new, open store. */
    @FunctionalInterface
    interface SingleStoreCheck {
        void on(StorageFixture fixture) throws Exception;
    }

    private StoragePromise(String name, String sentence, Set<Ability> needs, Check check) {
        this.name = name;
        this.sentence = sentence;
        this.needs = needs;
        this.check = check;
    }

    static StoragePromise of(String name, String sentence, SingleStoreCheck check, Ability... needs) {
        return withManyStores(name, sentence, storage -> StorageFixture.use(storage, check), needs);
    }

    /** Creates a rule whose check needs more than one store. */
    static StoragePromise withManyStores(String name, String sentence, Check check, Ability... needs) {
        return new StoragePromise(name, sentence, Set.copyOf(List.of(needs)), check);
    }

    /** A hyphenated name that stays the same in later versions. */
    public String name() {
        return name;
    }

    /** The rule, in one sentence. */
    public String sentence() {
        return sentence;
    }

    /** The abilities that the check requires of the storage under test. */
    public Set<Ability> needs() {
        return needs;
    }

    /** Whether this storage has the abilities that the check needs. */
    public boolean canBeCheckedOn(StorageUnderTest storage) {
        return storage.abilities().containsAll(needs);
    }

    /**
     * Runs the check on the calling thread, creating and closing stores as needed. The check of concurrent reads also
     * starts a reader thread.
     *
     * @throws BrokenPromiseError if the storage breaks the rule or throws unexpectedly
     * @throws IllegalArgumentException if the storage lacks a required ability
     */
    public void check(StorageUnderTest storage) {
        if (!canBeCheckedOn(storage)) {
            throw new IllegalArgumentException(name + " cannot be checked: it needs " + needs
                    + ", but the storage has only " + storage.abilities());
        }
        try {
            check.on(storage);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Exception | Error e) {
            throw new BrokenPromiseError(this, e);
        }
    }

    @Override
    public String toString() {
        return name + ": " + sentence;
    }
}
