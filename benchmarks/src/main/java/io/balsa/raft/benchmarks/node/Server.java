package io.balsa.raft.benchmarks.node;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.Load;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The server inside a process under test. */
public interface Server extends AutoCloseable {

    /** Whether this is where commands are to be proposed, now. */
    boolean leads();

    /** Whether this process has the leader's role, even if it has a backlog. */
    default boolean isLeader() {
        return leads();
    }

    /** Proposes a command, whose array belongs to the server from now on; completes when a majority has it on its disk. */
    default CompletableFuture<?> propose(byte[] command) {
        return CompletableFuture.failedFuture(new IllegalStateException("this subject does not support commands"));
    }

    /** Reads the replicated state with this policy. */
    default CompletableFuture<?> read(ReadPolicy policy) {
        return CompletableFuture.failedFuture(new IllegalStateException("this subject does not support reads"));
    }

    /** Starts serving remote clients, and returns the address. */
    default String openEndpoint() {
        throw new IllegalStateException("this subject has no endpoint");
    }

    /** This process's share of {@code concurrency} clients, each of which proposes copies of the command. */
    default List<Supplier<CompletableFuture<?>>> clients(int concurrency, byte[] command) {
        return Collections.nCopies(concurrency, () -> propose(command.clone()));
    }

    /** A load that only this subject knows, and that does not run yet. */
    default Load load(List<String> words) {
        throw new IllegalStateException("unknown load " + words);
    }

    /** Replies to a control request that only this subject knows. */
    default String reply(String[] words) throws IOException, InterruptedException {
        throw new IllegalStateException("unknown request '" + words[0] + "'");
    }

    @Override
    void close();
}
