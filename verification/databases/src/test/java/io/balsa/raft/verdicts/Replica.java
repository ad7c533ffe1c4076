package io.balsa.raft.verdicts;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.MemoryStorage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A node with {@link Tallies} on a real database, behind a wrapper that counts how often that database is replaced. */
final class Replica {

    final Tallies program = new Tallies();
    final AtomicInteger replacements = new AtomicInteger();
    volatile BiFunction<DurableStateMachine, Command, byte[]> wrapper = DurableStateMachine::apply;

    private final Engine engine;
    private final Nodes nodes;
    private final int id;
    private final int voters;
    private final MemoryStorage storage = new MemoryStorage();
    private final Path path;
    private DurableStateMachine running;

    Replica(Engine engine, Nodes nodes, Path directory, int id, int voters) {
        this.engine = engine;
        this.nodes = nodes;
        this.id = id;
        this.voters = voters;
        path = directory.resolve("database-" + id);
        running = engine.machine(path, program);
    }

    RaftNode.Builder builder() {
        running = engine.machine(path, program);
        Class<?>[] types = {DurableStateMachine.class, FileSnapshots.class, TimedStateMachine.class};
        Object wrapped = Proxy.newProxyInstance(
                getClass().getClassLoader(), types, (_, method, arguments) -> forward(method, arguments));
        return nodes.builder(id, voters).storage(storage).stateMachine((StateMachine) wrapped);
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "apply" -> {
                return wrapper.apply(running, (Command) arguments[0]);
            }
            case "clear", "restore" -> replacements.incrementAndGet();
            default -> {}
        }
        try {
            return method.invoke(running, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    RaftNode node() {
        return nodes.get(id);
    }

    CompletableFuture<Applied> propose(String name) {
        return node().propose(Engine.TEXT.encode(name));
    }

    Map<String, Long> counts() {
        node().awaitLeader().join();
        return node().read(ReadPolicy.LINEARIZABLE, this::countsOnThisThread).join();
    }

    Map<String, Long> countsOnThisThread() {
        return engine.counts(running);
    }

    /** Closes the node, and returns what its database holds. */
    Map<String, Long> stop() {
        nodes.stop(id);
        DurableStateMachine stored = engine.machine(path, program);
        stored.open((_, _) -> {});
        try {
            return engine.counts(stored);
        } finally {
            stored.close();
        }
    }
}
